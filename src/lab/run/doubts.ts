// Doubts are observations that may be intended or may be bugs. Only the definition of a system can
// decide that, so a pass that has one gets a warning in place of its check mark.

/** An observation that a pass leaves open. With `strict: true`, it is a finding or an error. */
export interface Doubt {
  /** `durability`, `availability`, `results`, `silent-node`, `exit:ROLE`, `rule:NAME` or `invariant:NAME`. A list has one doubt for each ID. */
  readonly id: string;
  readonly observation: string;
  /** Names the line of the definition that settles the doubt. */
  readonly remedy: string;
}

export interface Doubts {
  /** Observations that may be intended or may be bugs. Absent if there are none. */
  readonly doubts?: readonly Doubt[] | undefined;
}

export const describeDoubt = ({ observation, remedy }: Doubt): string =>
  `${observation}. ${remedy}`;

/** The result does not depend on the order of the sources, so shards can be merged in any order. */
export function mergeDoubts(...sources: readonly (Doubts | null | undefined)[]): {
  doubts?: Doubt[];
} {
  const sorted = sources
    .flatMap((source) => source?.doubts ?? [])
    .sort((a, b) => (`${a.id}\n${describeDoubt(a)}` < `${b.id}\n${describeDoubt(b)}` ? -1 : 1));
  const doubts = sorted.filter(({ id }, index) => id !== sorted[index - 1]?.id);
  return doubts.length === 0 ? {} : { doubts };
}
