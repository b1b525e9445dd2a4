// Checks a recorded history and prints the result as text or JSON.

import type { History } from 'linlab/porcupine';
import type { Evidence } from 'linlab/porcupine/internal';
import {
  checkOperations,
  evidenceOfEvents,
  evidenceOfOperations,
  models,
  operationsOf,
  explain,
} from 'linlab/porcupine';
import { describeEvidence, pairEvents } from 'linlab/porcupine/internal';
import type { HistoryFile } from 'linlab/porcupine/formats';
import { findMissingEvidence } from 'linlab/porcupine/internal/formats';
import type { ModelName, Note } from 'linlab/porcupine/internal/formats';
import { stringifyExactly } from 'linlab/porcupine/internal/text';
import { pluralize } from '../../base/numbers.ts';
import type { GuaranteeResult, SessionMapping } from '../../lab/run/guarantees.ts';
import type { CheckableOutcome, Verdict } from '../../lab/run/check-run.ts';
import { checkRun } from '../../lab/run/check-run.ts';
import type { Guarantee } from '../../lab/scenario/guarantee.ts';
import { isLinearizabilityOnly, LINEARIZABLE } from '../../lab/scenario/guarantee.ts';
import type { SpecName } from '../../schemas/specs.ts';
import { parseHistory } from '../../builtin/formats.ts';
import type { ExitCode } from '../../runner/exit-codes.ts';
import { exitCodeOfVerdict } from '../../runner/exit-codes.ts';
import type { HistoryFlags } from './history-input.ts';
import type { KvHistory, RegisterEvent } from './register-events.ts';
import { asKvEvents } from './register-events.ts';
import type { Io } from '../io/io.ts';
import { colorsFor, print, printJson } from '../io/io.ts';
import { formatGuaranteeResults, colorVerdict } from '../output/format.ts';
import { extendedModelOf, keyValueChecks } from '../../builtin/systems.ts';

/** The output of `check --json`. */
export interface CheckOutput {
  readonly format: 'linlab/check@1';
  readonly spec: ModelName;
  readonly verdict: Verdict;
  readonly anomaly: string | null;
  /** The name that `porcupine-ts check` gives to a `non-linearizable` anomaly. */
  readonly classification?: string;
  /** Number of operations checked. Failed operations have no effect and are excluded. */
  readonly operations: number;
  /** Event indexes of the invocations of the conflicting operations. */
  readonly conflict: readonly number[];
  readonly explanation: string;
  /**
   * The result for each guarantee. Present if a guarantee other than linearizability was requested.
   */
  readonly guarantees?: readonly GuaranteeOutput[];
  /** Statistics on how much the history exercised the system. Present if the check passed. */
  readonly evidence?: Evidence;
  /** Warnings about flags that had no effect. */
  readonly warnings?: readonly string[];
  /** Counts the input that the reader skipped or treated specially. Present if there was any. */
  readonly notes?: readonly Note[];
}

/** The result of checking a history against one guarantee. */
interface GuaranteeOutput {
  readonly guarantee: Guarantee;
  readonly verdict: GuaranteeResult['verdict'];
  readonly explanation: string;
  readonly conflict: readonly number[];
}

/** The guarantees, session mapping and budget for checking a history. */
export interface HistoryCheckOptions {
  readonly guarantees: readonly Guarantee[];
  readonly sessionOf: SessionMapping;
  /** Maximum number of states that each check may explore, or null for the default. */
  readonly statesMax: number | null;
  /** Called before a violation of linearizability is explained. */
  readonly onViolation?: (operations: number) => void;
}

export const DEFAULT_CHECK_OPTIONS: HistoryCheckOptions = {
  guarantees: LINEARIZABLE,
  sessionOf: (process) => process,
  statesMax: null,
};

export const UNUSED_CLIENTS =
  '--clients has no effect: only a weaker --guarantee depends on sessions';

export interface CheckedHistory {
  readonly output: CheckOutput;
  /** The events that `output.conflict` refers to. */
  readonly history: History<unknown, unknown>;
  /** The parsed file, with its failed operations, if another tool wrote it. */
  readonly foreign?: HistoryFile;
  readonly notes?: readonly Note[];
  readonly warnings?: readonly string[];
}

/**
 * The default limit on explored states per check. Reaching the limit takes a few minutes, and each
 * state uses memory.
 */
export const STATES_MAX = 20_000_000;

