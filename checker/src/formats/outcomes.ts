/**
 * Decides the outcome of an operation from its status, error and flags, for every format.
 *
 * An ambiguous outcome has a weak reading, which constrains nothing, and a strong one, in which the
 * operation was answered. A violation in the weak reading, and a pass in the strong one, hold
 * whatever the text means. Readers return the weak one, and `reviewVerdict` checks the other.
 */

import type { PlainValue } from './edn.ts';
import { positionIn } from './format-error.ts';
import type { Source } from './format-error.ts';
import type { HistoryFile, ModelName, ReadOptions } from './history-file.ts';
import { READ_OPERATIONS, TAKE_OPERATIONS } from './infer.ts';
import { newOutcomeLookup } from './outcome-option.ts';
import type { Outcome, OutcomeLookup } from './outcome-option.ts';
import { PhraseError } from './payload.ts';
import { FAILURE_REMARK, meaningOf, NULL_WORD, troubleOf } from './spellings.ts';
import type { Meaning, Report, Role } from './spellings.ts';

export interface ReaderOptions extends ReadOptions {
  /** `strongest` also observes the failures that state a false precondition or an empty queue. */
  readonly reading?: 'strong' | 'strongest';
}

export interface Response {
  readonly f: string;
  readonly key: string;
  /** The type of a Jepsen event. */
  readonly type?: string;
  readonly reports: readonly Report[];
  /** Whether a read has a result other than a default value. */
  readonly hasValue: boolean;
  /** A text in place of a read's result. If the read failed, it is the reason. */
  readonly detail?: string | undefined;
  readonly at: number;
}

/** Operations whose result says whether their precondition held. */
export const CONDITIONAL_OPERATIONS =
  'cas acquire release lock unlock renew claim finish transfer contains remove'.split(' ');

/** Returns the result of a read that found no value. */
export function missingResult(model: ModelName, initial: PlainValue | undefined): '' | 0 | null {
  return model === 'counter' ? 0 : initial === '' ? '' : null;
}

/**
 * `unset` is a flag for a missing key. It counts only if nothing reports a failure, because it is
 * also the default of a field. `code` is a number, which yields to a known text.
 */
type Signal = Exclude<Meaning, 'true'> | 'unset' | 'unclear' | 'code' | 'remark';

/** The signals of true and false in each role. */
const BOOLEANS: Readonly<Record<Exclude<Role, 'remark'>, readonly [Signal, Signal]>> = {
  status: ['ok', 'false'],
  flag: ['ok', 'false'],
  error: ['error', 'none'],
  timeout: ['unknown', 'none'],
  found: ['none', 'unset'],
  missing: ['unset', 'none'],
};

const isQuery = (f: string): boolean => READ_OPERATIONS.includes(f) || TAKE_OPERATIONS.includes(f);

/** Returns the answer that an operation gives by failing, if it has one. */
function negativeAnswer(f: string): Outcome | undefined {
  if (isQuery(f)) return 'missing';
  return CONDITIONAL_OPERATIONS.includes(f) ? 'refused' : f === 'delete' ? 'ok' : undefined;
}

function signalOf([role, text]: Report, f: string, key: string): Signal {
  if (role === 'unclear') return role;
  const isNumber = /^-?\d+(?:\.\d+)?$/.test(text);
  const meaning = meaningOf(text, key);
  if (role === 'remark') return FAILURE_REMARK.test(text) && meaning !== 'none' ? role : 'none';
  const isPresence = role === 'found' || role === 'missing';
  if (meaning === 'none' || (isPresence && !isQuery(f))) return 'none';
  if (meaning === 'true' || meaning === 'false') {
    if (isNumber && (role === 'status' || (role === 'error' && meaning === 'true'))) return 'code';
    return BOOLEANS[role][meaning === 'true' ? 0 : 1];
  }
  // A number in such a column is the time limit of the call.
  if (role === 'timeout' && /^\d/.test(text)) return 'none';
  if (role === 'error' && meaning === 'ok') return 'none';
  if (role === 'error' && meaning === 'fail') return f === 'cas' ? 'unclear' : 'error';
  if (meaning === 'empty') return TAKE_OPERATIONS.includes(f) ? 'missing' : 'unclear';
  if (meaning === 'refused' && negativeAnswer(f) !== 'refused') return 'unknown';
  if (meaning !== undefined) return meaning;
  const trouble = troubleOf(text, key);
  if (trouble === 'unknown' || (trouble && negativeAnswer(f) === undefined)) return 'unknown';
  return isNumber ? 'code' : 'unclear';
}

