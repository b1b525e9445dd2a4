// Turns a case's single-key operations into the workload that its swarm features describe.

import type { OperationDraft } from '../../../lab/generate/draft.ts';
import type { Arbitrary } from '../../../lab/generate/draw.ts';
import { composite, oneOf, sample } from '../../../lab/generate/draw.ts';
import { pick } from '../../../lab/generate/pick.ts';
import type { ClientPlan, PlannedOperation } from '../../../lab/scenario/scenario.ts';
import type { Commit, SingleKeyOperation } from '../../kv/operation.ts';
import { argumentsOf, buildOperation } from '../../kv/operation-arguments.ts';
import type { StreamOperation, StoreOperation } from '../../kv/stream-operations.ts';
import { isStream } from '../../kv/stream-operations.ts';
import { DEFAULT_SETTINGS } from '../../protocol/settings.ts';
import { sometimes } from './choices.ts';
import type { Swarm } from './swarm.ts';
import { BATCH_UNITS, BOUNDARY_LIMITS } from './swarm.ts';

/** Keys that lie below, on and above the prefixes and bounds of listings. */
const RANGE_KEYS = ['x', 'y', 'xa', 'z', 'w'];
const BOUNDARY_KEYS = ['', '__proto__', 'x\u{1f600}', 'x\ud800', 'x'.repeat(10), '10', '9'];
const MAXIMAL_KEYS = [0, 1].map((excess) => 'k'.repeat(DEFAULT_SETTINGS.keyUnitsMax + excess));

/** Returns the keys of a case that would otherwise use `usual`. */
export function swarmKeys(
  { values, listings, watches }: Swarm,
  usual: readonly string[],
): readonly string[] {
  if (values === 'boundary') return ['x', ...BOUNDARY_KEYS];
  if (values === 'maximal') return ['x', 'y', ...MAXIMAL_KEYS];
  return listings > 0 || watches ? RANGE_KEYS.slice(0, 2 + usual.length) : usual;
}

/** The store hashes values of at least this length lazily. */
const LONG_UNITS = 4096;

/**
 * Reshapes a value such as `12.`. The result depends only on the value, so that a comparison that
 * expects it still matches.
 */
function reshape({ values }: Swarm, value: string): string {
  const number = Number.parseInt(value, 10);
  const around = (limit: number): string => value.padEnd(limit - 1 + (number % 3), '-');
  switch (values) {
    case 'short':
      return value;
    case 'few':
      return `${String(number % 2)}.`;
    case 'boundary':
      return pick(
        ['', `${value}\u{1f600}`, `${value}\udc00`, value],
        number % 8,
        around(BOUNDARY_LIMITS.valueUnitsMax),
      );
    case 'large':
      // One value in sixteen fills all the space that an acceptor has for undecided commands.
      return value.padEnd(
        number % 16 === 5 ? 11 * BATCH_UNITS : BATCH_UNITS - ((number * 23) % 40),
        '-',
      );
    case 'long':
      return number % 2 === 0 ? value : around(LONG_UNITS);
    case 'maximal':
      return number % 2 === 0 ? value : around(DEFAULT_SETTINGS.valueUnitsMax);
  }
}

/** A value that no client writes. */
const UNWRITTEN = '?';

/** Builds a commit on the operation's key and `other`, or returns null to keep the operation. */
function buildCommit(
  operation: SingleKeyOperation,
  other: string,
  value: string,
  shape: number,
): Commit | null {
  const { key } = operation;
  if (operation.kind === 'append' || shape % 4 === 0) return null;
  // The condition always fails, so the commit acts as a read of both keys.
  if (operation.kind === 'get')
    return { kind: 'commit', if: { [key]: UNWRITTEN, [other]: UNWRITTEN }, set: {} };
  const from = operation.kind === 'cas' ? operation.from : null;
  if (shape % 4 === 1) return { kind: 'commit', if: {}, set: { [key]: value, [other]: value } };
  return shape % 4 === 2
    ? { kind: 'commit', if: { [other]: null, [key]: from }, set: { [key]: value } }
    : { kind: 'commit', if: { [key]: from }, set: { [other]: null, [key]: value } };
}

const TTLS_MS = [1, 20, 50, 100, 200, 400, 1000, 3_600_000];

/** Generates the bounds of a listing. Each is absent or one of the case's keys. */
const rangesOver = (keys: readonly string[]): Arbitrary<Record<string, string>> =>
  composite((draw) => {
    const bounds = ['prefix', 'from', 'to'].flatMap((name) => {
      const key = draw(sometimes(1 / 3, oneOf(...keys)));
      return key === null ? [] : [[name, key] as const];
    });
    return Object.fromEntries(bounds);
  });

