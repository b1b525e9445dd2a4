// Divergence cases damage the state of one replica, often while too few peers are reachable to
// outvote it. Other faults follow when the replicas have had time to compare their states.

import type { Fault } from '../../../lab/faults/fault.ts';
import type { Dice } from '../../../lab/generate/dice.ts';
import { newDice } from '../../../lab/generate/dice.ts';
import type { Draft } from '../../../lab/generate/draft.ts';
import type { InterpretContext } from '../../../lab/generate/interpreter-types.ts';
import type { ClientPlan, PlannedOperation, Scenario } from '../../../lab/scenario/scenario.ts';
import { COMPARISON_INTERVAL_MS } from '../../replica/compare-states.ts';
import { interpret } from './interpret.ts';

/** A client that stays active for about three comparisons. */
function slowClient(firstReplica: number, { oneOf }: Dice): ClientPlan {
  const operations = Array.from({ length: 12 }, (_, index): PlannedOperation => {
    const afterMs = oneOf(20, 250, 450);
    const key = oneOf('x', 'y');
    if (index % 3 === 2) return { afterMs, operation: { kind: 'get', key }, read: 'here' };
    const value = `${String(firstReplica)}.${String(index)}`;
    return { afterMs, operation: { kind: 'put', key, value } };
  });
  return { firstReplica, operations };
}

/** Returns a divergence case, or null unless the campaign has the `diverge` fault. */
export function divergenceCase(draft: Draft, context: InterpretContext): Scenario | null {
  const { replicas, faults: kinds, index = 0 } = context;
  if (!kinds.includes('diverge')) return null;
  const dice = newDice(draft.seed, 0xd1f0 + index);
  const { random, chance, oneOf } = dice;
  const below = (bound: number): number => Math.floor(random() * bound);
  const outage = (target: number, atMs: number, forMs: number): Fault =>
    oneOf<Fault>(
      { kind: 'crash', target, atMs, forMs },
      { kind: 'partition', shape: { kind: 'isolate', target }, atMs, forMs },
    );
  const target = below(replicas);
  const faults: Fault[] = [{ kind: 'diverge', target, atMs: 200 + below(700), forMs: 1 }];
  const comparedMs = COMPARISON_INTERVAL_MS + below(500);
  for (let nth = 1; nth < replicas / 2; nth++)
    if (chance(0.7)) faults.push(outage((target + nth) % replicas, 100, comparedMs + below(1200)));
  for (let id = 0; id < replicas; id++)
    if (chance(0.4)) faults.push(outage(id, comparedMs + below(400), oneOf(10, 400, 1200)));
  const ordinary = interpret(draft, {
    ...context,
    faults: kinds.filter((kind) => kind !== 'diverge'),
  });
  for (const fault of ordinary.faults) faults.push({ ...fault, atMs: fault.atMs + comparedMs });
  // Older formats have no digests.
  const { software: _format, ...cluster } = ordinary.cluster ?? {};
  const compaction = { snapshotEverySlots: oneOf(3, 6, 24), keepSlots: oneOf(0, 8) };
  return {
    ...ordinary,
    cluster: { ...cluster, settings: { ...cluster.settings, ...compaction } },
    clients: [target, (target + 1) % replicas].map((id) => slowClient(id, dice)),
    faults: faults
      .filter(({ kind }) => kinds.includes(kind))
      .sort((left, right) => left.atMs - right.atMs),
  };
}
