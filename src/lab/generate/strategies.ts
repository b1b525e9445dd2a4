// The exploration strategies, each of which turns random input into a fault schedule in a different
// way. No single strategy finds every bug fastest, so a campaign mixes several by default.

/**
 * The strategies for generating fault schedules.
 *
 * - `random-walk`: faults start at random times, and any message may be delayed, dropped or
 *   duplicated.
 * - `triggers`: protocol events trigger the faults.
 * - `delay-bounded`: the network is fault-free except for a few deviations (Emmi, Qadeer and
 *   Rakamaric, POPL 2011).
 * - `pct`: every link has a priority, and at a few points one link falls behind all others
 *   (Burckhardt et al., ASPLOS 2010, applied to links instead of threads).
 * - `scenes`: scripted compound faults, such as isolating the leader while the other replicas
 *   continue.
 *
 * Each case disables a random subset of the fault and operation kinds (swarm testing; Groce et al.,
 * ISSTA 2012).
 */
export const STRATEGIES = ['random-walk', 'triggers', 'delay-bounded', 'pct', 'scenes'] as const;
/** The name of a strategy in `STRATEGIES`. */
export type Strategy = (typeof STRATEGIES)[number];

/** The strategies of releases up to 0.8.0 that found no bug faster than the default mix. */
export const REMOVED_STRATEGIES: readonly string[] = ['novelty', 'pos', 'everything'];

/**
 * The default mix of strategies. `scenes` (scripted combinations of faults) is listed three times
 * because it finds most of the rare bugs.
 */
export const PORTFOLIO: readonly Strategy[] = [
  ...(['random-walk', 'triggers', 'delay-bounded', 'pct'] as const),
  ...(['scenes', 'scenes', 'scenes'] as const),
];

/**
 * Returns whether the strategy makes faults and operations wait for protocol events. Only
 * virtual-time hosts can observe these events.
 */
export function hasTriggers(strategy: Strategy): boolean {
  return strategy === 'triggers' || strategy === 'delay-bounded' || strategy === 'scenes';
}
