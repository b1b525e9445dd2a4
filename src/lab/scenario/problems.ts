// Reduces the problems of an invalid file to one for each mistake.

export interface Problem {
  readonly offset: number;
  readonly field: string;
  readonly expected: string;
  readonly text: string;
  readonly cause?: 'unknown' | 'missing';
  /** For an unknown field, the path of the field that the user probably intended. */
  readonly intendedField?: string;
}

const parentOf = ({ field }: Problem): string => field.replace(/\.?[^.]*$/, '');
const nameOf = ({ field }: Problem): string => field.replace(/^.*\./, '');

/** Pairs the unknown fields of one object with its missing ones, as in `at` for `atMs`. */
function pairFields(siblings: readonly Problem[]): Problem[] {
  const intended = new Set(siblings.map(({ intendedField }) => intendedField));
  const missing = new Set(
    siblings.filter(({ cause, field }) => cause === 'missing' && !intended.has(field)),
  );
  const others = siblings
    .filter((problem) => problem.cause !== 'missing' && !intended.has(problem.field))
    .map((problem) => {
      if (problem.cause !== 'unknown' || problem.intendedField !== undefined) return problem;
      const longer = [...missing].find(({ field }) => field.startsWith(problem.field));
      if (longer === undefined) return problem;
      missing.delete(longer);
      const text = `${problem.field}: unknown field; did you mean "${nameOf(longer)}"?`;
      return { ...problem, text, intendedField: longer.field };
    });
  const strays = others.filter(({ cause, intendedField }) => cause === 'unknown' && !intendedField);
  const container = [...missing].find(({ expected }) => expected === 'an object');
  if (container === undefined || strays.length === 0) return [...others, ...missing];
  missing.delete(container);
  const text = `${container.text}. The fields beside it, such as "${nameOf(strays[0] as Problem)}", may belong inside it`;
  return [
    ...others.filter((problem) => !strays.includes(problem)),
    ...missing,
    { ...container, text },
  ];
}

function groupBy(problems: readonly Problem[], keyOf: (problem: Problem) => string): Problem[][] {
  const groups = new Map<string, Problem[]>();
  for (const problem of problems)
    if (!groups.get(keyOf(problem))?.push(problem)) groups.set(keyOf(problem), [problem]);
  return [...groups.values()];
}

/** A wrong or missing field name that recurs in the items of a list is one mistake. */
export function oneForEachMistake(problems: readonly Problem[]): Problem[] {
  const distinct = groupBy(problems, ({ text }) => text).map(([first]) => first as Problem);
  const shapeOf = ({ cause, field, text }: Problem): string =>
    cause === undefined ? text : field.replace(/\b\d+\b/g, '#') + text.slice(field.length);
  return groupBy(groupBy(distinct, parentOf).flatMap(pairFields), shapeOf).map((group) => {
    const first = group[0] as Problem;
    const others = group.length - 1;
    if (others === 0) return first;
    const places = `${String(others)} more ${others === 1 ? 'place' : 'places'}`;
    return { ...first, text: `${first.text} (also in ${places})` };
  });
}
