// Describes one step of a run: the event, its effects, any rule that a mutant violated, the
// corresponding step on unmodified kvpaxos, and the messages in flight.

import { formatMs } from '../../base/numbers.ts';
import { matchingBaselineStep, messagesInFlight, stepAt } from '../view/step-navigation.ts';
import type { RunView } from '../view/run-view.ts';
import type { StepView, StepLog } from '../view/step-log.ts';
import { element } from './elements.ts';

const IN_FLIGHT_MAX = 10;

/** The run of the same scenario on unmodified kvpaxos, used for comparison. */
export interface ReferenceRun {
  readonly name: string;
  readonly stepLog: StepLog;
}

/** A run and its current step. */
export interface StepContext {
  readonly view: RunView;
  /** The recorded steps of the run. */
  readonly stepLog: StepLog;
  readonly name: string;
  /** The run on unmodified kvpaxos to compare against, or null if there is none. */
  readonly reference: ReferenceRun | null;
  /**
   * Describes each protocol rule as a question, such as "Which replica does the client try next?".
   * Keyed by rule name.
   */
  readonly questions: Readonly<Record<string, string>>;
  /** The prefix of deep links into this run, such as `#` or `#run=1&`. */
  readonly link: string;
  /** The current step number, starting at 1. */
  readonly number: number;
}

function effectList(effects: readonly string[], reason: string): HTMLElement {
  if (effects.length === 0) return element('p', 'none', `This step has no effect.${reason}`);
  return element('ul', 'effects', ...effects.map((line) => element('li', '', line)));
}

/** Steps in these lanes happen outside the replicas and clients, and have no effects to list. */
const ENVIRONMENT_LANES = new Set(['faults', 'network']);

/** Lists the rules violated in this step, with the mutant's result and the correct result. */
function renderViolations(
  { questions, name, reference }: StepContext,
  step: StepView,
): HTMLElement {
  const items = step.rules.map(({ rule, mine, expected }) => {
    const question = element('span', 'question', questions[rule] ?? rule);
    const results = element('span', 'answers', element('strong', '', `${name}: ${mine}`));
    results.append(
      ` · ${reference?.name ?? 'unmodified kvpaxos'}: ${expected} `,
      element('code', '', rule),
    );
    return element('li', '', question, results);
  });
  return element('ul', 'rules', ...items);
}

/**
 * Explains why unmodified kvpaxos does nothing in a step in which the mutant acts. This applies
 * only to the first step that differs, because later steps start from different states.
 */
function explainNoEffect(
  { stepLog, number, questions }: StepContext,
  step: StepView | undefined,
): string {
  if (number !== stepLog.parts || step === undefined) return '';
  const results = step.rules.map(
    ({ rule, expected }) => `the rule “${questions[rule] ?? rule}” returns ${expected}`,
  );
  return results.length === 0 ? '' : ` Reason: ${results.join(', ')}.`;
}

function renderStep(
  context: StepContext,
  step: StepView | undefined,
  title: string | null,
  reason = '',
): HTMLElement {
  const container = element('div', 'told-step');
  if (title !== null) container.append(element('h3', '', title));
  if (step === undefined) return container;
  container.append(element('p', 'sentence', step.sentence));
  if (step.detail !== '') container.append(element('p', 'said', step.detail));
  if (step.broken !== null)
    container.append(element('p', 'breaks', `✗ At this step, ${step.broken}`));
  if (step.rules.length > 0) container.append(renderViolations(context, step));
  if (!ENVIRONMENT_LANES.has(step.lane)) container.append(effectList(step.effects, reason));
  return container;
}

/**
 * Describes how the run compares with the reference run at this step. Returns null if there is no
 * reference run.
 */
function describeDivergence({ stepLog, reference }: StepContext, number: number): string | null {
  if (reference === null) return null;
  const { parts } = stepLog;
  if (parts === null) return `The entire run is identical to the run on ${reference.name}.`;
  if (number < parts)
    return `Up to this step, the run is identical to the run on ${reference.name}.`;
  if (number === parts)
    return `This is the first step that differs from the run on ${reference.name}.`;
  const referenceStep = matchingBaselineStep(stepLog, reference.stepLog, number);
  const step = stepAt(reference.stepLog, referenceStep);
  return `At this point, ${reference.name} is at step ${String(referenceStep)} (${formatMs(step?.atMs ?? 0)}).`;
}

function renderInFlight(context: StepContext): HTMLElement {
  const { view, stepLog, number, link } = context;
  const all = messagesInFlight(view, stepLog, number);
  const items = all.slice(0, IN_FLIGHT_MAX).map(({ message, dueMs }) => {
    const { id, kind, about, from, to } = message;
    const anchor = element('a', '', `${kind} ${about}`);
    anchor.href = `${link}msg=${String(id)}`;
    return element('li', '', anchor, ` ${from} → ${to}, due at ${formatMs(dueMs)}`);
  });
  const omittedCount = all.length - items.length;
  if (omittedCount > 0) items.push(element('li', '', `and ${String(omittedCount)} more`));
  const title = `Messages in flight: ${all.length === 0 ? 'none' : String(all.length)}`;
  return element('div', 'flights', element('h3', '', title), element('ul', '', ...items));
}

/** Renders a step. If `showComparison` is true, the reference run's step is shown next to it. */
export function renderStepDetails(
  context: StepContext,
  step: StepView | undefined,
  referenceStep: StepView | undefined,
  showComparison: boolean,
): HTMLElement[] {
  const { name, reference, number } = context;
  const divergenceText = describeDivergence(context, number);
  const columns = showComparison
    ? [
        renderStep(context, step, name),
        renderStep(context, referenceStep, reference?.name ?? '', explainNoEffect(context, step)),
      ]
    : [renderStep(context, step, null)];
  const note = divergenceText === null ? [] : [element('p', 'relation', divergenceText)];
  return [
    ...note,
    element('div', 'scene', ...columns, ...(context.view.traced ? [renderInFlight(context)] : [])),
  ];
}
