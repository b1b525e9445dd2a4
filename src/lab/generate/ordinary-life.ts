// An ordinary day of an application: paced clients with varied arguments, slow links and occasional faults.
// The slow links widen every window between a job's read and its write.

import type { Fault, FaultKind } from '../faults/fault.ts';
import type { Operation, Operations } from '../run/operations.ts';
import { mapReferences } from '../run/references.ts';
import type { PlannedOperation } from '../scenario/scenario.ts';
import type { Dice } from './dice.ts';
import { randomSeed } from './dice.ts';
import { formsOf } from './forms.ts';
import type { ScenarioParts, Stage } from './stage.ts';
import { allowsKind, crashKindsOf, DOWN_MS, firstNodes } from './stage.ts';

/** The kinds of operation that start a workflow, those that continue one, and reads. */
export type KindGroups = Readonly<Record<'first' | 'next' | 'read', readonly string[]>>;

export interface LifeSettings {
  readonly stage: Stage;
  readonly operations: Operations;
  readonly kinds: KindGroups;
  /** The time within which a job starts. */
  readonly jobMs: number;
  /** Shortens a duration whose simulation would cost too much. */
  readonly limit: (ms: number) => number;
}

const CLIENTS = 4;

/** The number of operations of each group in one case. */
const OPERATIONS = { first: 20, frequent: 60, even: 30, rare: 12 } as const;

const FAULT_COUNTS = [2, 4, 8];

const LATENCIES_MS = [25, 50, 100];

/** A case lasts for one of these numbers of round trips, and for at least `POLLS_MIN` polls. */
const ROUND_TRIPS = [200, 300, 400];
const POLLS_MIN = 6;

/** Common leases and timeouts expire within this time. */
const FAULT_MS_MAX = 20_000;

/** These faults lose no data, and need no repair. */
const PASSING_FAULTS: readonly FaultKind[] = ['pause', 'partition', 'client-link'];

/**
 * Returns the kinds of all operations of one case. A frequent cancellation ends every workflow early,
 * whereas a step that only one state accepts must be frequent. The later steps therefore take turns as
 * the frequent one, and the case after their turns has an even mix.
 */
function mixOf({ first, next, read }: KindGroups, turn: number, dice: Dice): string[] {
  const draw = (kinds: readonly string[], count: number): string[] =>
    kinds.length === 0 ? [] : firstNodes(count).map(() => dice.oneOf(...kinds));
  const frequent = next[turn % (next.length + 1)];
  return [
    ...draw(first, OPERATIONS.first),
    ...(frequent === undefined
      ? draw([...first, ...next], OPERATIONS.even)
      : draw([frequent], OPERATIONS.frequent)),
    ...draw([...next, ...read], OPERATIONS.rare),
  ];
}

/** Jobs fall behind on slow links, so they also work on entities that are several results old. */
function withOlderResults(operation: Operation, dice: Dice): Operation {
  const age = dice.oneOf(0, 0, 1, 2, 3, 5);
  return mapReferences(operation, ({ nth = -1, ...reference }) => ({
    ...reference,
    nth: nth < 0 ? nth - age : nth,
  }));
}

function faultsOf({ stage, limit }: LifeSettings, lengthMs: number, dice: Dice): Fault[] {
  const kindsAt = (node: number): FaultKind[] => [
    ...crashKindsOf(stage, node).slice(0, 1),
    ...PASSING_FAULTS.filter((kind) => allowsKind(stage, kind, node)),
  ];
  const targets = firstNodes(stage.replicas).filter((node) => kindsAt(node).length > 0);
  if (targets.length === 0) return [];
  const count = dice.oneOf(...FAULT_COUNTS);
  return firstNodes(count).map((nth) => {
    const target = dice.oneOf(...targets);
    const atMs = Math.ceil((lengthMs * (nth + dice.random())) / count);
    const forMs = limit(DOWN_MS * (FAULT_MS_MAX / DOWN_MS) ** dice.random());
    return dice.oneOf(...formsOf(dice.oneOf(...kindsAt(target)), target, { atMs, forMs }));
  });
}

/** `turn` is the number of the case within its family. */
export function generateLife(settings: LifeSettings, turn: number, dice: Dice): ScenarioParts {
  const { stage, operations, kinds, jobMs, limit } = settings;
  const latencyMs = dice.oneOf(...LATENCIES_MS);
  const lengthMs = limit(Math.max(latencyMs * dice.oneOf(...ROUND_TRIPS), POLLS_MIN * jobMs));
  const requests = mixOf(kinds, turn, dice)
    .map((kind) => ({ kind, atMs: lengthMs * dice.random() }))
    .sort((left, right) => left.atMs - right.atMs);
  const clients = firstNodes(CLIENTS).map((client) => {
    const own = requests.filter((_, nth) => nth % CLIENTS === client);
    const steps = own.map(({ kind, atMs }, nth): PlannedOperation => {
      const drawn = operations.draw(kind, randomSeed(dice), nth * CLIENTS + client);
      // The previous operation has taken a few round trips.
      const afterMs = Math.max(0, Math.ceil(atMs - (own[nth - 1]?.atMs ?? 0) - 3 * latencyMs));
      return { afterMs, operation: withOlderResults(drawn, dice) };
    });
    return { firstReplica: client % stage.members, operations: steps };
  });
  const slowLinks: Fault[] = stage.faults.includes('delay')
    ? [{ kind: 'delay', perMille: 1000, maxMs: latencyMs, atMs: 0, forMs: lengthMs }]
    : [];
  return {
    replicas: stage.replicas,
    clients,
    faults: [...slowLinks, ...faultsOf(settings, lengthMs, dice)],
    seed: randomSeed(dice),
  };
}
