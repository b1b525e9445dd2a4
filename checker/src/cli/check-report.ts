/**
 * Parses and checks one history and returns a serializable report. This code runs in a worker
 * thread so that the main thread can respond to interrupts.
 */

import { checkFile, explainFile, readSources, reviewVerdict } from '../formats/index.ts';
import type { FileCheck, HistoryFile, ReadOptions, Source } from '../formats/index.ts';
import { toCheckable } from '../internal/formats.ts';
import { headOf, positionIn } from '../formats/syntax/streamed-source.ts';
import { evidenceOfOperations, UNKNOWN } from '../index.ts';
import type { CheckOptions, Model, Operation } from '../index.ts';
import type { Evidence } from '../internal/index.ts';
import { isRaceFile } from '../internal/page.ts';
import type { Limits } from './arguments.ts';
import type { CheckOutput, CoreItem } from './check-output.ts';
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
  /** Whether the page hides secrets, as all output of linlab does. */
  readonly masksSecrets?: boolean;
  readonly wantsEvents?: boolean;
}

export interface CheckReport {
  readonly output: CheckOutput;
  readonly sentences: readonly string[];
  readonly page: string | null;
  /** With `wantsEvents`, the position of each conflicting call among all calls and returns. */
  readonly conflictEvents?: readonly number[];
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
    ...eventsOf(request, history, found.conflict),
    page: null,
  });
  const verdict = buildReport(decision, checkMs);
  const { faults = [] } = history;
  const limits = { ...request.limits, signal: observer.signal };
  const withPage = async (report: CheckReport, diagnosis: FileCheck): Promise<CheckReport> => {
    const { result, conflict } = diagnosis;
    const content = { ...report, result, conflict, model, operations, faults, limits };
    if (!request.wantsPage) return report;
    return { ...report, page: await renderCheckReport(content, request.masksSecrets === true) };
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

function eventsOf(
  { wantsEvents }: CheckRequest,
  history: HistoryFile,
  conflict: readonly number[],
): Pick<CheckReport, 'conflictEvents'> {
  const operations: CheckInput['operations'] = history.operations;
  const eventOf = (id: number): number => {
    const time = operations[id]?.call ?? 0;
    let index = 0;
    operations.forEach((other, otherId) => {
      if (other.call < time || (other.call === time && otherId < id)) index++;
      if (other.return !== null && other.return < time) index++;
    });
    return index;
  };
  return wantsEvents ? { conflictEvents: conflict.map(eventOf) } : {};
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
  return {
    output: { ...output, guarantee: 'eventual' },
    sentences,
    ...eventsOf(request, history, core),
    page: null,
  };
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