/** An outcome, or its weak and strong readings and the signal that leaves them open. */
type Decision = Outcome | readonly [weak: Outcome, strong: Outcome, cause: Signal];

const CACHED_TEXTS_MAX = 10_000;
const QUOTED_MAX = 10;
const MEANINGS =
  'where MEANING is ok (no error), missing (no such key), refused (false precondition), fail (no effect) or unknown';

export const quote = (text: string): string =>
  JSON.stringify(text.length > 120 ? `${text.slice(0, 120)}…` : text);

/** Returns the flag that gives `text` a meaning, quoted for a shell. */
export const outcomesFlag = (text: string, meaning: string): string =>
  `--outcomes '${text.replace(/(?<=^.{60}).+|['\p{Cc}]|^--/gsu, '*')}=${meaning}'`;

/** Decides the outcomes of one history, and collects those that are ambiguous. */
export class OutcomeReader {
  readonly #options: ReaderOptions;
  readonly #lookup: OutcomeLookup;
  readonly #signals = new Map<string, Signal>();
  /** The operations for which a flag is ever true. For others, false may be an unused field. */
  readonly #flagged = new Set<string>();
  readonly #ambiguous = new Map<string, { f: string; text: string; at: number }>();
  #ignoresAnswers = false;

  constructor(options: ReaderOptions) {
    this.#options = options;
    this.#lookup = newOutcomeLookup(options.outcomes);
  }

