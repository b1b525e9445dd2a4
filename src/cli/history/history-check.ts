// Checks a recorded history and prints the result as text or JSON.

import type { Evidence, History, HistoryEvidence } from 'linlab/porcupine';
import {
  describeEvidence,
  evidenceOfEvents,
  evidenceOfOperations,
  models,
  operationsOf,
  pairEvents,
  explain,
} from 'linlab/porcupine';
import type {
  Checkable,
  HistoryFile,
  Note,
  ReadOptions,
  VerdictDoubt,
} from 'linlab/porcupine/formats';
import { nilWarnings, openSource, reviewVerdict } from 'linlab/porcupine/formats';
import { stringifyExactly } from 'linlab/porcupine/text';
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
import {
  toLinlabHistory,
  modelOf,
  isForeignHistory,
  readForeignHistory,
} from './foreign-history.ts';
import type { KvHistory, RegisterEvent } from './register-events.ts';
import { asKvEvents } from './register-events.ts';
import type { Io } from '../io/io.ts';
import { colorsFor, print, printJson } from '../io/io.ts';
import { formatGuaranteeResults, colorVerdict } from '../output/format.ts';
import { extendedModelOf, keyValueChecks } from '../../builtin/systems.ts';

/** The output of `check --json` and `recheck --json`. */
export interface CheckOutput {
  readonly format: 'linlab/check@1';
  readonly spec: SpecName;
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
  /**
   * True if the check passed, but the history exercised too little for the pass to be meaningful.
   */
  readonly inconclusive?: boolean;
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
}

const DEFAULT_CHECK_OPTIONS: HistoryCheckOptions = {
  guarantees: LINEARIZABLE,
  sessionOf: (process) => process,
  statesMax: null,
};

/** The flags that `check` and `recheck` share. */
export interface HistoryFlags {
  readonly guarantee?: readonly Guarantee[];
  readonly clients?: number;
  readonly checkBudget?: number;
  readonly strict?: true;
  readonly json?: true;
}

export function checkOptionsFromFlags(
  flags: HistoryFlags,
  defaults: HistoryCheckOptions = DEFAULT_CHECK_OPTIONS,
): HistoryCheckOptions {
  const { guarantee: guarantees = defaults.guarantees, clients, checkBudget = null } = flags;
  const sessionOf: SessionMapping =
    clients === undefined ? defaults.sessionOf : (process) => process % clients;
  return { guarantees, sessionOf, statesMax: checkBudget };
}

export interface CheckedHistory {
  readonly output: CheckOutput;
  readonly history: History<unknown, unknown>;
  /**
   * The original history, if another tool wrote the file. Unlike `history`, the original includes
   * failed operations.
   */
  readonly foreign?: HistoryFile;
  readonly doubt?: VerdictDoubt;
  readonly warnings?: readonly string[];
}

/**
 * The default limit on explored states per check. Reaching the limit takes a few minutes, and each
 * state uses memory.
 */
const STATES_MAX = 20_000_000;

/**
 * Converts indexes into `operationsOf(history)` to the event indexes of those operations'
 * invocations.
 */
export function invocationsOf(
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
  statesMax: number | null,
  initialized?: Checkable['model'],
): CheckedHistory {
  // The `kv` model of porcupine-ts supports only single-key operations, so use linlab's model if
  // the history needs more.
  const kvModel = spec === 'kv' ? extendedModelOf(history as KvHistory) : undefined;
  const model = (initialized ?? kvModel ?? models[spec]) as Parameters<
    typeof explain<unknown, unknown, unknown>
  >[0];
  const operations = operationsOf(history);
  const options = { maxStates: statesMax ?? STATES_MAX };
  const result = explain(model, operations, {
    ...options,
    formatTime: (event) => String(history[event]?.time),
  });
  const { verdict } = result;
  const output: CheckOutput = {
    format: 'linlab/check@1',
    spec,
    verdict,
    anomaly: verdict === 'violation' ? 'non-linearizable' : null,
    ...(verdict === 'violation' && { classification: result.anomaly }),
    operations: operations.length,
    conflict: invocationsOf(history, verdict === 'violation' ? result.core : []),
    explanation:
      verdict === 'linearizable'
        ? 'every operation appears to take effect atomically between its call and its return'
        : result.sentences.join(' '),
  };
  return { output, history };
}

