// The replicated state: keys, and client sessions that expire by the time in the log.

import type { Entry } from './messages.ts';

const SESSION_MS = 1000;

interface Session {
  /** The sequence number of the last write that was applied. */
  seq: number;
  usedAt: number;
}

export interface Result {
  readonly session?: number;
  readonly expired?: true;
}

export class Machine {
  readonly data: Record<string, string>;
  readonly sessions: Record<string, Session>;

  /** `json` is the result of `JSON.stringify` for a machine. */
  constructor(json: string) {
    const { data = {}, sessions = {} } = JSON.parse(json) as Partial<Machine>;
    this.data = data;
    this.sessions = sessions;
  }

  apply({ index, at, command }: Entry): Result {
    for (const [id, { usedAt }] of Object.entries(this.sessions))
      if (at - usedAt > SESSION_MS) delete this.sessions[id];
    if (command === undefined) return {};
    if (command.kind === 'register') {
      this.sessions[index] = { seq: 0, usedAt: at };
      return { session: index };
    }
    const session = this.sessions[command.session];
    if (session === undefined) return { expired: true };
    session.usedAt = at;
    if (command.seq <= session.seq) return {};
    session.seq = command.seq;
    const before = command.kind === 'append' ? (this.data[command.key] ?? '') : '';
    this.data[command.key] = before + command.value;
    return {};
  }
}
