// Divergence cases damage the state of one replica, often while too few peers are reachable to
// outvote it. Other faults follow when the replicas have had time to compare their states.

import fc from 'fast-check';
import type { Fault } from '../../../lab/faults/fault.ts';
import type { Draft } from '../../../lab/generate/draft.ts';
import type { Arbitrary } from '../../../lab/generate/draw.ts';
import { chance, composite, oneOf } from '../../../lab/generate/draw.ts';
import type { InterpretContext } from '../../../lab/generate/interpreter-types.ts';
import type { ClientPlan, PlannedOperation, Scenario } from '../../../lab/scenario/scenario.ts';
import { COMPARISON_INTERVAL_MS } from '../../replica/compare-states.ts';
import { below, recordOf } from './choices.ts';
import { ordinaryCases } from './interpret.ts';

const SLOW_STEPS = fc.array(recordOf({ afterMs: oneOf(20, 250, 450), key: oneOf('x', 'y') }), {
  minLength: 12,
  maxLength: 12,
});

/** A client that stays active for about three comparisons. */
const slowClient = (firstReplica: number): Arbitrary<ClientPlan> =>
  SLOW_STEPS.map((steps) => ({
    firstReplica,
    operations: steps.map(({ afterMs, key }, index): PlannedOperation => {
      if (index % 3 === 2) return { afterMs, operation: { kind: 'get', key }, read: 'here' };
      const value = `${String(firstReplica)}.${String(index)}`;
      return { afterMs, operation: { kind: 'put', key, value } };
    }),
  }));

const outage = (target: number, atMs: number, forMs: number): Arbitrary<Fault> =>
  oneOf<Fault>(
    { kind: 'crash', target, atMs, forMs },
    { kind: 'partition', shape: { kind: 'isolate', target }, atMs, forMs },
  );

const COMPACTION = recordOf({ snapshotEverySlots: oneOf(3, 6, 24), keepSlots: oneOf(0, 8) });

/** Generates the cases of a campaign that has the `diverge` fault. */
export const divergenceCases = (draft: Draft, context: InterpretContext): Arbitrary<Scenario> =>
  composite((draw) => {
    const { replicas, faults: kinds } = context;
    const target = draw(below(replicas));
    const faults: Fault[] = [{ kind: 'diverge', target, atMs: 200 + draw(below(700)), forMs: 1 }];
    const comparedMs = COMPARISON_INTERVAL_MS + draw(below(500));
    for (let nth = 1; nth < replicas / 2; nth++)
      if (draw(chance(0.7)))
        faults.push(draw(outage((target + nth) % replicas, 100, comparedMs + draw(below(1200)))));
    for (let id = 0; id < replicas; id++)
      if (draw(chance(0.4)))
        faults.push(draw(outage(id, comparedMs + draw(below(400)), draw(oneOf(10, 400, 1200)))));
    const otherKinds = kinds.filter((kind) => kind !== 'diverge');
    const ordinary = draw(ordinaryCases(draft, { ...context, faults: otherKinds }));
    for (const fault of ordinary.faults) faults.push({ ...fault, atMs: fault.atMs + comparedMs });
    // Older formats have no digests.
    const { software: _format, ...cluster } = ordinary.cluster ?? {};
    return {
      ...ordinary,
      cluster: { ...cluster, settings: { ...cluster.settings, ...draw(COMPACTION) } },
      clients: [target, (target + 1) % replicas].map((id) => draw(slowClient(id))),
      faults: faults
        .filter(({ kind }) => kinds.includes(kind))
        .sort((left, right) => left.atMs - right.atMs),
    };
  });
