// Checks that the damage of a `diverge` fault stays in the memory of the damaged replica, and reaches
// no client once that replica has seen evidence of it. The audit remembers that evidence itself, so
// a replica cannot pass by forgetting it.

import type { Configuration } from '../../protocol/configuration.ts';
import { majority } from '../../protocol/configuration.ts';
import type { Effect } from '../../replica/io.ts';
import type { Replica, StateComparison } from '../../replica/replica.ts';
import { isContested } from '../../replica/replica.ts';
import { FIRST_QUERY_ID } from '../library-ids.ts';
import { STRAY_KEY } from '../stray-key.ts';
import type { ActionResult, ScheduledAction } from '../world/action.ts';
import type { World } from '../world/world.ts';
import { recordFailure } from '../world/world.ts';

const isWrong = ({ store }: Replica): boolean => store.values.has(STRAY_KEY);

const savesWrongState = (effect: Effect): boolean =>
  effect.kind === 'save-snapshot' &&
  effect.snapshot.chunks.some(({ entries }) => entries.some(([key]) => key === STRAY_KEY));

const answersClient = (effect: Effect): boolean =>
  effect.kind === 'reply' &&
  effect.message.kind === 'reply' &&
  effect.message.request < FIRST_QUERY_ID;

export class DivergenceAudit {
  readonly #world: World;
  readonly #replicas: readonly (Replica | undefined)[];
  /** The replicas that got the wrong state from a fault. */
  readonly #damaged = new Set<number>();
  /** The replicas that have the wrong state, and have seen that any voter differs. */
  readonly #contested = new Set<number>();
  /** The replicas that have the wrong state, and have seen that the leader or a majority differs. */
  readonly #warned = new Set<number>();
  readonly #comparisons = new Map<number, StateComparison | null>();
  /** Whether faults have damaged a majority of the voters, whose state counts as right. */
  #isMajorityDamaged = false;

  constructor(world: World, replicas: readonly (Replica | undefined)[]) {
    this.#world = world;
    this.#replicas = replicas;
  }

  checkStep(action: ScheduledAction, result: ActionResult): void {
    const replica = action.kind === 'client' ? undefined : this.#replicas[action.replica];
    if (replica === undefined || this.#isMajorityDamaged) return;
    const { id, comparison, isDiverged } = replica;
    if (action.kind === 'digest' && action.addsStrayKey === true) this.#damaged.add(id);
    if (!isWrong(replica)) for (const ids of [this.#contested, this.#warned]) ids.delete(id);
    if (action.kind === 'replica' && result.kind === 'replica') {
      const detail = this.#violationOf(replica, result.effects);
      if (detail !== null) {
        const place = { replica: id, atMs: this.#world.nowMs, step: action.step };
        recordFailure(this.#world, { kind: 'invariant', id: 'same-state', detail, ...place });
      }
    }
    if (isWrong(replica)) {
      const isMismatch = comparison !== this.#comparisons.get(id) && comparison?.matches === false;
      if (isContested(replica)) this.#contested.add(id);
      if (isMismatch || isDiverged) this.#warned.add(id);
      this.#isMajorityDamaged = this.#hasDamagedMajority(replica.snapshot?.header.configuration);
    }
    this.#comparisons.set(id, comparison);
  }

  #hasDamagedMajority(configuration: Configuration | undefined): boolean {
    const voters = configuration?.voters ?? [];
    const damaged = voters.filter(({ replica }) => this.#damaged.has(replica));
    return damaged.length >= majority(voters.length);
  }

  #violationOf(replica: Replica, effects: readonly Effect[]): string | null {
    const { id, isDiverged } = replica;
    if (effects.some(savesWrongState)) return 'saves a snapshot of the wrong state';
    if (
      !this.#damaged.has(id) &&
      isDiverged &&
      !this.#hasDamagedMajority(replica.configuration ?? undefined)
    )
      return 'is out of service although its state is right';
    if (this.#warned.has(id) && effects.some(({ kind }) => kind === 'lead'))
      return 'becomes the leader although it has seen that its state differs';
    if (!this.#contested.has(id)) return null;
    if (effects.some(answersClient))
      return 'answers a client although it has seen that its state differs';
    return isContested(replica) ? null : 'ends a dispute although its state is wrong';
  }
}
