// Replays scenarios on demand. Each replay runs in a separate `linlab replay` process, so a hang or
// crash cannot affect the server. Concurrency and run time are limited, and only recent results are
// retained.

import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { formatDuration } from '../../base/numbers.ts';
import type { ReplayOutput } from '../../schemas/output.ts';
import { parseErrorOutput, parseReplay } from '../../schemas/output.ts';
import type { Io } from '../io/io.ts';
import { ownProgram } from '../../runner/workers/own-program.ts';
import type { ProgramResult } from '../../runner/run-program.ts';
import { runProgram } from '../../runner/run-program.ts';
import type { HostName } from '../../lab/run/system.ts';

export interface ReplayLimits {
  readonly runningMax: number;
  readonly keptMax: number;
  readonly msMax: number;
}

export const REPLAY_LIMITS: ReplayLimits = { runningMax: 2, keptMax: 20, msMax: 120_000 };

export interface ReplayRequest {
  /** Name of the campaign. */
  readonly campaign: string;
  /** The scenario's path relative to the campaign's directory. */
  readonly file: string;
  /** The scenario's absolute path. */
  readonly path: string;
  /** The value to pass as `--system`. */
  readonly system: string;
  /** The host to replay on, or null for the system's default host. */
  readonly host: HostName | null;
  /** Whether the system offers no choice of host. Default: `false`. */
  readonly hasOneHost?: boolean;
}

export type ReplayState =
  | { readonly kind: 'running' }
  | { readonly kind: 'done'; readonly output: ReplayOutput; readonly report: string }
  | { readonly kind: 'cancelled' }
  | { readonly kind: 'failed'; readonly why: string };

export interface Replay {
  readonly id: string;
  readonly request: ReplayRequest;
  readonly startedAt: Date;
  readonly endedAt: Date | null;
  readonly state: ReplayState;
}

interface ReplayEntry {
  replay: Replay;
  readonly cancel: AbortController;
  ended: Promise<void>;
}

/**
 * Extracts a failed replay's error message from its JSON output, or else from the most relevant
 * line of stderr.
 */
export function describeReplayFailure({ code, stdout, stderr }: ProgramResult): string {
  try {
    return parseErrorOutput(stdout, 'stdout').message;
  } catch {
    const lines = stderr.trim().split('\n');
    const errorLine =
      lines.find((line) => /^(linlab: |\w*Error\b)/.test(line)) ?? lines.at(-1) ?? '';
    return errorLine === '' ? `linlab replay exited with code ${String(code)}` : errorLine;
  }
}

/** Manages the replay processes and the temporary directory for their reports. */
export class Replays {
  readonly #io: Io;
  readonly #limits: ReplayLimits;
  readonly #folder = mkdtempSync(join(tmpdir(), 'linlab-serve-'));
  readonly #entries = new Map<string, ReplayEntry>();
  #count = 0;

  constructor(io: Io, limits: ReplayLimits = REPLAY_LIMITS) {
    this.#io = io;
    this.#limits = limits;
  }

  /** Starts a replay. Returns null if the concurrency limit has been reached. */
  start(request: ReplayRequest): Replay | null {
    const running = [...this.#entries.values()].filter(({ replay }) => replay.endedAt === null);
    if (running.length >= this.#limits.runningMax) return null;
    const id = String(++this.#count);
    const cancel = new AbortController();
    const state = { kind: 'running' } as const;
    const replay: Replay = { id, request, startedAt: new Date(), endedAt: null, state };
    const entry: ReplayEntry = { replay, cancel, ended: Promise.resolve() };
    this.#entries.set(id, entry);
    entry.ended = this.#execute(request, id, cancel.signal).then((finalState) => {
      entry.replay = { ...replay, endedAt: new Date(), state: finalState };
    });
    this.#evictOldest();
    return replay;
  }

  get(id: string): Replay | null {
    return this.#entries.get(id)?.replay ?? null;
  }

  /** Cancels a replay and waits for its process to exit. Has no effect on a finished replay. */
  async cancel(id: string): Promise<void> {
    const entry = this.#entries.get(id);
    entry?.cancel.abort();
    await entry?.ended;
  }

  /** Cancels all replays and deletes the temporary directory. */
  async stop(): Promise<void> {
    for (const id of this.#entries.keys()) await this.cancel(id);
    rmSync(this.#folder, { recursive: true, force: true });
  }

  async #execute(request: ReplayRequest, id: string, cancelled: AbortSignal): Promise<ReplayState> {
    const { path, system, host } = request;
    const page = join(this.#folder, `${id}.html`);
    const hostFlags = host === null ? [] : ['--host', host];
    const argv = ['replay', path, '--system', system, ...hostFlags, '--report', page, '--json'];
    const timeout = AbortSignal.timeout(this.#limits.msMax);
    const { flags, file } = ownProgram('linlab');
    const program = {
      file: process.execPath,
      argv: [...flags, file, ...argv],
      cwd: this.#io.cwd,
      env: this.#io.env,
    };
    try {
      const result = await runProgram(program, AbortSignal.any([cancelled, timeout]));
      if (cancelled.aborted) return { kind: 'cancelled' };
      if (timeout.aborted) {
        return {
          kind: 'failed',
          why: `The replay timed out after ${formatDuration(this.#limits.msMax)}`,
        };
      }
      if (result.code === null || result.code > 2)
        return { kind: 'failed', why: describeReplayFailure(result) };
      const output = parseReplay(result.stdout, 'linlab replay');
      return { kind: 'done', output, report: readFileSync(page, 'utf8') };
    } catch (error) {
      return { kind: 'failed', why: error instanceof Error ? error.message : String(error) };
    } finally {
      rmSync(page, { force: true });
    }
  }

  #evictOldest(): void {
    for (const [id, { replay }] of this.#entries) {
      if (this.#entries.size <= this.#limits.keptMax) return;
      if (replay.endedAt !== null) this.#entries.delete(id);
    }
  }
}
