/**
 * Reads the outcomes of a history in any format. Readers return the weak reading of an ambiguous
 * outcome, and `reviewVerdict` checks the strong one.
 */

import type { PlainValue } from '../syntax/edn.ts';
import { positionIn } from '../format-error.ts';
import type { Source } from '../format-error.ts';
import type { ModelName, Reading, Tally } from '../history-file.ts';
import { READ_OPERATIONS } from '../jepsen/infer.ts';
import { newOutcomeLookup } from './option.ts';
import type { Outcome, OutcomeLookup } from './option.ts';
import { ambiguity, decide, hasStatus, negativeAnswer, signalOf, statesSuccess } from './rule.ts';
import type { Ambiguity, Decision, Response, Signal, Signals } from './rule.ts';
import { NULL_WORD } from './spellings.ts';
import type { IgnoredByInput } from '../operations/keys.ts';
import type { Report } from './spellings.ts';

export interface ReaderOptions extends Reading {
  /** Receives the ignored fields of each operation. */
  readonly ignoredByInput?: IgnoredByInput;
}

/** Returns the result of a read that found no value. */
export function missingResult(model: ModelName, initial: PlainValue | undefined): '' | 0 | null {
  return model === 'counter' ? 0 : initial === '' ? '' : null;
}

/** Thrown for a strong reading of a history that has none. */
export class NoStrongReading extends Error {}

/** Adapts an entry of the `outcomes` option to what the operation can answer. */
const applyEntry = (f: string, entry: Outcome): Outcome =>
  entry === 'missing' || entry === 'refused' ? (negativeAnswer(f) ?? 'fail') : entry;

/** The entries that match a response, by the signal that each one replaces. */
type Entries = Partial<Record<Signal, Outcome>>;

/** Returns what the entries decide. None overrides a timeout in another part of the response. */
function statedDecision(
  response: Response,
  entries: Entries,
  found: Signals,
): Decision | undefined {
  const { f } = response;
  const { false: flag, unknown: timeout, ...others } = entries;
  if (timeout) return applyEntry(f, timeout);
  const stated = Object.values(others);
  if (stated.includes('unknown')) return 'unknown';
  const outcome = stated[0] && applyEntry(f, stated[0]);
  if (outcome)
    return found.unknown && !hasStatus(response, 'info') ? ambiguity('unknown', outcome) : outcome;
  // An error explains a false flag better than an entry for all false flags does.
  const error =
    found.unknown ?? found.error ?? found.unclear ?? found.code ?? found.missing ?? found.refused;
  return flag && !error && !found.remark ? applyEntry(f, flag) : undefined;
}

/** Reads the reason of a failure, and the text in place of its result, as errors. */
function withReasons(response: Response): Response {
  const { reports, detail } = response;
  const errors = reports.map(([role, text]): Report => [
    role === 'reason' ? 'error' : role === 'result' ? 'remark' : role,
    text,
  ]);
  return detail
    ? { ...response, reports: [...errors, ['error', detail]], hasValue: false }
    : { ...response, reports: errors };
}

/** The text that stands for a cas with neither a result nor an error. */
export const NO_RESULT = 'no result';

const CACHED_TEXTS_MAX = 10_000;
const QUOTED_MAX = 10;
const MEANINGS =
  'where MEANING is ok (no error), missing (no such key), refused (false precondition), fail (no effect) or unknown (possibly a timeout)';

const quote = (text: string): string =>
  JSON.stringify(text.length > 120 ? `${text.slice(0, 120)}…` : text);

/** Returns the flag that gives `text` a meaning, quoted for a shell. */
export const outcomesFlag = (text: string, meaning: string): string =>
  `--outcomes '${text.replace(/(?<=^.{500}).+|['\p{Cc}]|^--/gsu, '*')}=${meaning}'`;

/** Decides the outcomes of one history, and collects those that are ambiguous. */
export class OutcomeReader {
  readonly #options: ReaderOptions;
  readonly #lookup: OutcomeLookup;
  readonly #signals = new Map<string, Signal>();
  readonly #ambiguous = new Map<string, { f: string; text: string; at: number }>();
  #ignoredFailure: { f: string; at: number } | undefined;

  constructor(options: ReaderOptions) {
    this.#options = options;
    this.#lookup = newOutcomeLookup(options.outcomes);
  }

  /** Returns the meaning that the `outcomes` option gives to `text`. */
  entryFor(f: string, text: string): Outcome | undefined {
    return this.#lookup(f, text);
  }

  #signalOf(report: Report, { f, key }: Response): Signal {
    const [role, text] = report;
    if (role !== 'unclear' && (text === '' || NULL_WORD.test(text))) return 'none';
    if (role === 'status' && text === 'ok') return text;
    const id = `${role} ${f} ${text.includes(key) ? key : ''}\n${text}`;
    let signal = this.#signals.get(id);
    if (signal !== undefined) return signal;
    signal = signalOf(report, f, text.includes(key) ? key : '');
    if (this.#signals.size < CACHED_TEXTS_MAX) this.#signals.set(id, signal);
    return signal;
  }

  read(response: Response): Outcome {
    const { found, entries } = this.#classify(response);
    if (statesSuccess(response, found) && !found.false) {
      const { remark: _, ...others } = entries;
      return this.#decide(response, found, others);
    }
    const hasFailed =
      response.type === undefined
        ? (found.fail ?? found.error ?? found.missing ?? found.false ?? entries.false)
        : response.type !== 'ok';
    if (!hasFailed) return this.#decide(response, found, entries);
    const explained = withReasons(found.ok ? { ...response, detail: undefined } : response);
    const classified = this.#classify(explained);
    return this.#decide(explained, classified.found, classified.entries);
  }