  /** Call this for every response before the first call of `read`. */
  survey(f: string, reports: readonly Report[]): void {
    if (this.#flagged.has(f)) return;
    for (const [role, text] of reports)
      if ((role === 'flag' || role === 'status') && /^(?:t|true|y|yes|1)$/i.test(text))
        this.#flagged.add(f);
  }

  /** Whether the `outcomes` option says that `text` means success. */
  statesSuccess(f: string, text: string): boolean {
    return this.#lookup(f, text) === 'ok';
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

  /** Throws `PhraseError` if the response has no reading that is safe to check. */
  read(response: Response): Outcome {
    const { f, type, reports, detail, at } = response;
    const { outcomes, reading } = this.#options;
    const stated = (outcome: Outcome): Outcome =>
      outcome === 'missing' || outcome === 'refused' ? (negativeAnswer(f) ?? 'fail') : outcome;
    const found: Partial<Record<Signal, Report>> = {};
    let setting: Outcome | undefined;
    let unsetEntry: Outcome | undefined;
    for (const report of reports) {
      const signal = this.#signalOf(report, response);
      // An entry for `false` or `0` must not apply to a second column in which it means "no error".
      const isQuiet = signal === 'none' && (report[1] === '' || reports.length > 1);
      const entry = isQuiet ? undefined : this.#lookup(f, report[1]);
      if (entry === undefined || signal === 'unset') found[signal] ??= report;
      else if (entry === 'ok') continue;
      else if (signal === 'false') setting = entry;
      else return stated(entry);
      if (signal === 'unset') unsetEntry = entry;
      if (entry === undefined && type === undefined) this.#requireKnown(report, signal);
    }
    const hasFailed = (type ?? 'ok') !== 'ok' || found.fail || found.error || found.missing;
    if (detail && hasFailed)
      return this.read({
        ...response,
        reports: [...reports, ['error', detail]],
        hasValue: false,
        detail: undefined,
      });
    // An error explains a false flag better than an entry for all false flags does.
    if (setting !== undefined) {
      if (!(found.unknown ?? found.error ?? found.unclear ?? found.code)) return stated(setting);
      if (setting === 'fail') return setting;
    }
    const decision = this.#decide(response, found);
    if (typeof decision === 'string') return decision;
    const [weak, strong, cause] = decision;
    const fallback = (cause === 'unset' ? unsetEntry : undefined) ?? outcomes?.['*'];
    if (fallback !== undefined)
      return weak === 'fail' && fallback !== 'missing' && fallback !== 'refused'
        ? weak
        : stated(fallback);
    const text = found[cause]?.[1] ?? '';
    if (this.#ambiguous.size <= QUOTED_MAX && !this.#ambiguous.has(`${f}:${text}`))
      this.#ambiguous.set(`${f}:${text}`, { f, text, at });
    return reading === undefined ? weak : strong;
  }

  /** An unknown status may mean success or no effect, so that no one reading is the strongest. */
  #requireKnown([role, text]: Report, signal: Signal): void {
    if (signal !== 'unclear' && signal !== 'code') return;
    if (['error', 'remark', 'unclear'].includes(role) || this.#options.outcomes?.['*']) return;
    throw new PhraseError(
      `the ${role === 'status' ? role : 'flag'} ${quote(text)}`,
      `${role === 'status' ? 'ok, fail or unknown' : 'true or false'}. State what it means with ${outcomesFlag(text, 'MEANING')}, ${MEANINGS}.`,
    );
  }

  #decide({ f, type, hasValue }: Response, found: Partial<Record<Signal, Report>>): Decision {
    const negative = negativeAnswer(f);
    const answer = found.missing ? 'missing' : found.refused && 'refused';
    const hint = found.remark && !found.ok ? 'remark' : found.code && 'code';
    const unclear = found.unclear ? 'unclear' : answer ? undefined : hint;
    const hasFailed = type === 'fail' || found.fail !== undefined;
    const weak = hasFailed ? 'fail' : 'unknown';
    if (hasFailed) {
      if (type === 'ok' && !answer) return ['unknown', isQuery(f) ? 'missing' : 'fail', 'fail'];
      // Only Jepsen defines a failure as having had no effect. Other harnesses include timeouts.
      const doubt = found.unknown
        ? 'unknown'
        : (unclear ?? (answer ? undefined : found.error && 'error'));
      const isRead = READ_OPERATIONS.includes(f);
      if (type !== 'fail' && doubt && !isRead) return ['unknown', 'fail', doubt];
      const { failures, reading } = this.#options;
      if (failures === 'ignored' || !(isQuery(f) || f === 'cas')) return 'fail';
      if (!isRead && failures === undefined && (type === 'fail' || !answer)) {
        this.#ignoresAnswers ||= answer !== undefined;
        if (!answer || reading !== 'strongest') return 'fail';
      }
      if (f === 'cas' && !doubt) return 'refused';
    }
    if (answer) {
      if (negative === undefined) return weak;
      if (hasValue) return [weak, negative, answer];
      return unclear || found.unknown ? [weak, negative, unclear ?? answer] : negative;
    }
    const success = found.unset ? 'missing' : 'ok';
    if (found.unknown) return type === 'ok' ? [weak, success, 'unknown'] : weak;
    const isFalse = found.false && this.#flagged.has(f);
    if (hasFailed || type === 'info' || found.error || (isFalse && negative === undefined)) {
      if (type === 'ok') return [weak, success, found.error ? 'error' : 'false'];
      const doubt = unclear ?? (type === 'info' ? undefined : found.unset && 'unset');
      return doubt && negative ? [weak, negative, doubt] : weak;
    }
    if (found.false) return [weak, hasValue ? 'ok' : (negative ?? 'ok'), unclear ?? 'false'];
    if (found.unset && hasValue) return [weak, 'missing', 'unset'];
    return unclear ? [weak, isQuery(f) && !hasValue ? 'missing' : success, unclear] : success;
  }

  /** Adds what `reviewVerdict` needs to a history, and a warning for callers that do not use it. */
  annotate(source: Source, history: HistoryFile): HistoryFile {
    const result = this.#ignoresAnswers ? { ...history, failures: 'ignored' as const } : history;
    const entries = [...this.#ambiguous.values()];
    const [first] = entries;
    if (first === undefined) return result;
    const ambiguous = entries.map(({ f, text, at }, index) =>
      index < QUOTED_MAX
        ? `${quote(text)} (${f}, line ${positionIn(source, at).line})`
        : 'and others',
    );
    const name = /^(?:false|f|no|n|0|)$/i.test(first.text)
      ? `${first.f}:${first.text}`
      : first.text;
    const warning = `ambiguous outcomes were read as unknown: ${ambiguous.join(', ')}. State what each means, as in ${outcomesFlag(name, 'MEANING')}, ${MEANINGS}.`;
    return { ...result, ambiguous, warnings: [...(history.warnings ?? []), warning] };
  }
}
