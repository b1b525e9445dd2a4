// Defines the error for invalid input files. The CLI prints this error and exits with the code for
// invalid input.

/** A problem at one location in an input file. */
export interface InputProblem {
  /** The 1-based line number. */
  readonly line: number;
  /** The 1-based column, in UTF-16 code units. */
  readonly column: number;
  /**
   * The path of the field, such as `faults.1.kind`. Empty if the problem concerns the whole file.
   */
  readonly field: string;
  /** A description of the valid values, phrased to follow the word "expected". */
  readonly expected: string;
  /** The full error message, without the location. */
  readonly text: string;
}

function formatProblem(file: string, { line, column, text }: InputProblem): string {
  return `${file}:${String(line)}:${String(column)}: ${text}`;
}

/**
 * Thrown when an input file is invalid. The message has one line per problem. `line`, `column`,
 * `field` and `expected` describe the first problem.
 */
export class InputError extends Error {
  override readonly name = 'InputError';
  readonly code = 'input';
  readonly file: string;
  readonly line: number;
  readonly column: number;
  readonly field: string;
  readonly expected: string;
  /** The problems, in the order in which they occur in the file. */
  readonly problems: readonly InputProblem[];

  /** `omittedCount` is the number of additional problems that `problems` does not list, or Infinity if they were too many to count. */
  constructor(
    file: string,
    problems: readonly [InputProblem, ...InputProblem[]],
    omittedCount = 0,
  ) {
    const lines = problems.map((problem) => formatProblem(file, problem));
    const count = omittedCount === Infinity ? 'many' : String(omittedCount);
    if (omittedCount > 0) lines.push(`${file}: … and ${count} more`);
    super(lines.join('\n'));
    const [first] = problems;
    this.file = file;
    this.line = first.line;
    this.column = first.column;
    this.field = first.field;
    this.expected = first.expected;
    this.problems = problems;
  }
}
