/** Extracts from a sequential run the path that each call took, and the earlier calls that it needs. */

import { pairEvents } from '../../../internal/index.ts';
import {
  OTHER_DATA,
  accessesOf,
  affects,
  changesData,
  conflicts,
  updatesOf,
} from '../../engine/access.ts';
import { hasSucceeded } from '../coverage.ts';
import type { Access } from '../../engine/pending-event.ts';
import type { Call } from '../../engine/plan.ts';
import { FIXED_SETUP } from '../../engine/plan.ts';
import { mapReferences, referencesIn } from '../../engine/references.ts';
import type { Run } from '../../engine/run.ts';
import { keyOf } from '../../oracle/sequential-model.ts';
import { findJobEvents } from './actors.ts';

export interface Request {
  /** The name of the event without its owner, such as `db.put?*2`. */
  readonly name: string;
  /** The name of the call's previous request. */
  readonly previous: string | undefined;
  /** Whether a worker sends it. The name then includes the owner. */
  readonly isJob?: boolean;
  /** It names families of keys, because IDs differ between runs. */
  readonly access: Access;
}

/** One way through a method. */
export interface Path {
  /** It is equal for calls with the same kinds of requests and of result. */
  readonly key: string;
  readonly method: string;
  readonly call: Call;
  readonly setup: readonly Call[];
  readonly requests: readonly Request[];
  readonly hasReturned: boolean;
  /** Whether the call counts as evidence. Its result may still be a rejection. */
  readonly hasCompleted: boolean;
  readonly hasSucceeded: boolean;
  /** The accesses of the requests that write. */
  readonly writes: readonly Access[];
  /** Whether the method has taken different paths on the same stored data. */
  readonly readsMemory: boolean;
}

/** `stock:pen` and `stock:ink` belong to one family. */
export const familyOf = (name: string): string =>
  name.replace(/(?<=.)[:/].*|[\da-f-]{8,}.*|\d.*/s, '');

const toFamilies = (access: Access): Access => ({
  ...access,
  reads: access.reads.map(familyOf),
  writes: access.writes.map(familyOf),
  inserts: (access.inserts ?? []).map(familyOf),
});

export const conflictsWith = (access: Access, { requests }: Path): boolean =>
  requests.some((other) => conflicts(toFamiliesOnce(access), other.access));

const families = new WeakMap<Access, Access>();

function toFamiliesOnce(access: Access): Access {
  const known = families.get(access) ?? toFamilies(access);
  families.set(access, known).set(known, known);
  return known;
}

export const mayAffect = ({ writes }: Path, { requests }: Path): boolean =>
  writes.some((write) => requests.some(({ access }) => affects(write, access)));

/** Returns whether a path leaves data behind that `other` uses. Locks and logs do not count. */
export const leavesDataFor = (path: Path, other: Path): boolean =>
  mayAffect({ ...path, writes: path.writes.filter(changesData) }, other);

/** A call without a request can only have worked on memory. */
export const usesMemory = ({ readsMemory, requests }: Path): boolean =>
  readsMemory || requests.length === 0;

/** Appends the calls of `b` that `a` lacks. */
export function mergeSetups(a: readonly Call[], b: readonly Call[]): Call[] {
  const unmatched = a.map(keyOf);
  const isExtra = (call: Call): boolean => {
    const index = unmatched.indexOf(keyOf(call));
    if (index >= 0) unmatched.splice(index, 1);
    return index < 0;
  };
  return [...a, ...b.filter(isExtra)];
}

/** Returns whether the setup of the first path calls the method of the second. */
export const needs = ({ setup }: Path, { method }: Path): boolean =>
  setup.some(([name]) => name === method);

/** Keeps words such as "sold out" and status codes, but no data or IDs, which would multiply the paths. */
export function kindOf(output: unknown): string {
  const { status = output } = Object(output) as { status?: unknown };
  const isWord = typeof status === 'string' && /^[a-z _]{2,20}$/i.test(status);
  const isCode = typeof status === 'number' && status !== output;
  return String(isWord || isCode ? status : (output ?? null) === null);
}

