/**
 * Parses and checks one history and returns a serializable report. This code runs in a worker
 * thread so that the main thread can respond to interrupts.
 */

import { checkFile, explainFile, readSources, reviewVerdict } from '../formats/index.ts';
import type { FileCheck, HistoryFile, ReadOptions, Source } from '../formats/index.ts';
import { toCheckable } from '../internal/formats.ts';
import type { InvariantCheck, Note } from '../internal/formats.ts';
import { headOf, positionIn } from '../formats/syntax/streamed-source.ts';
import { evidenceOfOperations, UNKNOWN } from '../index.ts';
import type { CheckOptions, CheckResult, Model, Operation } from '../index.ts';
import type { Evidence } from '../internal/index.ts';
import { isRaceFile } from '../internal/page.ts';
import type { Limits } from './arguments.ts';
import { checkEventualFile, readEventualSources } from './eventual.ts';
import { suggestEventual } from '../formats/verdict/hints.ts';
import { renderCheckReport } from './html.ts';
import { Refusal } from './errors.ts';

export interface CheckRequest {
  readonly name: string;
  readonly readOptions: ReadOptions;
  readonly limits: Limits;
  readonly shouldExplain: boolean;
  readonly isStrict?: boolean;
  readonly isEventual: boolean;
  readonly wantsPage: boolean;
}

/** An operation in the core, the minimal subset of the history that shows the violation. */
export interface CoreItem {
  readonly process: number;
  readonly operation: string;
  readonly input: unknown;
  /** The result, or null if the operation never returned. */
  readonly output: unknown;
  readonly call: number;
  /** The return timestamp, or null if the operation never returned. */
  readonly return: number | null;
  /** The line number of the invocation in the file, or null if unknown. */
  readonly line: number | null;
}

/** The JSON object that `check --json` prints for each history. */
export interface CheckOutput {
  readonly format: 'porcupine-ts/check@1';
  /** A pass with `--eventual` is `holds`. */
  readonly verdict: CheckResult['verdict'] | 'holds';
  /** Present with `--eventual`. */
  readonly guarantee?: 'eventual';
  readonly cause: string | null;
  readonly model: string;
  readonly operations: number;
  readonly partitions: number;
  /** Milliseconds spent on the check and the explanation, excluding parsing. */
  readonly ms: number;
  readonly anomaly: string | null;
  readonly explanation: string | null;
  /** The operations that `explanation` describes. */
  readonly conflict: readonly CoreItem[];
  readonly core: readonly CoreItem[];
  /**
   * Whether every operation in `core` was shown to be necessary for the violation. Null if there is
   * no core.
   */
  readonly minimal: boolean | null;
  /** A shorter, more readable alternative to `core`, or null if there is none. See `explain()`. */
  readonly closeUp: readonly CoreItem[] | null;
  readonly states: number;
  readonly file: string;
  /** Counts of the input that the parser skipped or treated specially. */
  readonly notes: readonly Note[];
  /**
   * Statistics on how strongly the history supports a pass. Null unless the history is
   * linearizable.
   */
  readonly evidence: Evidence | null;
  /** Warnings about options that had no effect. */
  readonly warnings: readonly string[];
  /** The invariants that were checked. Present if the search ended without a verdict. */
  readonly checks?: readonly InvariantCheck[];
}

export interface CheckReport {
  readonly output: CheckOutput;
  readonly sentences: readonly string[];
  readonly page: string | null;
}

/** The current phase of a check, for progress reporting. */
export type Phase =
  | { readonly kind: 'reading' }
  | { readonly kind: 'checking'; readonly operations: number }
  | { readonly kind: 'searching'; readonly states: number; readonly elapsedMs: number }
  | { readonly kind: 'explaining' };

interface CheckObserver extends Required<Pick<CheckOptions, 'signal'>> {
  readonly onPhase: (phase: Phase) => void;
  /**
   * Receives the verdict early when the explanation or the HTML report still has to be
   * computed.
   */
  readonly onVerdict: (report: CheckReport) => void;
}

