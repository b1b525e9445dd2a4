/** Reads the argument, the result and the outcome from the cells of a table's row. */

import type { ParsedOperation } from '../operations/build.ts';
import type { PlainValue } from '../syntax/edn.ts';
import { TAKE_OPERATIONS } from '../jepsen/infer.ts';
import type { Outcome } from '../outcomes/option.ts';
import { CONDITIONAL_OPERATIONS } from '../outcomes/rule.ts';
import type { Response } from '../outcomes/rule.ts';
import { NO_RESULT } from '../outcomes/outcomes.ts';
import type { OutcomeReader } from '../outcomes/outcomes.ts';
import { isScalar } from '../operations/payload.ts';
import type { OperationPayload } from '../operations/payload.ts';
import { isFailure, meaningOf } from '../outcomes/spellings.ts';
import type { Report } from '../outcomes/spellings.ts';
import { isDefault, isNull, parseCell, textOf } from './cells.ts';
import type { Row } from './rows.ts';
import { QUERIES, TableSurvey } from './survey.ts';
import type { TableTraits, Usage } from './survey.ts';
import { WRITE_OPERATIONS } from '../operations/written-values.ts';

/** An operation whose cells are parsed, but not yet converted to the types of a model. */
export interface Call extends Omit<OperationPayload, 'hasResult'> {
  readonly outcome: ParsedOperation['outcome'];
  /** Whether a read reported that there is no value. */
  readonly isMissing: boolean;
  readonly at: number;
}

const isStatus = ([role, text]: Report): boolean =>
  (role === 'status' || role === 'flag' || role === 'swapped') && !isNull(text);

/** Returns whether a delete found its key, if one of its cells says so. */
function wasFound(reports: readonly Report[]): boolean | undefined {
  for (const [role, text] of reports) {
    const meaning = meaningOf(text);
    if (meaning === 'missing' && role !== 'remark') return false;
    if (role === 'found' && (meaning === 'true' || meaning === 'false')) return meaning === 'true';
  }
  return undefined;
}

export class CallReader {
  readonly #outcomes: OutcomeReader;
  readonly #table: TableTraits;
  readonly #survey: TableSurvey;

  constructor(
    rows: readonly Row[],
    names: readonly string[],
    table: TableTraits,
    outcomes: OutcomeReader,
  ) {
    this.#outcomes = outcomes;
    this.#table = table;
    this.#survey = new TableSurvey(rows, names, table, outcomes);
  }