/** One call of a sequential run. */
export interface Step extends Omit<Path, 'setup' | 'readsMemory'> {
  readonly id: string;
  readonly hasResult: boolean;
  readonly producers: readonly (string | undefined)[];
  readonly exact: readonly Access[];
}

export function stepsOf({ history, trace }: Run): Step[] {
  const accesses = accessesOf(trace);
  const sent = trace.flatMap(({ turn }, index) => {
    const access = accesses[index];
    return access ? [{ turn, access }] : [];
  });
  const jobEvents = findJobEvents(trace);
  const jobs = sent
    .filter(({ turn }) => jobEvents.has(turn))
    .map(({ turn, access }) => ({
      name: turn.name,
      previous: undefined,
      isJob: true,
      access: toFamiliesOnce(access),
    }));
  return pairEvents(history).flatMap(({ input, completeIndex }): Step[] => {
    const { id, call } = input.plannedCall;
    if (id.startsWith(FIXED_SETUP)) return [];
    const own = sent.filter(({ turn }) => turn.owner === id);
    const direct = own.map(({ turn, access }, at) => ({
      name: turn.name.slice(id.length + 1),
      previous: own[at - 1]?.turn.name.slice(id.length + 1),
      access: toFamiliesOnce(access),
    }));
    // A call that enqueues a job inherits the job's conflicts.
    const feedsWorkers = direct.some(({ access }) =>
      jobs.some((job) => affects(access, job.access)),
    );
    const requests = feedsWorkers ? [...direct, ...jobs] : direct;
    const writes = requests.map(({ access }) => access).filter((each) => each.writes.length > 0);
    const end = history[completeIndex ?? -1];
    // Keys that are arguments say nothing about the path.
    const kinds = own.map(({ turn, access }) => {
      const names = [...access.reads, ...access.writes].filter((name) => !call.includes(name));
      return turn.label + (names.includes(OTHER_DATA) ? '' : names.map(familyOf).join());
    });
    const result = writes.some((each) => updatesOf(each).length > 0) ? kindOf(end?.output) : '';
    const producers = referencesIn(call).map((reference) => reference.call);
    const step: Step = {
      id,
      key: [call[0], hasSucceeded(end), result, ...new Set(kinds)].join(' '),
      method: call[0],
      call:
        producers.length === 0
          ? call
          : mapReferences(call, ({ $result, path, nth }) => ({ $result, path, nth })),
      requests,
      writes,
      hasReturned: end !== undefined,
      hasCompleted: end?.type === 'ok' && end.note === undefined,
      hasSucceeded: hasSucceeded(end),
      hasResult: (end?.output ?? null) !== null,
      producers,
      exact: own.map(({ access }) => access),
    };
    return [step];
  });
}

/** Any earlier call may matter to a method in `memoryReaders`, so its setup has them all. */
export function pathsOf(steps: readonly Step[], memoryReaders: ReadonlySet<string>): Path[] {
  return steps.map((step, index) => {
    const needed = [step];
    for (const earlier of steps.slice(0, index).reverse())
      if (needed.some((later) => memoryReaders.has(later.method) || dependsOn(later, earlier)))
        needed.unshift(earlier);
    const setup = needed.slice(0, -1).map(({ call }) => call);
    const readsMemory = memoryReaders.has(step.method);
    // A read that finds nothing may not fill a cache.
    const key = readsMemory ? `${step.key} ${step.hasResult}` : step.key;
    return { ...step, key, setup, readsMemory };
  });
}

/** A rejected call rarely changes anything, except for later calls of its own method. */
function dependsOn(later: Step, earlier: Step): boolean {
  if (later.producers.includes(earlier.id)) return true;
  if (earlier.method === later.method) return true;
  return (
    earlier.hasSucceeded &&
    earlier.exact.some(
      (write) => changesData(write) && later.exact.some((access) => affects(write, access)),
    )
  );
}
