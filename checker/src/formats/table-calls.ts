/** Reads the argument, the result and the outcome from the cells of a table's row. */

import { digitsOf, parseExactly } from '../text/json-token.ts';
import type { ParsedOperation } from './build.ts';
import type { PlainValue } from './edn.ts';
import { READ_OPERATIONS, TAKE_OPERATIONS } from './infer.ts';
import { CONDITIONAL_OPERATIONS } from './outcome-rule.ts';
import { NO_RESULT } from './outcomes.ts';
import type { OutcomeReader } from './outcomes.ts';
import { isScalar } from './payload.ts';
import type { OperationPayload } from './payload.ts';
import { meaningOf, NULL_WORD, troubleOf } from './spellings.ts';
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
}

const isStatus = ([role, text]: Report): boolean =>
  (role === 'status' || role === 'flag' || role === 'swapped') && !isNull(text);

export class CallReader {
  readonly #outcomes: OutcomeReader;
  readonly #isJson: boolean;
  readonly #isKv: boolean;
  readonly #written = new Set<unknown>();
  readonly #appendLengths = new Set<number>();
  readonly #usage = new Map<string, Usage>();
  readonly #meanings = new Map<string, Meaning | undefined>();

  constructor(
    rows: readonly Row[],
    names: readonly string[],
    isJson: boolean,
    isKv: boolean,
    outcomes: OutcomeReader,
  ) {
    this.#outcomes = outcomes;
    this.#isJson = isJson;
    this.#isKv = isKv;
    for (const f of new Set(names))
      this.#usage.set(f, {
        input: false,
        value: false,
        output: false,
        hasFlag: false,
        hasFalseFlag: false,
      });
    rows.forEach((row, index) => this.#survey(row, names[index] ?? ''));
  }

  #survey({ input, value, output, to, reports = [] }: Row, f: string): void {
    const usage = this.#usage.get(f) as Usage;
    usage.input ||= !isDefault(input);
    usage.value ||= !isDefault(value);
    usage.output ||= !isDefault(output);
    for (const [role, text] of reports) {
      if (f === 'cas')
        usage.hasRefusal ||=
          (this.#outcomes.entryFor(f, text) ?? this.#meaningOf(text)) === 'refused';
      if (role === 'status') usage.hasTrueStatus ||= this.#meaningOf(text) === 'true';
      if (role !== 'flag' && role !== 'swapped') continue;
      usage.hasFlag ||= this.#meaningOf(text) === 'true';
      usage.hasFalseFlag ||= this.#meaningOf(text) === 'false';
    }
    if (QUERIES.includes(f) || f === 'delete') return;
    const cells = f === 'cas' ? [to, input, value] : [input, value];
    const written =
      cells.find((cell) => !isDefault(cell)) ?? cells.find((cell) => (cell ?? '') !== '');
    this.#written.add(written);
    if (f === 'append') this.#appendLengths.add(String(written).length);
  }

  #meaningOf(text: string): Meaning | undefined {
    if (!this.#meanings.has(text)) this.#meanings.set(text, meaningOf(text));
    return this.#meanings.get(text);
  }

  /** Keys and kv values stay text. In a kv history that writes a word such as "none", it is a value. */
  #toValue(cell: unknown, isText = this.#isKv): PlainValue {
    if (this.#isJson || typeof cell !== 'string') return (cell ?? null) as PlainValue;
    if (cell === '' || (isNull(cell) && !(this.#isKv && this.#written.has(cell)))) return null;
    return isText ? cell : parseCell(cell);
  }

  /** Returns the cell of `column`, or else of the value column. It passes over an unused column. */
  #pick(row: Row, column: 'input' | 'output', usage: Usage, isText?: boolean): PlainValue {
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
        reports.length === 0 &&
        !this.#written.has(row.output)
      )
        reports.push(['unclear', text]);
      return result;
    }
    // A write may return the previous or the new value.
    const isData =
      this.#written.has(row.output) ||
      [...this.#appendLengths].some((length) => this.#written.has(text.slice(-length)));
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
    else if (meaning !== undefined || troubleOf(text) || !reports.some(isStatus))
      reports.push(['error', text]);
    return result;
  }

  read(row: Row, f: string): Call {
    const { at } = row;
    const usage = this.#usage.get(f) as Usage;
    const isQuery = QUERIES.includes(f);
    const key = this.#toValue(row.key, true);
    const argument = this.#argumentOf(row, f, usage) ?? (f === 'balance' ? key : null);
    const reports = [...(row.reports ?? [])];
    if (row.op !== undefined && typeof row.type === 'string')
      reports.push([this.#meaningOf(row.type) ? 'status' : 'remark', row.type]);
    // Go's `omitempty` leaves out a flag that is false.
    const lacksFlag = usage.hasFlag && !usage.hasFalseFlag && !reports.some(isStatus);
    if (lacksFlag) reports.push(['omitted', 'no flag']);
    let result = isQuery
      ? this.#pick(row, 'output', usage)
      : this.#resultOfUpdate(row, f, argument, reports);
    // A column named `result` may hold the status of a read whose value has its own column.
    if (
      isQuery &&
      usage.value &&
      typeof result === 'string' &&
      result === row.output &&
      !this.#written.has(result) &&
      /\D/.test(result) &&
      this.#meaningOf(result) === 'ok'
    )
      result = this.#toValue(row.value);
    const hasValue = isQuery
      ? !isDefault(result) && textOf(result) !== '-1'
      : typeof result === 'boolean';
    const isUnwritten = hasValue && reports.length > 0 && !this.#written.has(result);
    const detail = isUnwritten && typeof result === 'string' ? result : undefined;
    const usesFlag = !lacksFlag && (usage.hasFlag || usage.hasTrueStatus === true);
    const response = { f, key: textOf(key ?? ''), reports, hasValue, usesFlag, detail, at };
    let outcome = reports.length === 0 ? 'ok' : this.#outcomes.read(response);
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