/** The time limit for explaining a verdict. Most explanations take under 100 ms. */
const EXPLANATION_MS_MAX = 5_000;
/**
 * The default for `maxStalledMs`. The time per operation covers linear work that reports no
 * progress, such as a fast path.
 */
const STALLED_MS = 20_000;
const STALLED_MS_PER_OPERATION = 1;
const TIME_LIMIT_HINT =
  'hint: the search stopped advancing; to remove the default time limit, use --max-ms none';

/** Adds the default time limit, unless the user has limited the time or the states. */
export function searchLimits(limits: Limits, operations: number): CheckOptions {
  if (limits.maxMs !== undefined || limits.maxStates !== undefined) return limits;
  return { ...limits, maxStalledMs: STALLED_MS + STALLED_MS_PER_OPERATION * operations };
}

/**
 * Parses, checks and explains a history. Throws `FormatError`, `HistoryError`, `InitialValueError` or
 * `Refusal` for invalid input.
 */
export async function checkSources(
  request: CheckRequest,
  sources: readonly Source[],
  observer: CheckObserver,
): Promise<CheckReport> {
  observer.onPhase({ kind: 'reading' });
  rejectRaceFiles(sources);
  const history = (request.isEventual ? readEventualSources : readSources)(
    sources,
    request.readOptions,
  );
  const { model, operations } = toCheckable(history);
  observer.onPhase({ kind: 'checking', operations: operations.length });
  const startTime = performance.now();
  const msSoFar = (): number => Math.round((performance.now() - startTime) * 1000) / 1000;
  if (request.isEventual) return reportEventual(request, history, sources, msSoFar);
  const checked = checkFile(history, {
    limits: {
      ...searchLimits(request.limits, operations.length),
      signal: observer.signal,
      onProgress: ({ states, elapsedMs }) =>
        observer.onPhase({ kind: 'searching', states, elapsedMs }),
    },
  });
  const checkMs = msSoFar();
  const { evidence = null, warnings: gaps = [] } =
    checked.result.verdict === 'linearizable'
      ? evidenceOfOperations<unknown, unknown>(operations, history.failed)
      : {};
  const decision = request.isStrict && gaps.length > 0 ? withoutPass(checked, gaps) : checked;
  const { result } = decision;
  const context = { request, history, sources, evidence };
  const buildReport = (found: FileCheck, ms: number): CheckReport => ({
    output: buildOutput({ model, operations }, found, { ...context, ms }),
    sentences: found.sentences,
    page: null,
  });
  const verdict = buildReport(decision, checkMs);
  const { faults = [] } = history;
  const limits = { ...request.limits, signal: observer.signal };
  const withPage = async (report: CheckReport, diagnosis: FileCheck): Promise<CheckReport> => {
    const { result, conflict } = diagnosis;
    const content = { ...report, result, conflict, model, operations, faults, limits };
    return request.wantsPage ? { ...report, page: await renderCheckReport(content) } : report;
  };
  const shouldExplain = request.shouldExplain && 'partition' in result && decision.anomaly === null;
  if (!shouldExplain && !request.wantsPage) return verdict;
  observer.onVerdict(verdict);
  observer.onPhase({ kind: 'explaining' });
  const { maxMs = Infinity } = request.limits;
  const remainingLimits = (): CheckOptions => ({
    ...limits,
    maxMs: Math.min(EXPLANATION_MS_MAX, maxMs - msSoFar()),
  });
  const diagnosis = shouldExplain ? explainFile(history, decision, remainingLimits()) : decision;
  const ms = shouldExplain ? msSoFar() : checkMs;
  return withPage(buildReport(diagnosis, ms), diagnosis);
}

const withoutPass = (check: FileCheck, sentences: readonly string[]): FileCheck => ({
  ...check,
  result: { verdict: 'unknown', cause: 'inconclusive', states: check.result.states },
  sentences,
});

