// Checks that the damage of a `diverge` fault stays contained once a replica has seen evidence of
// it. The audit remembers that evidence itself, so a replica cannot pass by forgetting it.

import { majority, voterOf } from '../../protocol/configuration.ts';
import { WITHHOLD_MS } from '../../replica/baseline.ts';
import type { Effect } from '../../replica/io.ts';
import type { Replica, StateComparison } from '../../replica/replica.ts';
import { isDisputed } from '../../replica/replica.ts';
import { FIRST_QUERY_ID } from '../library-ids.ts';
import { STRAY_KEY } from '../stray-key.ts';
import type { ActionResult, ScheduledAction } from '../world/action.ts';
import { newestConfiguration } from '../world/data-loss.ts';
import type { World } from '../world/world.ts';
import { markDisrupted, recordFailure } from '../world/world.ts';

/** Describes an effect that lets a wrong state reach a peer or a client, or returns null. */
function describeLeak(effect: Effect): string | null {
  if (effect.kind === 'lead') return 'becomes the leader';
  if (effect.kind === 'reply' && effect.message.kind === 'reply')
    return effect.message.request < FIRST_QUERY_ID ? 'answers a client' : null;
  if (effect.kind !== 'send' || effect.message.kind !== 'snapshot') return null;
  const isWrong = effect.message.chunk.entries.some(([key]) => key === STRAY_KEY);
  return isWrong ? `sends its state to r${String(effect.to)}` : null;
}

export class DivergenceAudit {
  readonly #world: World;
  readonly #replicas: readonly (Replica | undefined)[];
  /** The replicas that have had the wrong state at any time, from a fault or from a peer. */
  readonly #affected = new Set<number>();
  /** The replicas that have the wrong state, and have seen a digest that contradicts it. */
  readonly #warned = new Set<number>();
  readonly #comparisons = new Map<number, StateComparison | null>();

  constructor(world: World, replicas: readonly (Replica | undefined)[]) {
    this.#world = world;
    this.#replicas = replicas;
  }

  checkStep(action: ScheduledAction, result: ActionResult): void {
    const replica = action.kind === 'client' ? undefined : this.#replicas[action.replica];
    if (replica === undefined) return;
    const { id, store, comparison, isDiverged } = replica;
    const isWrong = store.values.has(STRAY_KEY);
    if (isWrong) this.#affected.add(id);
    else this.#warned.delete(id);
    if (action.kind === 'replica' && result.kind === 'replica') {
      const detail = this.#violationOf(replica, result.effects);
      if (detail !== null) {
        const place = { replica: id, atMs: this.#world.nowMs, step: action.step };
        recordFailure(this.#world, { kind: 'invariant', id: 'same-state', detail, ...place });
      }
      const isMismatch = comparison !== this.#comparisons.get(id) && comparison?.matches === false;
      if (isWrong && (isMismatch || isDiverged)) this.#warned.add(id);
    }
    this.#comparisons.set(id, comparison);
    for (const { sinceMs } of replica.snapshotWaits.values()) {
      if (action.kind === 'replica' && action.clockMs < sinceMs + WITHHOLD_MS)
        markDisrupted(this.#world, this.#world.nowMs);
    }
  }

  /**
   * Withdraws a liveness failure if other faults have left some commands only in an unconfirmed
   * snapshot of a disputed replica, or have made it the only voter. No peer can confirm its state
   * then, and the store must stop.
   */
  finish(): void {
    const { failures, nodes, healedQuorum } = this.#world;
    const index = failures.findIndex(({ kind }) => kind === 'liveness');
    const configuration = newestConfiguration(nodes);
    if (index < 0 || configuration === null) return;
    const voters = this.#replicas
      .filter((replica) => replica !== undefined)
      .filter(
        ({ id }) => voterOf(configuration, id) !== undefined && healedQuorum?.has(id) !== false,
      );
    const isOnlySource = ({ dispute, baseline, snapshot, log }: Replica): boolean => {
      const oldestSlot = (baseline?.snapshot ?? snapshot)?.header.slot ?? 0;
      if (dispute === null || oldestSlot <= dispute.agreedUpTo) return false;
      const abreast = voters.filter(
        (voter) => voter.log.nextToApply >= Math.min(oldestSlot, log.base),
      );
      const right = abreast.filter(({ store }) => !store.values.has(STRAY_KEY));
      return (
        abreast.every((voter) => voter.dispute !== null) &&
        right.length < majority(configuration.voters.length)
      );
    };
    const hasNoWitness = configuration.voters.length === 1 && voters.some(isDisputed);
    if (hasNoWitness || voters.some(isOnlySource)) failures.splice(index, 1);
  }

  #violationOf({ id, isDiverged }: Replica, effects: readonly Effect[]): string | null {
    // No comparison can expose a state that a majority shares.
    const { size } = this.#affected;
    if (size > 1 && this.#world.memberships.some(({ voters }) => size >= majority(voters.length)))
      return null;
    if (isDiverged && !this.#affected.has(id))
      return 'is out of service although its state is right';
    if (!this.#warned.has(id)) return null;
    const [leak] = effects.flatMap((effect) => describeLeak(effect) ?? []);
    return leak === undefined ? null : `${leak} although it has seen that its state differs`;
  }
}