  /** Keys and kv values stay text. */
  #toValue(cell: unknown, isText = this.#table.isKv): PlainValue {
    if (this.#table.isJson || typeof cell !== 'string') return (cell ?? null) as PlainValue;
    if (
      cell === '' ||
      (isNull(cell) && !(this.#survey.forbidsNull && this.#survey.written.has(cell)))
    )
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
        !this.#survey.written.has(text)
      )
        reports.push(['unclear', text]);
      return result;
    }
    // A write may return the previous or the new value.
    const isData =
      this.#survey.isWritten(text) ||
      (!/^false$/i.test(text) && reports.some((report) => this.#survey.statesSuccess(report, f)));
    if (isData && (isWrite || f === 'delete')) return result;
    const meaning = this.#survey.meaningOf(text);
    if (meaning === 'none') return null;
    if (meaning === 'ok' || meaning === 'true') return true;
    if (meaning === 'false') {
      if (isWrite)
        reports.push(this.#survey.usage.get(f)?.output ? ['status', 'fail'] : ['unclear', text]);
      return false;
    }
    reports.push([meaning === 'fail' ? 'status' : 'error', text]);
    return result;
  }

  /**
   * Decides a read whose row does not state its success. Its result is data unless nothing wrote it
   * and it is a spelling as a whole.
   */
  #outcomeOfResult(response: Response, text: string): Outcome {
    const { f, key } = response;
    const { hasOutcomes, computesResults, isKv } = this.#table;
    if (this.#survey.isWritten(text)) return 'ok';
    const ambiguous = (outcome: Outcome): Outcome =>
      this.#outcomes.readAmbiguousResult(response, text, outcome);
    // The zero value of a register or a key is a matter for the `initial` option.
    if (text === '') return TAKE_OPERATIONS.includes(f) ? ambiguous('missing') : 'ok';
    if (!Number.isNaN(Number(text))) {
      const sentinels = isKv || TAKE_OPERATIONS.includes(f) ? ['-1', '0', '404'] : ['-1'];
      return !computesResults && sentinels.includes(text) ? ambiguous('missing') : 'ok';
    }
    const meaning = meaningOf(text, key);
    const isAbsent = meaning === 'missing' || meaning === 'empty';
    if (meaning === 'none' || (isAbsent && hasOutcomes)) return ambiguous('missing');
    if (hasOutcomes || !(isFailure(meaning) || this.#survey.replies.has(text))) return 'ok';
    const outcome = isAbsent ? 'missing' : 'unknown';
    const isCertain =
      isAbsent ||
      (this.#survey.hasOutcomeOutput && isFailure(meaning) && this.#survey.usage.get(f)?.output);
    return isCertain && this.#outcomes.entryFor(f, text) === undefined
      ? outcome
      : ambiguous(outcome);
  }

  /** Adapts a report to the other columns of the table. Returns undefined if it does not count. */
  #adapt(report: Report, row: Row, f: string, usage: Usage): Report | undefined {
    const [role, text] = report;
    const { hasOutcomes } = this.#table;
    if (role === 'remark' && hasOutcomes) {
      // Such a remark matters only as the possible answer of a failed read.
      const isEmptyRead = QUERIES.includes(f) && isNull(row.value) && isNull(row.output);
      return isEmptyRead && meaningOf(text) === 'missing' ? report : undefined;
    }
    if (role === 'status' && /^rejected$/i.test(text) && this.#survey.hasPromiseStatus)
      return this.#outcomes.entryFor(f, text) ? report : [role, 'error'];
    if (role !== 'reason' || f !== 'cas' || !isNull(row.output) || usage.hasFlag) return report;
    // Only its reason can show that a cas without a result or a flag did not match.
    if (!hasOutcomes) return ['error', text];
    const isSuccess = row.reports?.some((other) => this.#survey.statesSuccess(other, f));
    return isSuccess && meaningOf(text) === 'refused' ? ['unclear', text] : report;
  }

  /** Returns the cells of a row that may report its outcome. */
  #reportsOf(row: Row, f: string, usage: Usage): Report[] {
    const reports = (row.reports ?? [])
      .map((report) => this.#adapt(report, row, f, usage))
      .filter((report) => report !== undefined);
    if (row.op !== undefined && typeof row.type === 'string' && this.#survey.meaningOf(row.type))
      reports.push(['status', row.type]);
    if (usage.hasStatusOutput && !isNull(row.output)) reports.push(['status', textOf(row.output)]);
    return reports;
  }

  read(row: Row, f: string): Call {
    const { at } = row;
    const usage = this.#survey.usage.get(f) as Usage;
    const isQuery = QUERIES.includes(f);
    const key = this.#toValue(row.key, true);
    const argument = this.#argumentOf(row, f, usage) ?? (f === 'balance' ? key : null);
    const reports = this.#reportsOf(row, f, usage);
    // Go's `omitempty` leaves out a flag that is false.
    const lacksFlag = usage.hasFlag && !usage.hasFalseFlag && !reports.some(isStatus);
    if (lacksFlag) reports.push(['omitted', 'no flag']);
    const knowsNoError =
      this.#survey.knowsNoError &&
      reports.some(([role, text]) => role === 'error' && !isNull(text));
    let result = isQuery
      ? this.#pick(row, 'output', usage)
      : this.#resultOfUpdate(row, f, argument, reports);
    const hasValue = isQuery
      ? !isDefault(result) && textOf(result) !== '-1'
      : typeof result === 'boolean';
    const detail =
      hasValue && typeof result === 'string' && !this.#survey.isWritten(result)
        ? result
        : undefined;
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
    if (
      isObserved &&
      isScalar(result) &&
      !reports.some((report) => this.#survey.statesSuccess(report, f))
    )
      outcome = this.#outcomeOfResult(response, textOf(result));
    if (f === 'cas' && outcome === 'ok' && result === null && !isNull(row.end)) {
      result = true;
      if (!usage.hasRefusal && !reports.some(isStatus))
        outcome = this.#outcomes.read({ ...response, reports: [['unclear', NO_RESULT]] });
    }
    if (f === 'delete') result = wasFound(reports) ?? result;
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