function buildStream(
  swarm: Swarm,
  draft: OperationDraft,
  keys: readonly string[],
): StreamOperation | null {
  const { kind, pick: shape, moment, client } = draft;
  // `kind` also selects the single-key operation, but not by its remainder.
  if (kind % 4 < swarm.listings) {
    const pauseMs = pick([0, 0, 0, 20, 150, 400], moment, 0);
    return {
      kind: 'list-entries',
      // The operation's own draft selects the range, which thus survives changes to other operations.
      ...(swarm.ranges && shape > 0 && sample(rangesOver(keys), shape)),
      ...(pauseMs > 0 ? { pauseMs } : {}),
    };
  }
  if (!swarm.watches || kind % 4 !== 3 || client % 2 === 1) return null;
  const prefix = client % 4 === 0 ? '' : 'x';
  const forMs = pick([30, 100, 200, 400, 700, 1200], moment, 0);
  return { kind: 'watch-keys', prefix, forMs, ...(shape % 8 === 0 ? {} : { resume: true }) };
}

/** An operation's index in its case, a value that is unique to it, and the keys of the case. */
interface OperationContext {
  readonly index: number;
  readonly value: string;
  readonly keys: readonly string[];
}

export function swarmOperation(
  swarm: Swarm,
  plain: SingleKeyOperation,
  draft: OperationDraft,
  { index, value, keys }: OperationContext,
): StoreOperation {
  // Fill the store first, so that listings have several pages.
  if (swarm.listings > 0 && index === 0)
    return {
      kind: 'commit',
      if: {},
      set: Object.fromEntries(keys.map((key) => [key, value])),
    };
  const stream = buildStream(swarm, draft, keys);
  if (stream !== null) return stream;
  const texts = argumentsOf(plain).map((text) => (text === null ? null : reshape(swarm, text)));
  const operation = buildOperation(plain.kind, plain.key, () => texts.shift() ?? null);
  const written = reshape(swarm, value);
  const other = pick(
    keys.filter((key) => key !== plain.key),
    draft.moment,
    'y',
  );
  const commit = swarm.commits ? buildCommit(operation, other, written, draft.pick) : null;
  if (!swarm.ttls || plain.kind === 'get' || draft.pause % 2 === 1)
    return commit === null ? operation : commit;
  const isInvalid = swarm.values === 'boundary' && draft.moment % 4 === 0;
  const ttlMs = isInvalid ? 0 : pick(TTLS_MS, draft.pause >> 1, 1);
  return {
    ...(commit ?? { kind: 'commit', if: {}, set: { [plain.key]: written } }),
    ttlMs,
  };
}

/** Aborts about a quarter of the reads and writes, some before any response can arrive. */
export function abortOf(
  operation: StoreOperation,
  { moment }: OperationDraft,
): Pick<PlannedOperation, 'abortAfterMs' | 'abortBy'> {
  const abortAfterMs = [0, 3, 8, 50][moment % 17];
  if (abortAfterMs === undefined || isStream(operation)) return {};
  return moment % 3 === 0 ? { abortAfterMs, abortBy: 'close' } : { abortAfterMs };
}

/** A burst has this many calls, which a client issues without pausing. */
const BURST_SIZE = 4;

/**
 * Merges the clients into two that issue bursts. More overlapping calls would make the history too
 * expensive to check.
 */
export function withBursts(plans: readonly ClientPlan[]): ClientPlan[] {
  const inBurst = (planned: PlannedOperation, index: number): PlannedOperation => {
    const { after: _trigger, ...untriggered } = planned;
    return index % BURST_SIZE === 0
      ? { ...planned, afterMs: planned.afterMs * BURST_SIZE }
      : { ...untriggered, afterMs: 0 };
  };
  return [0, 1]
    .map((parity) => plans.filter((_, client) => client % 2 === parity))
    .filter((merged) => merged.length > 0)
    .map((merged) => ({
      pipeline: BURST_SIZE,
      operations: merged.flatMap(({ operations }) => operations).map(inBurst),
    }));
}

/** Returns a client that watches all keys and then lists them, so that every write is observed. */
export function observerPlan(forMs: number): ClientPlan {
  const watch: StoreOperation = { kind: 'watch-keys', prefix: '', forMs, resume: true };
  const operations: StoreOperation[] = [watch, watch, watch, { kind: 'list-entries' }];
  return {
    operations: operations.map((operation, index) => ({
      afterMs: index === 2 ? forMs : 0,
      operation,
    })),
  };
}

/** Makes each client pause for `idleMs` halfway through its operations. */
export function withIdlePeriod(plans: readonly ClientPlan[], idleMs: number): ClientPlan[] {
  return plans.map((plan) => ({
    ...plan,
    operations: plan.operations.map((planned, index, { length }) =>
      index === length >> 1 ? { ...planned, afterMs: idleMs } : planned,
    ),
  }));
}
