// The port behind which every system under test stands, on every host: start it, let it execute
// scenarios (client operations and the faults it can suffer), stop it.

import type { FaultKind } from '../faults/fault.ts';
import type { RunOptions, RunOutcome } from './outcome.ts';
import type { OwnCases } from '../generate/reading.ts';
import type { Noise, Scenario } from '../scenario/scenario.ts';
import type { Vocabulary } from '../scenario/vocabulary.ts';
import type { Shrinking } from '../shrink/shrinking.ts';
import type { AnyModel, Operations } from './operations.ts';

/**
 * Where a system runs: simulated in this process, as processes over ZeroMQ in lockstep, or as
 * processes that run free. Only the first two give the same run for the same scenario.
 */
export type HostName = 'sim' | 'zeromq' | 'live';

/** A started system. It executes one scenario after the other, each from a fresh state. */
export interface RunningSystem {
  /**
   * Executes a scenario to its end. Rejects with a HostError when the host, not the system, failed:
   * the case then has no verdict.
   */
  execute(scenario: Scenario, options?: RunOptions): Promise<RunOutcome>;
  /** Ends everything that was started. Safe to call twice. */
  stop(): Promise<void>;
}

export interface SystemUnderTest {
  /** As given to `--system`: letters, digits, `-` and `:`. */
  readonly name: string;
  /** One sentence for people. */
  readonly description: string;
  readonly hosts: readonly HostName[];
  /** What campaigns on it should find: a mutant is expected to be a violation. */
  readonly expected: 'linearizable' | 'violation';
  /** Changes whenever its runs do: trace hashes of another version say nothing. */
  readonly version?: number;
  /** Faults that it can suffer; generators draw no others. */
  readonly faults: readonly FaultKind[];
  /** Those of them that a host can inflict; all if it is not there. */
  readonly faultsOn?: (host: HostName) => readonly FaultKind[];
  /** Those that it can suffer as well, where somebody asks for them by name. */
  readonly otherFaults?: readonly FaultKind[];
  /** Which of these faults cannot be inflicted on it on this machine: tried before a campaign. */
  readonly impossible?: (kinds: readonly FaultKind[]) => Promise<readonly Impossible[]>;
  /** What its clients can ask; without it, what those of a key-value store can. */
  readonly operations?: Operations;
  /** By what answers are judged; without it, porcupine-ts' model of a key-value store. */
  readonly model?: AnyModel;
  /** How its cases are drawn, where there is more to them than operations and common faults. */
  readonly cases?: () => Promise<OwnCases>;
  /** It always has so many nodes; without it, as many as are asked for. */
  readonly nodes?: number;
  /** After this somebody else leads where the leader is gone. */
  readonly failoverMs?: number;
  /** Noise that its hosts can make, of a system with operations of its own: none where it is missing. */
  readonly noise?: readonly (keyof Noise)[];
  /** What shrinking one failure may cost where runs are expensive. */
  readonly shrinkRunsMax?: number;
  /** Rare branches that its runs tell of; a long campaign should reach them all. */
  readonly marks?: readonly string[];
  /** What scenarios may name of it; other names are refused. Without it any name may do. */
  readonly vocabulary?: Vocabulary;
  /** A planted bug that shows only in clusters of so many replicas and more. */
  readonly replicas?: number;
  /** Scenarios that failed on systems like it: a finding that one of them shows is told by it. */
  readonly known?: () => Promise<readonly Scenario[]>;
  /** What makes its scenarios small and plain, where there is more to them than operations and common faults. */
  readonly shrinking?: () => Promise<Shrinking>;
  start(host: HostName): Promise<RunningSystem>;
}

export interface Impossible {
  readonly fault: FaultKind;
  /** In one line, with what to do about it. */
  readonly why: string;
}

/** What its runs, and files that expect them, say they are of. */
export function versionOf({ version = 1 }: SystemUnderTest): number {
  return version;
}

/** Whether its runs, which repeat exactly, take so long that few can be afforded. */
export function areRunsDear({ shrinkRunsMax }: SystemUnderTest): boolean {
  return shrinkRunsMax !== undefined;
}

/** The faults to draw for a system on a host. */
export function faultsOn(system: SystemUnderTest, host: HostName): readonly FaultKind[] {
  return system.faultsOn?.(host) ?? system.faults;
}

/** Whether its runs on a host are those of somebody's programs in real time, of which only clients tell. */
export function isRealTime({ operations }: SystemUnderTest, host: HostName): boolean {
  return host === 'live' && operations !== undefined;
}

/** Where its runs repeat exactly, if anywhere: what needs no other host happens there. */
export function homeOf({ hosts }: SystemUnderTest): HostName {
  return hosts.includes('sim') ? 'sim' : (hosts[0] ?? 'live');
}

/**
 * What a system's cases are drawn from: `replicas` where it does not say itself how many there are, `faults` where
 * not all that it can suffer are wanted.
 */
export async function drawnFor(
  system: SystemUnderTest,
  host: HostName,
  replicas: number,
  faults: readonly FaultKind[] = faultsOn(system, host),
) {
  const { operations, noise = [], nodes = replicas, cases, failoverMs = 0 } = system;
  const how = { noise, failoverMs, isRealTime: isRealTime(system, host) };
  const asked = operations === undefined ? {} : { asked: { operations, ...how } };
  return { replicas: nodes, faults, ...asked, ...(await cases?.()) };
}

/** The environment failed: a port was taken, a process died, a socket was lost, a disk is full. */
export class HostError extends Error {
  override readonly name = 'HostError';
  /** Stable, for programs: `port`, `process-died`, `socket`, `disk`, `timeout`, `divergence`. */
  readonly code: string;
  constructor(code: string, message: string, cause?: unknown) {
    super(message, { cause });
    this.code = code;
  }
}