function reportEventual(
  request: CheckRequest,
  history: HistoryFile,
  sources: readonly Source[],
  msSoFar: () => number,
): CheckReport {
  const { note, ...checked } = checkEventualFile(history);
  const check = (other: HistoryFile): string => checkEventualFile(other).verdict;
  const open = reviewVerdict(history, checked.verdict, { check });
  const { verdict, cause, anomaly, core, sentences } = open
    ? {
        verdict: 'unknown' as const,
        cause: open.cause,
        anomaly: null,
        core: [],
        sentences: [open.explanation],
      }
    : checked;
  const found = {
    result: { verdict, cause, states: 0 },
    anomaly,
    sentences,
    conflict: core,
    core,
    minimal: null,
    closeUp: null,
    warnings: history.warnings ?? [],
    notes: [...history.notes, note],
  };
  const context = { request, history, sources, ms: msSoFar(), evidence: null };
  const output = buildOutput(toCheckable(history), found, context);
  return { output: { ...output, guarantee: 'eventual' }, sentences, page: null };
}

function rejectRaceFiles(sources: readonly Source[]): void {
  const race = sources.find((source) => isRaceFile(headOf(source)));
  if (race !== undefined) {
    const message = `${race.name} is a race failure file, not a history. To view it, run: porcupine-ts page ${race.name}`;
    throw new Refusal('file', message, race.name);
  }
}

interface OutputContext {
  readonly request: CheckRequest;
  readonly history: HistoryFile;
  readonly sources: readonly Source[];
  readonly ms: number;
  readonly evidence: Evidence | null;
}

/** The result of a check for linearizability or for eventual consistency. */
interface Decision extends Omit<FileCheck, 'result'> {
  readonly result: Pick<CheckOutput, 'verdict' | 'states'> & { readonly cause?: string | null };
}

function buildOutput(
  { model, operations }: CheckInput,
  {
    result,
    anomaly,
    sentences,
    conflict,
    core,
    minimal,
    closeUp,
    checks,
    notes,
    warnings,
  }: Decision,
  { request, history, sources, ms, evidence }: OutputContext,
): CheckOutput {
  const isDefaultTimeout =
    result.verdict === 'unknown' && result.cause === 'time' && request.limits.maxMs === undefined;
  const toItems = (ids: readonly number[]): CoreItem[] =>
    ids.map((id) => toCoreItem(model, operations, id, history, sources));
  return {
    format: 'porcupine-ts/check@1',
    verdict: result.verdict,
    cause: result.cause ?? null,
    model: history.model,
    operations: history.operations.length,
    partitions: countPartitions(model, operations),
    ms,
    anomaly,
    explanation: sentences.length === 0 ? null : sentences.join(' '),
    conflict: toItems(conflict),
    core: toItems(core),
    minimal,
    closeUp: closeUp === null ? null : toItems(closeUp),
    states: result.states,
    file: request.name,
    notes: [
      ...notes,
      ...(result.verdict === 'violation' && !request.isEventual ? suggestEventual(history) : []),
      ...(isDefaultTimeout ? [{ count: 1, text: TIME_LIMIT_HINT }] : []),
    ],
    evidence,
    warnings,
    ...(checks && { checks }),
  };
}

interface CheckInput {
  readonly model: Model<unknown, unknown, unknown>;
  readonly operations: readonly Operation<unknown, unknown>[];
}

function countPartitions(model: CheckInput['model'], operations: CheckInput['operations']): number {
  return new Set(operations.map(({ input }) => model.partition?.(input) ?? '')).size;
}

function toCoreItem(
  { describeOperation }: CheckInput['model'],
  operations: CheckInput['operations'],
  id: number,
  { places }: HistoryFile,
  [source]: readonly Source[],
): CoreItem {
  const operation = operations[id];
  if (operation === undefined)
    throw new RangeError(`operation ${id} does not exist in the history`);
  const { process, input, call } = operation;
  const output = operation.return === null ? UNKNOWN : operation.output;
  const offset = places[id];
  return {
    process,
    operation: describeOperation?.(input, output) ?? JSON.stringify(input),
    input,
    output: output === UNKNOWN ? null : output,
    call,
    return: operation.return,
    line: offset === undefined || source === undefined ? null : positionIn(source, offset).line,
  };
}
