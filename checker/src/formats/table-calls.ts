/** Reads the argument, the result and the outcome from the cells of a table's row. */

import { digitsOf, parseExactly } from '../text/json-token.ts';
import type { ParsedOperation } from './build.ts';
import type { PlainValue } from './edn.ts';
import { READ_OPERATIONS, TAKE_OPERATIONS } from './infer.ts';
import type { Outcome } from './outcome-option.ts';
import { CONDITIONAL_OPERATIONS } from './outcome-rule.ts';
import type { Response } from './outcome-rule.ts';
import { NO_RESULT } from './outcomes.ts';
import type { OutcomeReader } from './outcomes.ts';
import { isScalar } from './payload.ts';
import type { OperationPayload } from './payload.ts';
import { isFailure, meaningOf, NULL_WORD } from './spellings.ts';
import type { Meaning, Report } from './spellings.ts';
import type { Row } from './table-rows.ts';
import { WRITE_OPERATIONS } from './written-values.ts';

export const QUERIES = [...READ_OPERATIONS, ...TAKE_OPERATIONS, 'balance', 'drain'];

export const textOf = (cell: unknown): string =>
  digitsOf(cell) ?? (typeof cell === 'object' ? JSON.stringify(cell) : String(cell));
export const isNull = (cell: unknown): boolean =>
  typeof cell === 'string' ? cell === '' || NULL_WORD.test(cell) : (cell ?? null) === null;

/** Whether a cell holds what a program leaves in a field that it does not use. */
const isDefault = (cell: unknown): boolean =>
  !cell || isNull(cell) || (typeof cell === 'string' && /^(?:0|-|n\/a|false)$/i.test(cell));

