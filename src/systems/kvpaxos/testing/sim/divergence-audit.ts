// Checks that the damage of a `diverge` fault stays contained once a replica has seen evidence of
// it. The audit remembers that evidence itself, so a replica cannot pass by forgetting it.

import { voterOf } from '../../protocol/configuration.ts';
import type { ReplicaId } from '../../protocol/ids.ts';
import { firstSharedSlot, sharedSnapshots } from '../../replica/baseline.ts';
import type { Effect } from '../../replica/io.ts';
import type { Replica, StateComparison } from '../../replica/replica.ts';
import { isContested } from '../../replica/replica.ts';
import { isDecisive } from '../../replica/witnesses.ts';
import { FIRST_QUERY_ID } from '../library-ids.ts';
import { STRAY_KEY } from '../stray-key.ts';
import type { ActionResult, ScheduledAction } from '../world/action.ts';
import { newestConfiguration } from '../world/data-loss.ts';
import type { World } from '../world/world.ts';
import { markDisrupted, recordFailure } from '../world/world.ts';

const isWrong = ({ store }: Replica): boolean => store.values.has(STRAY_KEY);

/** Describes an effect that lets a wrong state reach a peer or a client, or returns null. */
function describeLeak(effect: Effect): string | null {
  if (effect.kind === 'reply' && effect.message.kind === 'reply')
    return effect.message.request < FIRST_QUERY_ID ? 'answers a client' : null;
  if (effect.kind !== 'send' || effect.message.kind !== 'snapshot') return null;
  const hasKey = effect.message.chunk.entries.some(([key]) => key === STRAY_KEY);
  return hasKey ? `sends its state to r${String(effect.to)}` : null;
}

/** Returns whether the commands and confirmed snapshots of `peers` lead to the end of their logs. */
function canCatchUp({ configuration, log }: Replica, peers: readonly Replica[]): boolean {
  const snapshots = peers.flatMap((peer) => sharedSnapshots(peer, null));
  let slot = Math.max(
    configuration === null ? -1 : log.nextToApply,
    ...snapshots.map(({ header }) => header.slot),
  );
  for (const peer of peers.toSorted(
    (left, right) => firstSharedSlot(left) - firstSharedSlot(right),
  )) {
    if (firstSharedSlot(peer) > slot) return false;
    slot = Math.max(slot, peer.log.nextToApply);
  }
  return true;
}

export class DivergenceAudit {
  readonly #world: World;
  readonly #replicas: readonly (Replica | undefined)[];
  /** The replicas that have had the wrong state at any time, from a fault or from a peer. */
  readonly #affected = new Set<number>();
  /** The replicas that got the wrong state from a fault. */
  readonly #damaged = new Set<number>();
  /** The replicas that have the wrong state, and have seen that any voter differs. */
  readonly #contested = new Set<number>();
  /** The replicas that have the wrong state, and have seen that the leader or a majority differs. */
  readonly #warned = new Set<number>();
  /** Whether each replica was contested after its previous step. */
  readonly #wasContested = new Map<number, boolean>();
  readonly #comparisons = new Map<number, StateComparison | null>();

  constructor(world: World, replicas: readonly (Replica | undefined)[]) {
    this.#world = world;
    this.#replicas = replicas;
  }

  checkStep(action: ScheduledAction, result: ActionResult): void {
    const replica = action.kind === 'client' ? undefined : this.#replicas[action.replica];
    if (replica === undefined) return;
    const { id, comparison, isDiverged } = replica;
    if (action.kind === 'digest' && action.addsStrayKey === true) this.#damaged.add(id);
    if (!isWrong(replica)) for (const ids of [this.#contested, this.#warned]) ids.delete(id);
    if (action.kind === 'replica' && result.kind === 'replica') {
      const detail = this.#violationOf(replica, result.effects);
      if (detail !== null && !this.#mayPrevail()) {
        const place = { replica: id, atMs: this.#world.nowMs, step: action.step };
        recordFailure(this.#world, { kind: 'invariant', id: 'same-state', detail, ...place });
      }
    }
    if (isWrong(replica)) {
      const isMismatch = comparison !== this.#comparisons.get(id) && comparison?.matches === false;
      this.#affected.add(id);
      if (isContested(replica)) this.#contested.add(id);
      if (isMismatch || isDiverged) this.#warned.add(id);
    }
    this.#comparisons.set(id, comparison);
    this.#wasContested.set(id, isContested(replica));
    if (isContested(replica) && !isDiverged && this.#isTied())
      markDisrupted(this.#world, this.#world.nowMs);
  }

  /** Withdraws a liveness failure if the run ends in a tie, in which the store must stop. */
  finish(): void {
    const { failures } = this.#world;
    const index = failures.findIndex(({ kind }) => kind === 'liveness');
    if (index >= 0 && this.#isTied()) failures.splice(index, 1);
  }

  /**
   * Returns whether a dispute is open and the healed voters cannot settle it: too few of them have
   * computed the right state independently, or can still get the commands to do so. A settled
   * dispute counts only if no voter in service can get the right state any longer.
   */
  #isTied(): boolean {
    const { nodes, healedQuorum } = this.#world;
    const configuration = newestConfiguration(nodes);
    if (configuration === null) return false;
    const voters = this.#replicas
      .filter((replica) => replica !== undefined)
      .filter(
        ({ id }) => voterOf(configuration, id) !== undefined && healedQuorum?.has(id) !== false,
      );
    const { length } = configuration.voters;
    if (length === 1) return voters.some(({ disputedSlot }) => disputedSlot !== null);
    if (!voters.some(isContested)) return false;
    const witnesses = voters.filter((voter) => !isWrong(voter) && canCatchUp(voter, voters));
    if (voters.every((voter) => voter.isDiverged || !isContested(voter)))
      return witnesses.every(({ isDiverged }) => isDiverged);
    const sourceOf = (id: ReplicaId): ReplicaId | undefined => {
      const voter = voters.find((each) => each.id === id);
      return voter?.copy?.source ?? voter?.id;
    };
    return !isDecisive(
      witnesses.map(({ id }) => id),
      length,
      sourceOf,
    );
  }

  /**
   * Returns whether no comparison can expose the wrong state, because all voters of a configuration
   * have had it, or because faults have damaged more of them than have stayed right.
   */
  #mayPrevail(): boolean {
    return this.#world.memberships.some(
      ({ voters }) =>
        voters.filter(({ replica }) => !this.#affected.has(replica)).length < this.#damaged.size,
    );
  }

  #violationOf(replica: Replica, effects: readonly Effect[]): string | null {
    const { id, isDiverged } = replica;
    if (!this.#affected.has(id)) {
      if (isDiverged && !isWrong(replica)) return 'is out of service although its state is right';
      if (isWrong(replica) && this.#wasContested.get(id) === true)
        return 'replaces its right state with the wrong one during a dispute';
    }
    if (this.#warned.has(id) && effects.some(({ kind }) => kind === 'lead'))
      return 'becomes the leader although it has seen that its state differs';
    if (!this.#contested.has(id)) return null;
    const [leak] = effects.flatMap((effect) => describeLeak(effect) ?? []);
    if (leak !== undefined) return `${leak} although it has seen that its state differs`;
    return isContested(replica) ? null : 'ends a dispute although its state is wrong';
  }
}
