// The cases in which a node of a healthy cluster fails, and stays out through the final checks.

import { silencesNode, targetOf } from '../faults/fault.ts';
import { fraction } from '../generate/draw.ts';
import { firstNodes } from '../generate/stage.ts';
import { WARM_MS } from '../generate/steady-load.ts';
import type { Tolerance } from '../generate/turns.ts';
import { absenceKinds, absencesOf, eachInTurn } from '../generate/turns.ts';
import type { CaseSettings, Entry } from './entry.ts';
import { LOAD_COST } from './entry.ts';
import { scripted } from './opening.ts';
import { OperationSequences } from './sequences.ts';

/**
 * Returns the cases that take each node of a healthy cluster out in turn, starting with a follower.
 * Without any statement, such a case can only leave the test undecided.
 */
export function turnEntries(
  { workload, stage, complete, pollMs }: CaseSettings,
  tolerances: readonly Tolerance[],
): Entry[] {
  const assumed = { nodes: firstNodes(stage.members), count: Number(stage.members > 2) };
  return (tolerances.length > 0 ? tolerances : [assumed]).flatMap((role) => {
    const [kind] = absenceKinds(stage, role).filter(
      (each) => role !== assumed || silencesNode(each),
    );
    if (kind === undefined) return [];
    const scenario: Entry['scenario'] = () =>
      complete({
        replicas: stage.replicas,
        seed: 0,
        pollMs,
        clients: [{ operations: new OperationSequences(workload.operations, 0).basic() }],
        faults: eachInTurn({ ...role, kind, first: 1 }),
      });
    return { place: 'each node in turn', fault: kind, rank: 0, cost: 1, scenario };
  });
}

/** Returns the cases in which the leader or a follower fails under load, and does not return. */
export function lastingEntries(settings: CaseSettings, role: Tolerance): Entry[] {
  const { stage, complete, pollMs } = settings;
  return [0, 1].flatMap((first) =>
    absenceKinds(stage, role, role.count).map((kind): Entry => ({
      place: 'each role, under load',
      fault: `lasting ${kind}`,
      rank: 0,
      cost: LOAD_COST,
      scenario(draw) {
        const atMs = Math.ceil((WARM_MS / 2) * (0.5 + (draw?.(fraction) ?? 0.5)));
        const faults = absencesOf({ ...role, kind, first }, 0, atMs);
        const parts = scripted(settings, () => ({ faults }))(draw);
        // Each request to an absent node would cost a whole timeout.
        const clients = parts.clients.map((client) =>
          settings.workload.isLive && faults.map(targetOf).includes(client.firstReplica ?? 0)
            ? { ...client, background: true }
            : client,
        );
        return complete({ ...parts, clients, pollMs });
      },
    })),
  );
}