/** Reads a CSV cell as JSON where possible. */
export function parseCell(cell: unknown): PlainValue {
  if (typeof cell !== 'string' || !/^(?:[-\d[{]|true$|false$)/i.test(cell))
    return cell as PlainValue;
  try {
    return parseExactly(/^[tf]/i.test(cell) ? cell.toLowerCase() : cell) as PlainValue;
  } catch {
    return cell;
  }
}

/** An operation whose cells are parsed, but not yet converted to the types of a model. */
export interface Call extends Omit<OperationPayload, 'hasResult'> {
  readonly outcome: ParsedOperation['outcome'];
  /** Whether a read reported that there is no value. */
  readonly isMissing: boolean;
  readonly at: number;
}

/** How all rows of one operation use the columns. */
interface Usage {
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
interface TableTraits {
  readonly isJson: boolean;
  readonly isKv: boolean;
  /** Whether reads return sums, which nothing wrote. */
  readonly computesResults: boolean;
  /** Whether there is a column for errors or statuses. */
  readonly hasOutcomes: boolean;
  readonly initial: PlainValue | undefined;
}

const isStatus = ([role, text]: Report): boolean =>
  (role === 'status' || role === 'flag' || role === 'swapped') && !isNull(text);

export class CallReader {
  readonly #outcomes: OutcomeReader;
  readonly #table: TableTraits;
  readonly #written = new Set<string>();
  /** The outputs of writes, other than numbers and their own arguments. */
  readonly #replies = new Set<string>();
  readonly #appendLengths = new Set<number>();
  readonly #usage = new Map<string, Usage>();
  readonly #meanings = new Map<string, Meaning | undefined>();
  /** Whether writes spell their outcomes in the output column. */
  readonly #hasOutcomeOutput: boolean;
  /** Whether the statuses are those of `Promise.allSettled`, where `rejected` is any error. */
  #hasPromiseStatus = false;
  #knowsNoError = false;
  readonly #forbidsNull: boolean;

  constructor(
    rows: readonly Row[],
    names: readonly string[],
    table: TableTraits,
    outcomes: OutcomeReader,
  ) {
    this.#outcomes = outcomes;
    this.#table = table;
    if (isScalar(table.initial)) this.#written.add(textOf(table.initial));
    for (const f of new Set(names))
      this.#usage.set(f, {
        input: false,
        value: false,
        output: false,
        hasFlag: false,
        hasFalseFlag: false,
      });
    this.#forbidsNull = table.isKv || ['enq', 'enqueue', 'push'].some((f) => this.#usage.has(f));
    rows.forEach((row, index) => this.#survey(row, names[index] ?? ''));
    this.#hasOutcomeOutput = [...this.#replies].some(
      (text) => !this.#isWritten(text) && (meaningOf(text) === 'ok' || isFailure(meaningOf(text))),
    );
    for (const [f, usage] of this.#usage) {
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
        (!this.#isWritten(output) || (isConstant && this.#replies.has(output))) &&
        this.#meaningOf(output) === 'ok',
    );
  }

  /** Whether the updates or the initial state may have produced a value. */
  #isWritten(text: string): boolean {
    return (
      this.#written.has(text) ||
      [...this.#appendLengths].some((length) => this.#written.has(text.slice(-length)))
    );
  }

  #survey({ input, value, output, to, reports = [] }: Row, f: string): void {
    const usage = this.#usage.get(f) as Usage;
    usage.input ||= !isDefault(input);
    usage.value ||= !isDefault(value);
    usage.output ||= !isDefault(output);
    for (const [role, text] of reports) {
      if (f === 'cas' && role !== 'remark' && (role !== 'reason' || !this.#table.hasOutcomes))
        usage.hasRefusal ||=
          (this.#outcomes.entryFor(f, text) ?? this.#meaningOf(text)) === 'refused';
      if (role === 'status') usage.hasTrueStatus ||= this.#meaningOf(text) === 'true';
      this.#hasPromiseStatus ||= role === 'status' && text === 'fulfilled';
      if (role !== 'flag' && role !== 'swapped') continue;
      usage.hasFlag ||= this.#meaningOf(text) === 'true';
      usage.hasFalseFlag ||= this.#meaningOf(text) === 'false';
    }
    if (QUERIES.includes(f) || f === 'delete') return;
    const cells = f === 'cas' ? [to, input, value] : [input, value];
    const written =
      cells.find((cell) => !isDefault(cell)) ?? cells.find((cell) => (cell ?? '') !== '');
    const pair = f === 'cas' && to === undefined ? parseCell(written) : null;
    const stored: unknown = Array.isArray(pair) ? pair[1] : written;
    if ((stored ?? null) !== null) this.#written.add(textOf(stored));
    if (
      WRITE_OPERATIONS.includes(f) &&
      typeof output === 'string' &&
      output !== written &&
      /\p{L}/u.test(output)
    )
      this.#replies.add(output);
    this.#knowsNoError ||= reports.every(
      (report) => report[0] !== 'error' || this.#statesSuccess(report),
    );
    if (f === 'append') this.#appendLengths.add(String(written).length);
  }

  #meaningOf(text: string): Meaning | undefined {
    if (!this.#meanings.has(text)) this.#meanings.set(text, meaningOf(text));
    return this.#meanings.get(text);
  }

  #statesSuccess([role, text]: Report, f = ''): boolean {
    if (role !== 'error' && role !== 'status' && role !== 'flag' && role !== 'found') return false;
    const meaning = this.#outcomes.entryFor(f, text) ?? this.#meaningOf(text);
    if (meaning === 'ok') return true;
    return role === 'error' ? meaning === 'none' || meaning === 'false' : meaning === 'true';
  }

  /** Keys and kv values stay text. A written word such as "none" is a value where null cannot be written. */
  #toValue(cell: unknown, isText = this.#table.isKv): PlainValue {
    if (this.#table.isJson || typeof cell !== 'string') return (cell ?? null) as PlainValue;
    if (cell === '' || (isNull(cell) && !(this.#forbidsNull && this.#written.has(cell))))
      return null;
    return isText ? cell : parseCell(cell);
  }

  /** Returns the cell of `column`, or else of the value column. It passes over an unused column. */
  #pick(row: Row, column: 'input' | 'output', usage: Usage, isText?: boolean): PlainValue {
    if (column === 'output' && usage.hasStatusOutput) return this.#toValue(row.value);
    if (usage[column] !== usage.value)
      return this.#toValue(usage.value ? row.value : row[column], isText);
    return this.#toValue(row[column], isText) ?? this.#toValue(row.value, isText);
  }

  #argumentOf(row: Row, f: string, usage: Usage): PlainValue {
    if (f === 'drain') return this.#pick(row, 'input', usage);
    if (QUERIES.includes(f)) return this.#toValue(row.input);
    if (f === 'cas' && !('from' in row || 'to' in row))
      return this.#pick(row, 'input', usage, false);
    const value = this.#pick(row, 'input', usage);
    if (f === 'cas') return [this.#toValue(row.from), this.#toValue(row.to) ?? value];
    return f === 'transfer' && isScalar(value)
      ? { from: this.#toValue(row.from), to: this.#toValue(row.to), amount: value }
      : value;
  }

  /** The result of an update is often a word for its outcome. Adds such a word to `reports`. */
  #resultOfUpdate(row: Row, f: string, argument: PlainValue, reports: Report[]): PlainValue {
    const result = this.#toValue(row.output);
    if (f === 'swap' || !isScalar(result) || result === argument) return result;
    const text = textOf(result);
    const isWrite = WRITE_OPERATIONS.includes(f);
    if (/^-?[\d.]+$/.test(text)) {
      // A number is a version or a count, unless it looks like an error code.
      if (
        (isWrite || f === 'delete') &&
        /^(?:-1|50[0234])$/.test(text) &&
        reports.every(([role]) => role === 'remark') &&
        !this.#written.has(text)
      )
        reports.push(['unclear', text]);
      return result;
    }
    // A write may return the previous or the new value.
    const isData =
      this.#isWritten(text) ||
      (!/^false$/i.test(text) && reports.some((report) => this.#statesSuccess(report, f)));
    if (isData && (isWrite || f === 'delete')) return result;
    const meaning = this.#meaningOf(text);
    if (meaning === 'none') return null;
    if (meaning === 'ok' || meaning === 'true') return true;
    if (meaning === 'false') {
      if (isWrite)
        reports.push(this.#usage.get(f)?.output ? ['status', 'fail'] : ['unclear', text]);
      return false;
    }
    if (meaning === 'fail') reports.push(['status', text]);
    else if (meaning !== undefined || !reports.some(isStatus)) reports.push(['error', text]);
    return result;
  }

  /**
   * Decides a read whose row does not state its success. Its result is data unless nothing wrote it
   * and it is a spelling as a whole.
   */
  #outcomeOfResult(response: Response, text: string): Outcome {
    const { f, key } = response;
    const { hasOutcomes, computesResults, isKv } = this.#table;
    if (this.#isWritten(text)) return 'ok';
    const doubt = (outcome: Outcome): Outcome =>
      this.#outcomes.readDoubtfulResult(response, text, outcome);
    // The zero value of a register or a key is a matter for the `initial` option.
    if (text === '') return TAKE_OPERATIONS.includes(f) ? doubt('missing') : 'ok';
    if (!Number.isNaN(Number(text))) {
      const sentinels = isKv || TAKE_OPERATIONS.includes(f) ? ['-1', '0', '404'] : ['-1'];
      return !computesResults && sentinels.includes(text) ? doubt('missing') : 'ok';
    }
    const meaning = meaningOf(text, key);
    const isAbsent = meaning === 'missing' || meaning === 'empty';
    if (meaning === 'none' || (isAbsent && hasOutcomes)) return doubt('missing');
    if (hasOutcomes || !(isFailure(meaning) || this.#replies.has(text))) return 'ok';
    const outcome = isAbsent ? 'missing' : 'unknown';
    const isCertain =
      isAbsent || (this.#hasOutcomeOutput && isFailure(meaning) && this.#usage.get(f)?.output);
    return isCertain && this.#outcomes.entryFor(f, text) === undefined ? outcome : doubt(outcome);
  }

  /** Returns the cells of a row that may report its outcome. */
  #reportsOf(row: Row, f: string, usage: Usage): Report[] {
    const { hasOutcomes } = this.#table;
    const isEmptyRead = QUERIES.includes(f) && isNull(row.value) && isNull(row.output);
    const reports: Report[] = [];
    for (const report of row.reports ?? []) {
      const [role, text] = report;
      // Where outcomes have a column, a remark matters only as the possible answer of a failed read.
      if (role === 'remark' && hasOutcomes && !(isEmptyRead && meaningOf(text) === 'missing'))
        continue;
      if (
        role === 'status' &&
        text === 'rejected' &&
        this.#hasPromiseStatus &&
        !this.#outcomes.entryFor(f, text)
      )
        reports.push([role, 'error']);
      // Such a cas has no other outcome that its reason could contradict.
      else if (
        role === 'reason' &&
        f === 'cas' &&
        !hasOutcomes &&
        !usage.hasFlag &&
        isNull(row.output)
      )
        reports.push(['error', text]);
      else reports.push(report);
    }
    if (row.op !== undefined && typeof row.type === 'string' && this.#meaningOf(row.type))
      reports.push(['status', row.type]);
    if (usage.hasStatusOutput && !isNull(row.output)) reports.push(['status', textOf(row.output)]);
    return reports;
  }

  read(row: Row, f: string): Call {
    const { at } = row;
    const usage = this.#usage.get(f) as Usage;
    const isQuery = QUERIES.includes(f);
    const key = this.#toValue(row.key, true);
    const argument = this.#argumentOf(row, f, usage) ?? (f === 'balance' ? key : null);
    const reports = this.#reportsOf(row, f, usage);
    // Go's `omitempty` leaves out a flag that is false.
    const lacksFlag = usage.hasFlag && !usage.hasFalseFlag && !reports.some(isStatus);
    if (lacksFlag) reports.push(['omitted', 'no flag']);
    const knowsNoError =
      this.#knowsNoError && reports.some(([role, text]) => role === 'error' && !isNull(text));
    let result = isQuery
      ? this.#pick(row, 'output', usage)
      : this.#resultOfUpdate(row, f, argument, reports);
    const hasValue = isQuery
      ? !isDefault(result) && textOf(result) !== '-1'
      : typeof result === 'boolean';
    const detail =
      hasValue && typeof result === 'string' && !this.#isWritten(result) ? result : undefined;
    const usesFlag = !lacksFlag && (usage.hasFlag || usage.hasTrueStatus === true);
    const response = {
      f,
      key: textOf(key ?? ''),
      reports,
      hasValue,
      usesFlag,
      knowsNoError,
      detail,
      at,
    };
    let outcome = reports.length === 0 ? 'ok' : this.#outcomes.read(response);
    const isObserved = outcome === 'ok' && (isQuery || f === 'swap') && !isNull(row.end);
    if (isObserved && isScalar(result) && !reports.some((report) => this.#statesSuccess(report, f)))
      outcome = this.#outcomeOfResult(response, textOf(result));
    if (f === 'cas' && outcome === 'ok' && result === null && !isNull(row.end)) {
      result = true;
      if (!usage.hasRefusal && !reports.some(isStatus))
        outcome = this.#outcomes.read({ ...response, reports: [['unclear', NO_RESULT]] });
    }
    if (outcome === 'missing') result = null;
    else if (outcome === 'refused') result = false;
    else if (
      CONDITIONAL_OPERATIONS.includes(f) &&
      typeof result === 'string' &&
      this.#outcomes.entryFor(f, result) === 'ok'
    )
      result = true;
    const isPending = outcome === 'unknown' || isNull(row.end);
    return {
      f,
      key,
      argument,
      result,
      outcome: outcome === 'fail' ? outcome : isPending ? 'pending' : 'ok',
      isMissing: outcome === 'missing',
      at,
    };
  }
}
