/** Finds out from all rows of a table how it uses its columns, and which values it writes. */

import type { PlainValue } from '../syntax/edn.ts';
import { READ_OPERATIONS, TAKE_OPERATIONS } from '../jepsen/infer.ts';
import type { OutcomeReader } from '../outcomes/outcomes.ts';
import { isScalar } from '../operations/payload.ts';
import { isFailure, meaningOf } from '../outcomes/spellings.ts';
import type { Meaning, Report } from '../outcomes/spellings.ts';
import { isDefault, parseCell, textOf } from './cells.ts';
import type { Row } from './rows.ts';
import { WRITE_OPERATIONS } from '../operations/written-values.ts';

export const QUERIES = [...READ_OPERATIONS, ...TAKE_OPERATIONS, 'balance', 'drain'];

/** How all rows of one operation use the columns. */
export interface Usage {
  input: boolean;
  value: boolean;
  output: boolean;
  hasFlag: boolean;
  hasFalseFlag: boolean;
  hasTrueStatus?: boolean;
  /** Whether a cas reports a mismatch as an error, so that one without an error succeeded. */
  hasRefusal?: boolean;
  /** Whether the output of a read is a status, because its value has another column. */
  hasStatusOutput?: boolean;
}

/** The properties of a whole table that affect how its rows are read. */
export interface TableTraits {
  readonly isJson: boolean;
  readonly isKv: boolean;
  /** Whether reads return sums, which nothing wrote. */
  readonly computesResults: boolean;
  /** Whether there is a column for errors or statuses. */
  readonly hasOutcomes: boolean;
  readonly initial: PlainValue | undefined;
}

export class TableSurvey {
  readonly #outcomes: OutcomeReader;
  readonly #table: TableTraits;
  readonly written = new Set<string>();
  /** The outputs of writes, other than numbers and their own arguments. */
  readonly replies = new Set<string>();
  readonly #appendLengths = new Set<number>();
  readonly usage = new Map<string, Usage>();
  readonly #meanings = new Map<string, Meaning | undefined>();
  /** Whether writes spell their outcomes in the output column. */
  readonly hasOutcomeOutput: boolean;
  /** Whether the statuses are those of `Promise.allSettled`, where `rejected` is any error. */
  hasPromiseStatus = false;
  /** Whether an update shows how the table writes "no error". */
  knowsNoError = false;
  /** Whether the model cannot store null, so that a written word for it is a value. */
  readonly forbidsNull: boolean;

  constructor(
    rows: readonly Row[],
    names: readonly string[],
    table: TableTraits,
    outcomes: OutcomeReader,
  ) {
    this.#outcomes = outcomes;
    this.#table = table;
    if (isScalar(table.initial)) this.written.add(textOf(table.initial));
    for (const f of new Set(names))
      this.usage.set(f, {
        input: false,
        value: false,
        output: false,
        hasFlag: false,
        hasFalseFlag: false,
      });
    this.forbidsNull = table.isKv || ['enq', 'enqueue', 'push'].some((f) => this.usage.has(f));
    rows.forEach((row, index) => this.#survey(row, names[index] ?? ''));
    this.hasOutcomeOutput = [...this.replies].some(
      (text) => !this.isWritten(text) && (meaningOf(text) === 'ok' || isFailure(meaningOf(text))),
    );
    for (const [f, usage] of this.usage) {
      if (QUERIES.includes(f) && usage.value && usage.output)
        usage.hasStatusOutput = this.#hasStatusOutput(
          rows.filter((_, index) => names[index] === f),
        );
    }
  }

  #hasStatusOutput(reads: readonly Row[]): boolean {
    const answered = reads.filter(({ value }) => !isDefault(value));
    const isConstant = answered.every(({ output }) => output === answered[0]?.output);
    return answered.some(
      ({ output }) =>
        typeof output === 'string' &&
        /\D/.test(output) &&
        (!this.isWritten(output) || (isConstant && this.replies.has(output))) &&
        this.meaningOf(output) === 'ok',
    );
  }

  /** Whether the updates or the initial state may have produced a value. */
  isWritten(text: string): boolean {
    return (
      this.written.has(text) ||
      [...this.#appendLengths].some((length) => this.written.has(text.slice(-length)))
    );
  }

  #survey({ input, value, output, to, reports = [] }: Row, f: string): void {
    const usage = this.usage.get(f) as Usage;
    usage.input ||= !isDefault(input);
    usage.value ||= !isDefault(value);
    usage.output ||= !isDefault(output);
    for (const [role, text] of reports) {
      if (f === 'cas' && role !== 'remark' && (role !== 'reason' || !this.#table.hasOutcomes))
        usage.hasRefusal ||=
          (this.#outcomes.entryFor(f, text) ?? this.meaningOf(text)) === 'refused';
      if (role === 'status') usage.hasTrueStatus ||= this.meaningOf(text) === 'true';
      this.hasPromiseStatus ||= role === 'status' && /^fulfilled$/i.test(text);
      if (role !== 'flag' && role !== 'swapped') continue;
      usage.hasFlag ||= this.meaningOf(text) === 'true';
      usage.hasFalseFlag ||= this.meaningOf(text) === 'false';
    }
    if (QUERIES.includes(f) || f === 'delete') return;
    const cells = f === 'cas' ? [to, input, value] : [input, value];
    const written =
      cells.find((cell) => !isDefault(cell)) ?? cells.find((cell) => (cell ?? '') !== '');
    const pair = f === 'cas' && to === undefined ? parseCell(written) : null;
    const stored: unknown = Array.isArray(pair) ? pair[1] : written;
    if ((stored ?? null) !== null) this.written.add(textOf(stored));
    if (
      WRITE_OPERATIONS.includes(f) &&
      typeof output === 'string' &&
      output !== written &&
      /\p{L}/u.test(output)
    )
      this.replies.add(output);
    this.knowsNoError ||= reports.every(
      (report) => report[0] !== 'error' || this.statesSuccess(report),
    );
    if (f === 'append') this.#appendLengths.add(String(written).length);
  }

  meaningOf(text: string): Meaning | undefined {
    if (!this.#meanings.has(text)) this.#meanings.set(text, meaningOf(text));
    return this.#meanings.get(text);
  }

  statesSuccess([role, text]: Report, f = ''): boolean {
    if (role !== 'error' && role !== 'status' && role !== 'flag' && role !== 'found') return false;
    const meaning = this.#outcomes.entryFor(f, text) ?? this.meaningOf(text);
    if (meaning === 'ok') return true;
    return role === 'error' ? meaning === 'none' || meaning === 'false' : meaning === 'true';
  }
}
