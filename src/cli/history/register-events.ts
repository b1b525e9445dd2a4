// Converts a register history to the key-value form that the weaker guarantees check.

import type { KvInput } from 'linlab/porcupine';
import { pairEvents } from 'linlab/porcupine/internal';
import type { parseHistory } from '../../builtin/formats.ts';
import type { RunOutcome } from '../../lab/run/outcome.ts';

export type KvHistory = RunOutcome['history'];

export type RegisterEvent = ReturnType<typeof parseHistory<'cas-register'>>[number];

const REGISTER = 'register';

function asText(value: unknown): string | null {
  return value === null ? null : JSON.stringify(value);
}

function toKvWrite(value: unknown): KvInput {
  const text = asText(value);
  if (text === null) return { kind: 'delete', key: REGISTER };
  return { kind: 'put', key: REGISTER, value: text };
}

/**
 * Maps a register operation to a key-value operation. A key-value `cas` cannot write null, so a
 * compare-and-swap to null becomes an unconditional delete. Dropping the comparison may hide a
 * violation, but never causes a false one.
 */
function asKvInput(input: NonNullable<RegisterEvent['input']>, hasFailed: boolean): KvInput {
  switch (input.kind) {
    case 'read':
      return { kind: 'get', key: REGISTER };
    case 'write':
      return toKvWrite(input.value);
    case 'cas': {
      const to = asText(input.to);
      if (to === null && !hasFailed) return { kind: 'delete', key: REGISTER };
      return { kind: 'cas', key: REGISTER, from: asText(input.from), to: to ?? '' };
    }
  }
}

/**
 * Converts a register history to a key-value history with a single key. The initial value, null,
 * maps to an absent key.
 */
export function asKvEvents(events: readonly RegisterEvent[]): KvHistory {
  const isRead = new Map<number, boolean>();
  const failed = new Set(
    pairEvents(events).flatMap(({ operation, invokeIndex }) =>
      operation?.return !== null && operation?.output === false ? [invokeIndex] : [],
    ),
  );
  return events.map(({ input, output, ...event }, index) => {
    if (input !== undefined) isRead.set(event.process, input.kind === 'read');
    const result = isRead.get(event.process) === true ? asText(output) : output;
    return {
      ...event,
      ...(input === undefined ? {} : { input: asKvInput(input, failed.has(index)) }),
      ...(output === undefined
        ? {}
        : { output: typeof result === 'number' ? null : (result ?? null) }),
    };
  });
}