  /** Chooses a reading of a result that is either data or a spelling of `outcome`. */
  readAmbiguousResult(response: Response, text: string, outcome: Outcome): Outcome {
    const entry = this.#lookup(response.f, text);
    if (entry !== undefined) return entry === 'ok' || entry === 'missing' ? entry : 'unknown';
    return this.#settle(response, { remark: ['remark', text] }, ambiguity('remark', 'ok', outcome));
  }

  #decide(response: Response, found: Signals, entries: Entries): Outcome {
    const { f } = response;
    const stated = statedDecision(response, entries, found);
    const decision = stated ?? decide(response, found, this.#options);
    if (typeof decision !== 'string') return this.#settle(response, found, decision);
    const isIgnorable = !stated && response.isJepsen && !READ_OPERATIONS.includes(f);
    return isIgnorable && decision !== 'fail' && this.#ignores(response) ? 'fail' : decision;
  }

  /** Separates the reports that have an entry in the `outcomes` option from the others. */
  #classify(response: Response): { found: Signals; entries: Entries } {
    const { f, reports } = response;
    const found: Signals = {};
    const entries: Entries = {};
    for (const report of reports) {
      const signal = this.#signalOf(report, response);
      // An entry for `false` or `0` must not apply to a second column in which it means "no error".
      const isQuiet = signal === 'none' && (report[1] === '' || reports.length > 1);
      const entry = isQuiet || signal === 'unset' ? undefined : this.#lookup(f, report[1]);
      if (entry === undefined) found[signal] ??= report;
      else if (entry === 'ok' && report[0] === 'status') found.ok ??= report;
      else if (entry !== 'ok' && entries[signal] !== 'unknown') entries[signal] = entry;
    }
    return { found, entries };
  }

  /** Applies Jepsen's default to a failure that may be an answer, and records that it did. */
  #ignores({ type, f, at }: Response): boolean {
    const { failures, hasStrongFailures } = this.#options;
    if (type !== 'fail' || failures !== undefined || hasStrongFailures) return false;
    this.#ignoredFailure ??= { f, at };
    return true;
  }

  /** Quotes all unknown parts of an error, because its name alone may be common to many causes. */
  #textOf(response: Response, found: Signals, cause: Signal): string {
    if (cause !== 'unclear' && cause !== 'code') return found[cause]?.[1] ?? '';
    return response.reports
      .filter((report) => ['unclear', 'code'].includes(this.#signalOf(report, response)))
      .map(([, text]) => text)
      .join(' ');
  }

  /** Chooses a reading of an ambiguous outcome. */
  #settle(response: Response, found: Signals, { cause, weak, strong }: Ambiguity): Outcome {
    const { f, isJepsen, at } = response;
    const { outcomes, hasStrongOutcomes, hasStrongFailures } = this.#options;
    const text = this.#textOf(response, found, cause);
    const fallback = outcomes?.['*'];
    const entry =
      this.#lookup(f, text) ??
      (text === NO_RESULT && fallback !== 'unknown' ? undefined : fallback);
    if (entry === 'unknown' || (entry === 'ok' && weak === 'fail')) return weak;
    if (entry !== undefined && !found.unknown) return applyEntry(f, entry);
    const mayBeMissingKey =
      READ_OPERATIONS.includes(f) && (!isJepsen || found.missing || found.unset);
    if (!mayBeMissingKey && this.#ignores(response)) return 'fail';
    if (this.#ambiguous.size <= QUOTED_MAX && !this.#ambiguous.has(`${f}:${text}`))
      this.#ambiguous.set(`${f}:${text}`, { f, text, at });
    const isIgnorable = !mayBeMissingKey && response.type === 'fail';
    if (!hasStrongOutcomes && !(hasStrongFailures && isIgnorable)) return weak;
    if (strong === undefined) throw new NoStrongReading();
    return strong;
  }

  /** Asks about the outcomes that got their weak reading. */
  ask(source: Source, tally: Tally): void {
    const place = ({ f, at }: { f: string; at: number }): string =>
      `${f}, line ${positionIn(source, at).line}`;
    if (this.#ignoredFailure)
      tally.ask({
        subject: `whether the error of a failed operation is an answer (first: ${place(this.#ignoredFailure)})`,
        remedy: 'Use --failures observed to check such answers, or --failures ignored.',
        affects: 'pass',
        reading: { hasStrongFailures: true },
      });
    const entries = [...this.#ambiguous.values()];
    const [first] = entries;
    if (first === undefined) return;
    const texts = entries.map((entry, index) =>
      index < QUOTED_MAX ? `${quote(entry.text)} (${place(entry)})` : 'and others',
    );
    const name = /^(?:false|f|no|n|0|no flag)$/i.test(first.text)
      ? `${first.f}:${first.text}`
      : first.text;
    tally.ask({
      subject: `the meaning of ${texts.join(', ')}`,
      remedy:
        first.text === NO_RESULT
          ? `Record whether each cas succeeded in a column named result. If a mismatch always causes an error, use ${outcomesFlag(NO_RESULT, 'ok')}.`
          : `State what each means, as in ${outcomesFlag(name, 'MEANING')}, ${MEANINGS}. A text may contain the wildcard *.`,
      affects: 'pass',
      reading: { hasStrongOutcomes: true },
    });
  }
}