/**
 * Converts indexes into `operationsOf(history)` to the event indexes of those operations'
 * invocations.
 */
function invocationsOf(
  history: History<unknown, unknown>,
  core: readonly number[],
): readonly number[] {
  const effective = pairEvents(history).filter(({ outcome }) => outcome !== 'fail');
  return core.flatMap((index) => effective[index]?.invokeIndex ?? []);
}

/**
 * Checks a history for linearizability against the built-in model for `spec`. The history's inputs
 * and outputs must have that model's types.
 */
function checkAgainstModel(
  spec: SpecName,
  history: History<unknown, unknown>,
  { statesMax, onViolation }: HistoryCheckOptions,
): CheckedHistory {
  // The `kv` model of porcupine-ts supports only single-key operations, so use linlab's model if
  // the history needs more.
  const kvModel = spec === 'kv' ? extendedModelOf(history as KvHistory) : undefined;
  const model = (kvModel ?? models[spec]) as Parameters<
    typeof explain<unknown, unknown, unknown>
  >[0];
  const operations = operationsOf(history);
  const options = { maxStates: statesMax ?? STATES_MAX };
  const checked = checkOperations(model, operations, options);
  if (checked.verdict === 'violation') onViolation?.(operations.length);
  const result = explain(model, operations, {
    ...options,
    result: checked,
    formatTime: (event) => String(history[event]?.time),
  });
  const { verdict, sentences } = result;
  const anomaly = verdict === 'violation' ? result.anomaly : null;
  const conflict = invocationsOf(history, verdict === 'violation' ? result.conflict : []);
  const summary = { spec, verdict, operations: operations.length, conflict };
  return { output: linearizabilityOutput(summary, anomaly, sentences), history };
}

/** Returns the output of a check for linearizability alone. */
export function linearizabilityOutput(
  {
    spec,
    verdict,
    operations,
    conflict,
  }: Pick<CheckOutput, 'spec' | 'verdict' | 'operations' | 'conflict'>,
  classification: string | null,
  sentences: readonly string[],
): CheckOutput {
  return {
    format: 'linlab/check@1',
    spec,
    verdict,
    anomaly: verdict === 'violation' ? 'non-linearizable' : null,
    ...(classification !== null && { classification }),
    operations,
    conflict,
    explanation:
      verdict === 'linearizable'
        ? 'every operation appears to take effect atomically between its call and its return'
        : sentences.join(' '),
  };
}

/** Parses and checks a history in linlab's format. Throws InputError. */
export function checkLinlabText(
  text: () => Iterable<string>,
  fileName: string,
  spec: SpecName,
  checkOptions: HistoryCheckOptions,
): CheckedHistory {
  const { guarantees } = checkOptions;
  const events: History<{ readonly kind: string; readonly to?: unknown }, unknown> = parseHistory(
    text,
    fileName,
    spec,
  );
  // The events of a watch need a check of their own.
  if (
    isLinearizabilityOnly(guarantees) &&
    !events.some(({ input }) => input?.kind === 'watch-keys')
  )
    return checkAgainstModel(spec, events, checkOptions);
  const history =
    spec === 'kv' ? (events as KvHistory) : asKvEvents(events as readonly RegisterEvent[]);
  const checked = checkKvHistory(history, spec, checkOptions, {
    failures: [],
    ...keyValueChecks(history),
  });
  const isCasToNull = spec !== 'kv' && events.some(({ input }) => input?.to === null);
  if (!isCasToNull || !isPass(checked.output)) return checked;
  const explanation =
    'This --guarantee cannot check the comparison of a cas to null. Omit --guarantee to check linearizability.';
  return { ...checked, output: withoutVerdict(checked.output, explanation) };
}

const isPass = ({ verdict }: CheckOutput): boolean =>
  verdict === 'linearizable' || verdict === 'holds';

/** Checks a key-value history against the requested guarantees. */
export function checkKvHistory(
  history: KvHistory,
  spec: SpecName,
  { guarantees, sessionOf, statesMax }: HistoryCheckOptions,
  runData: Omit<CheckableOutcome, 'history'> = { failures: [] },
): CheckedHistory {
  const judgement = checkRun({ history, ...runData }, guarantees, sessionOf, statesMax);
  const { verdict, anomaly, explanation, core, guarantees: guaranteeResults } = judgement;
  const guaranteeOutputs = guaranteeResults?.map(({ core: indexes, ...entry }) => {
    return { ...entry, conflict: invocationsOf(history, indexes) };
  });
  const output: CheckOutput = {
    format: 'linlab/check@1',
    spec,
    verdict,
    anomaly,
    operations: operationsOf(history).length,
    conflict: invocationsOf(history, core),
    explanation,
    ...(guaranteeOutputs === undefined ? {} : { guarantees: guaranteeOutputs }),
  };
  return { output, history };
}