/** Parses and checks the text of a history file in any supported format. Throws InputError. */
export function checkHistoryText(
  text: () => Iterable<string>,
  fileName: string,
  spec: SpecName,
  checkOptions: HistoryCheckOptions,
  readOptions: Pick<ReadOptions, 'nil' | 'failures' | 'rename' | 'outcomes' | 'initial'> = {},
  isStrict = false,
): CheckedHistory {
  const source = openSource(fileName, text);
  if (!isForeignHistory(source)) {
    const warnings = Object.keys(readOptions).map(
      (name) => `--${name} has no effect: the linlab format does not use it`,
    );
    const checked = checkLinlabText(text, fileName, spec, checkOptions);
    return { ...checked, warnings: [...warnings, ...(checked.warnings ?? [])] };
  }
  const read = (options: ReadOptions): HistoryFile =>
    readForeignHistory(source, { model: spec, ...readOptions, ...options });
  const foreign = read({});
  // The weaker guarantees assume that every key starts absent.
  const allowsInitial = isLinearizabilityOnly(checkOptions.guarantees);
  const check = (history: HistoryFile, maxStates?: number): CheckedHistory => {
    const statesMax = checkOptions.statesMax ?? maxStates ?? null;
    if (!allowsInitial || history.initial === undefined)
      return checkLinlabText(() => toLinlabHistory(history, fileName), fileName, spec, {
        ...checkOptions,
        statesMax,
      });
    const events = parseHistory(
      () => toLinlabHistory({ ...history, initial: undefined }, fileName),
      fileName,
      spec,
    );
    return checkAgainstModel(spec, events, statesMax, modelOf(history));
  };
  const checked = check(foreign);
  const { verdict } = checked.output;
  const warnings = [...(foreign.warnings ?? [])];
  const doubt = reviewVerdict(foreign, verdict, {
    sources: [source],
    readOptions: { model: spec, ...readOptions },
    isStrict,
    check: (other, maxStates) =>
      allowsInitial || other.initial === foreign.initial
        ? check(other, maxStates).output.verdict
        : 'unknown',
    onWarning: (warning) => warnings.push(warning),
  });
  if (doubt) return { ...checked, foreign, doubt, warnings };
  const nilReadWarnings: string[] = [];
  if (isLinearizabilityOnly(checkOptions.guarantees) && verdict !== 'holds') {
    nilReadWarnings.push(
      ...nilWarnings(foreign, verdict, read, { maxStates: checkOptions.statesMax ?? STATES_MAX }),
    );
  } else if (foreign.nil) {
    nilReadWarnings.push(
      `reads of nil were checked with --nil ${foreign.nil}, which may decide the verdict`,
    );
  }
  return {
    ...checked,
    foreign,
    warnings: [...warnings, ...(checked.warnings ?? []), ...nilReadWarnings],
  };
}

function checkLinlabText(
  text: () => Iterable<string>,
  fileName: string,
  spec: SpecName,
  checkOptions: HistoryCheckOptions,
): CheckedHistory {
  const { guarantees, statesMax } = checkOptions;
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
    return checkAgainstModel(spec, events, statesMax);
  const history =
    spec === 'kv' ? (events as KvHistory) : asKvEvents(events as readonly RegisterEvent[]);
  const checked = checkKvHistory(history, spec, checkOptions, {
    failures: [],
    ...keyValueChecks(history),
  });
  if (spec === 'kv' || !events.some(({ input }) => input?.to === null)) return checked;
  return {
    ...checked,
    warnings: [
      'with this --guarantee, a successful cas to null is checked as a write, without its comparison',
    ],
  };
}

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
  const until = completion === undefined ? 'with no response' : `until ${String(completion.time)}`;
  const response =
    paired?.outcome === 'ok' ? stringifyExactly(completion?.output ?? null) : 'outcome unknown';
  const timing = `event ${String(invokeIndex)}, from ${String(invocation?.time)} ${until}`;
  const caller = `process ${String(invocation?.process)}`;
  return `  ${caller}: ${stringifyExactly(invocation?.input)} → ${response} (${timing})`;
}

function evidenceOf({ history, foreign }: CheckedHistory): HistoryEvidence {
  if (foreign === undefined) return evidenceOfEvents(history);
  return evidenceOfOperations<unknown, unknown>(foreign.operations, foreign.failed);
}

/**
 * Adds warnings and, if the check passed, statistics on how much the history exercised the system.
 * With `--strict`, a history that exercised too little gets the verdict `unknown`.
 */
function finalOutput(checked: CheckedHistory, { clients, strict }: HistoryFlags): CheckOutput {
  const { foreign, doubt } = checked;
  const notes = [...(foreign?.notes ?? [])];
  if (
    foreign &&
    foreign.initial === undefined &&
    !doubt &&
    checked.output.classification === 'value-never-written'
  )
    notes.push({
      count: 1,
      text: 'hint: if the object had an initial value, specify it with --initial',
    });
  const output = { ...checked.output, ...(notes.length > 0 && { notes }) };
  const warnings = [...(checked.warnings ?? [])];
  if (clients !== undefined && output.guarantees === undefined) {
    warnings.push('--clients has no effect: only a weaker --guarantee depends on sessions');
  }
  const isPass = output.verdict === 'linearizable' || output.verdict === 'holds';
  if (!isPass) {
    const result = { ...output, inconclusive: false, warnings };
    return doubt ? withdraw(result, doubt.explanation) : result;
  }
  const { evidence, warnings: gaps } = evidenceOf(checked);
  const inconclusive = gaps.length > 0 || doubt !== undefined;
  const pass = { ...output, evidence, inconclusive, warnings: [...warnings, ...gaps] };
  if (doubt) return withdraw(pass, doubt.explanation);
  if (evidence.calls > 0 && evidence.completed === 0)
    return withdraw(pass, 'no operation completed, so nothing was checked');
  if (!inconclusive || !strict) return pass;
  return {
    ...pass,
    verdict: 'unknown',
    explanation:
      'no violation was found, but the history has too little evidence for a conclusive pass',
  };
}

/** Replaces the verdict, and that of each guarantee, with `unknown`. */
function withdraw(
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
  if (output.inconclusive && verdict !== 'unknown')
    print(io, 'With --strict, an inconclusive pass exits with code 2.');
  return exitCodeOfVerdict(verdict);
}
