/** Searches for one renaming of generated IDs that fits all parts of two executions. */

/** Thrown when a check has too many orders or renamings to try them all. */
export class UndecidedError extends Error {}

/** Within its scope, such as a table, one ID always stands for the other. */
export interface Binding {
  readonly scope: unknown;
  readonly from: unknown;
  readonly to: unknown;
}

export interface Constraints<B extends Binding> {
  readonly bindings: B[];
  /** One option of each choice must hold. An unordered row has an option for each similar row. */
  readonly choices: Constraints<B>[][];
}

const STEPS_MAX = 5_000;

/** Returns null if a renaming exists. Otherwise returns the bindings that caused conflicts. */
export function findConflicts<B extends Binding>(constraints: Constraints<B>): B[] | null {
  const scopes = new Map<unknown, B[]>();
  const conflicts = new Set<B>();
  let steps = 0;
  const fits = (binding: B): boolean => {
    const hasConflict = scopes
      .get(binding.scope)
      ?.some(({ from, to }) => (from === binding.from) !== (to === binding.to));
    if (hasConflict) conflicts.add(binding);
    return !hasConflict;
  };
  const solve = ({ bindings, choices }: Constraints<B>, rest: typeof choices): boolean => {
    if (++steps > STEPS_MAX) throw new UndecidedError();
    const extended: B[][] = [];
    for (const binding of bindings) {
      if (!fits(binding)) break;
      const bound = scopes.get(binding.scope) ?? [];
      scopes.set(binding.scope, bound);
      bound.push(binding);
      extended.push(bound);
    }
    if (extended.length === bindings.length) {
      const [narrowest, ...others] = [...choices, ...rest]
        .map((options) => options.filter((option) => option.bindings.every(fits)))
        .sort((a, b) => a.length - b.length);
      if (narrowest?.some((option) => solve(option, others)) ?? true) return true;
    }
    for (const bound of extended) bound.pop();
    return false;
  };
  return solve(constraints, []) ? null : [...conflicts];
}
