// Builds the views of a run and of its baseline, which is the same scenario on unmodified kvpaxos.
// Adds the replica states of each step if they are available.

import type { BrokenRule } from './view/broken-rule.ts';
import type { RunDivergence } from './view/divergence.ts';
import type { DivergenceContext } from './sections/divergence.ts';
import { buildRunView } from './view/build.ts';
import type { EventView, RunView } from './view/run-view.ts';
import type { StepLog } from './view/step-log.ts';
import { extractRuleDescription } from './verdict.ts';
import { escapeInvisible } from './view/format.ts';
import type { ReplayedSteps, ReportedRun } from './plugin.ts';
import type { RunRecord } from '../lab/run/record.ts';

/**
 * Functions that re-execute a run to observe its replica states, or the reason why the states are
 * unavailable.
 */
export type ReplicaStateSource =
  | { readonly kind: 'none'; readonly why: string }
  | {
      readonly kind: 'again';
      /** Re-executes the scenario and yields each step. */
      readonly watch: () => ReplayedSteps;
      /**
       * Re-executes the scenario on unmodified kvpaxos. Null if the run already used unmodified
       * kvpaxos.
       */
      readonly watchSound: (() => ReplayedSteps) | null;
      /**
       * Describes each protocol rule as a question, such as "Which replica does the client try
       * next?". Keyed by rule name.
       */
      readonly questions: Readonly<Record<string, string>>;
    };

interface Views {
  readonly view: RunView;
  /** The view of the run on unmodified kvpaxos, or null if no such run was provided. */
  readonly baselineView: RunView | null;
  /** The first divergence between the runs. Null if they are identical or were not compared. */
  readonly divergence: RunDivergence | null;
  /** The context for displaying the runs side by side. Null if they were not compared. */
  readonly context: DivergenceContext | null;
}

/**
 * Violations on one replica that are closer together than this are assumed to have the same cause
 * and share one marker.
 */
const SAME_CAUSE_WINDOW_MS = 2;

type Questions = Readonly<Record<string, string>>;

export const REPLAY_MISMATCH_NOTE =
  'Replica states are not shown because this version of linlab executes the scenario differently from the recorded run.';

/**
 * Keeps only the descriptions (`questions`) of the protocol rules that occur in at least one step.
 */
function selectUsedQuestions({ steps }: StepLog, questions: Questions): Questions {
  const rules = new Set(steps.flatMap((step) => step.rules.map(({ rule }) => rule)));
  return Object.fromEntries(Object.entries(questions).filter(([rule]) => rules.has(rule)));
}

/** Adds a timeline marker where the mutant caused the failure, labeled with the violated rule. */
function withRuleViolation(view: RunView, broken: BrokenRule | null | undefined): RunView {
  const { what: description = null, breach = null } = broken ?? {};
  if (description === null || breach === null || view.failure === null) return view;
  const { who: lane, atMs } = breach;
  if (!view.lanes.some(({ id }) => id === lane)) return view;
  const label = extractRuleDescription(description);
  const hasSameCause = (event: EventView): boolean =>
    event.kind === 'broken' &&
    event.lane === lane &&
    Math.abs(event.atMs - atMs) < SAME_CAUSE_WINDOW_MS;
  // If the violation already has a marker, replace its label only if it names an invariant. A
  // marker for an incorrect response keeps its label, which is shorter and more specific than the
  // rule's description.
  const isInvariantMarker = (event: EventView): boolean =>
    hasSameCause(event) && event.subject !== undefined;
  if (view.events.some(hasSameCause)) {
    return {
      ...view,
      events: view.events.map((event) => (isInvariantMarker(event) ? { ...event, label } : event)),
    };
  }
  const id = Math.max(-1, ...view.events.map((event) => event.id)) + 1;
  const event = {
    id,
    lane,
    kind: 'broken',
    atMs,
    label,
    sentence: escapeInvisible(description),
  } as const;
  return { ...view, events: [...view.events, event] };
}

function withStepLog(view: RunView, stepLog: StepLog | null, questions: Questions): RunView {
  if (stepLog === null) return { ...view, stepping: { kind: 'none', why: REPLAY_MISMATCH_NOTE } };
  return {
    ...view,
    stepping: { kind: 'steps', stepLog, questions: selectUsedQuestions(stepLog, questions) },
  };
}

interface ViewOptions {
  readonly sound?: RunRecord;
  readonly states?: ReplicaStateSource;
  readonly broken?: BrokenRule | null;
}

/**
 * The size limit for each run's steps in a campaign report, in UTF-16 code units. It is lower than
 * in a run report because several runs share the page.
 */
const SHARED_PAGE_UNITS_MAX = 1_000_000;

/**
 * Builds the views of a run and its baseline. `run` is the run's index on the page. `isStandalone`
 * is true for a run report and false for a campaign report.
 */
export function buildRunViews(
  record: ReportedRun,
  { sound: baseline, states, broken }: ViewOptions,
  run: number,
  isStandalone: boolean,
): Views {
  const view = withRuleViolation(buildRunView(record), broken);
  const baselineView =
    baseline === undefined ? null : buildRunView({ ...baseline, plugin: record.plugin });
  const { stepLogs: buildStepLogs } = record.plugin;
  if (states === undefined || buildStepLogs === undefined)
    return { view, baselineView, divergence: null, context: null };
  if (states.kind === 'none') {
    return { view: { ...view, stepping: states }, baselineView, divergence: null, context: null };
  }
  const { watch, watchSound, questions } = states;
  const mainRun = { record, operations: view.operations, steps: watch() };
  const isCompared = baseline !== undefined && baselineView !== null && watchSound !== null;
  const baselineRun = isCompared
    ? { record: baseline, operations: baselineView.operations, steps: watchSound() }
    : null;
  const stepLogs = buildStepLogs(
    mainRun,
    baselineRun,
    isStandalone ? undefined : SHARED_PAGE_UNITS_MAX,
  );
  const mainLog =
    stepLogs.main === null ? null : { ...stepLogs.main, decided: broken?.breach?.step ?? null };
  const names = {
    system: escapeInvisible(record.system),
    baselineName: escapeInvisible(baseline?.system ?? ''),
  };
  return {
    view: withStepLog(view, mainLog, questions),
    baselineView:
      baselineView === null || stepLogs.baseline === null
        ? baselineView
        : withStepLog(baselineView, stepLogs.baseline, questions),
    divergence: stepLogs.divergence,
    context:
      mainLog === null || baselineRun === null
        ? null
        : { ...names, run, turn: mainLog.turn, questions },
  };
}