function conflictLine(history: History<unknown, unknown>, invokeIndex: number): string {
  const paired = pairEvents(history).find((entry) => entry.invokeIndex === invokeIndex);
  const invocation = history[invokeIndex];
  const completion = history[paired?.completeIndex ?? -1];
  const response =
    paired?.outcome === 'ok' ? stringifyExactly(completion?.output ?? null) : 'outcome unknown';
  const { process = 0, input, time = 0 } = invocation ?? {};
  const until = completion ? `until ${String(completion.time)}` : 'with no response';
  const timing = `event ${String(invokeIndex)}, from ${String(time)} ${until}`;
  return `  process ${String(process)}: ${stringifyExactly(input)} → ${response} (${timing})`;
}

/** Returns why any system would pass with this history, or undefined if one could have failed. */
function findGap(history: History<unknown, unknown>): string | undefined {
  const failed = pairEvents(history).flatMap(({ outcome, process, input, invokeIndex }) =>
    outcome === 'fail' ? { process, input, call: invokeIndex, return: null } : [],
  );
  return findMissingEvidence(operationsOf(history), failed);
}

/** Adds notes, warnings and, for a pass, statistics on how much the history exercised the system. */
function finalOutput(checked: CheckedHistory, { clients, strict }: HistoryFlags): CheckOutput {
  const { history, foreign, notes = [] } = checked;
  const warnings = [...(checked.warnings ?? [])];
  if (clients !== undefined && checked.output.guarantees === undefined) {
    warnings.push(UNUSED_CLIENTS);
  }
  const output = { ...checked.output, ...(notes.length > 0 && { notes }), warnings };
  if (!isPass(output)) return output;
  const { evidence, warnings: gaps } = foreign
    ? evidenceOfOperations<unknown, unknown>(foreign.operations, foreign.failed)
    : evidenceOfEvents(history);
  const pass = { ...output, evidence };
  // The checker has already reviewed the pass of another tool's file.
  const gap = (foreign ? undefined : findGap(history)) ?? (strict && gaps[0]);
  return gap === undefined ? pass : withoutVerdict(pass, gap);
}

/** Replaces the verdict, and that of each guarantee, with `unknown`. */
export function withoutVerdict(
  { classification: _, guarantees, ...output }: CheckOutput,
  explanation: string,
): CheckOutput {
  const unknown = { verdict: 'unknown', explanation, conflict: [] } as const;
  return {
    ...output,
    ...unknown,
    anomaly: null,
    ...(guarantees && { guarantees: guarantees.map((each) => ({ ...each, ...unknown })) }),
  };
}

/** Prints the check result and returns the exit code. */
export function printCheckedHistory(
  io: Io,
  checked: CheckedHistory,
  flags: HistoryFlags,
): ExitCode {
  const output = finalOutput(checked, flags);
  const { verdict, anomaly, operations, explanation, conflict, guarantees = [] } = output;
  if (flags.json) {
    printJson(io, output);
    return exitCodeOfVerdict(verdict);
  }
  const anomalySuffix = anomaly === null ? '' : `: ${output.classification ?? anomaly}`;
  print(io, colorVerdict(colorsFor(io, io.stdout), verdict, verdict + anomalySuffix));
  print(io, `${pluralize(operations, 'operation')}; ${explanation}`);
  if (conflict.length > 0) print(io, 'Conflicting operations:');
  for (const index of conflict) print(io, conflictLine(checked.history, index));
  for (const line of formatGuaranteeResults(colorsFor(io, io.stdout), guarantees)) print(io, line);
  if (output.evidence) print(io, `evidence: ${describeEvidence(output.evidence)}`);
  for (const { text, count } of output.notes ?? [])
    print(io, /^(hint|assumption):/.test(text) ? text : `note: ${text}: ${String(count)}`);
  for (const warning of output.warnings ?? []) print(io, `warning: ${warning}`);
  return exitCodeOfVerdict(verdict);
}
