// Renders the sections that compare a mutant with unmodified kvpaxos: the protocol rule that the
// mutant violated, and the first step at which the two runs diverge.

import type { RuleBreach, BrokenRule } from '../view/broken-rule.ts';
import type { Markup } from '../markup.ts';
import { html, NOTHING } from '../markup.ts';
import type { RunDivergence } from '../view/divergence.ts';
import type { StepLog } from '../view/step-log.ts';
import { escapeInvisible } from '../view/format.ts';

/** The maximum number of differing state rows to list. The step-by-step view shows all rows. */
const ROWS_MAX = 8;

/** The context for displaying two runs of the same scenario side by side. */
export interface DivergenceContext {
  readonly system: string;
  /** The name of the unmodified system. */
  readonly baselineName: string;
  /** The index of the run on the page, used in links. */
  readonly run: number;
  /** The step at which the failure became visible. */
  readonly turn: StepLog['turn'];
  /**
   * Describes each protocol rule as a question, such as "Which replica does the client try next?".
   * Keyed by rule name.
   */
  readonly questions: Readonly<Record<string, string>>;
}

const stepLink = (run: number, step: number): string =>
  `${run === 0 ? '#' : `#run=${String(run)}&`}step=${String(step)}`;

interface RuleResults {
  readonly rule: string;
  readonly question: string;
  readonly mine: string;
  readonly expected: string;
  /** An additional explanation of the rule, or null. */
  readonly note: string | null;
}

function renderRuleResults(
  { rule, question, mine: actual, expected, note }: RuleResults,
  system: string,
  baselineName: string,
): Markup {
  return html`<li>
    <span class="question">${question}</span>
    <span class="answers"
      ><strong>${system}: ${actual}</strong> · ${baselineName}: ${expected}
      <code>${rule}</code></span
    >
    ${note === null ? NOTHING : html`<span class="rule-note">${note}</span>`}
  </li>`;
}

function rulesMarkup(
  { rules }: RunDivergence,
  { system, baselineName, questions }: DivergenceContext,
): Markup {
  if (rules.length === 0) return NOTHING;
  const items = rules.map(({ rule, mine: actual, expected }) => {
    const question = questions[rule] ?? 'A rule returns a different result.';
    return renderRuleResults(
      { rule, question, mine: actual, expected, note: null },
      system,
      baselineName,
    );
  });
  const title = rules.length === 1 ? 'The rule that differs' : 'The rules that differ';
  return html`<h3>${title}</h3>
    <ul class="rules">
      ${items}
    </ul>`;
}

/**
 * Explains why unmodified kvpaxos did not take the mutant's action, by listing the correct result
 * of each protocol rule on which they disagreed.
 */
function explainInaction({ rules }: RunDivergence, { questions }: DivergenceContext): string {
  const results = rules.map(
    ({ rule, expected }) => `for “${questions[rule] ?? rule}” its rule returns ${expected}`,
  );
  return results.length === 0 ? '' : `: ${results.join(', ')}`;
}

function renderEffects(
  name: string,
  lines: readonly string[],
  otherLines: readonly string[],
  reason: string,
): Markup {
  const placeholder =
    otherLines.length === 0
      ? 'same actions, but a different state'
      : `no corresponding action${reason}`;
  const items = (lines.length === 0 ? [placeholder] : lines).map((line) => html`<li>${line}</li>`);
  return html`<div>
    <h3>${name}</h3>
    <ul>
      ${items}
    </ul>
  </div>`;
}

function rowsMarkup({ rows }: RunDivergence, { system, baselineName }: DivergenceContext): Markup {
  if (rows.length === 0) return NOTHING;
  const shown = rows.slice(0, ROWS_MAX).map(
    ({ lane, label, actual, baseline: expected }) =>
      html`<tr>
        <th scope="row">${lane} ${label}</th>
        <td>${actual ?? '–'}</td>
        <td>${expected ?? '–'}</td>
      </tr>`,
  );
  const more =
    rows.length > ROWS_MAX
      ? html`<p class="note">
          ${rows.length - ROWS_MAX} more rows differ. Open the step to see them.
        </p>`
      : NOTHING;
  return html`<table>
      <thead>
        <tr>
          <th scope="col">State after this step</th>
          <th scope="col">${system}</th>
          <th scope="col">${baselineName}</th>
        </tr>
      </thead>
      <tbody>
        ${shown}
      </tbody>
    </table>
    ${more}`;
}

function renderIntroduction({
  step,
  atMs,
  sentence,
  detail,
  baselineSentence,
}: RunDivergence): Markup {
  const before =
    step === 1
      ? 'The runs diverge in the first step'
      : `The runs are identical up to step ${String(step - 1)}. Then`;
  const description = escapeInvisible(sentence);
  const baselineEvent =
    baselineSentence === null
      ? NOTHING
      : html` On unmodified kvpaxos: ${escapeInvisible(baselineSentence)}.`;
  const detailMarkup = detail === '' ? NOTHING : html`<span class="said">${detail}</span>`;
  return html`<p class="moment">
    ${before}, at ${atMs} ms: <strong>${description}</strong>.${baselineEvent} ${detailMarkup}
  </p>`;
}

const FAILURE_STEP_LABELS = {
  broken: 'where the invariant is violated',
  conflict: 'where the last conflicting operation returns',
} as const;

/** Links to the step at which the failure becomes visible, if that step comes after `step`. */
function renderFailureLink(
  step: number,
  { run, turn }: Pick<DivergenceContext, 'run' | 'turn'>,
): Markup {
  if (turn === null || turn.step <= step) return NOTHING;
  return html` This leads to <a href="${stepLink(run, turn.step)}">step ${turn.step}</a>,
    ${FAILURE_STEP_LABELS[turn.kind]}.`;
}

function differenceMarkup(divergence: RunDivergence, context: DivergenceContext): Markup {
  const { system, baselineName, run } = context;
  return html`${renderIntroduction(divergence)} ${rulesMarkup(divergence, context)}
    <div class="sides">
      ${renderEffects(system, divergence.mutantEffects, divergence.baselineEffects, '')}
      ${renderEffects(baselineName, divergence.baselineEffects, divergence.mutantEffects, explainInaction(divergence, context))}
    </div>
    ${rowsMarkup(divergence, context)}
    <p>
      <a class="to-step" href="${stepLink(run, divergence.step)}">Compare this step side by side</a
      >. ${renderFailureLink(divergence.step, context)}
    </p>`;
}

/**
 * Renders the first divergence from unmodified kvpaxos. `divergence` is null if the runs are
 * identical.
 */
export function divergenceSection(
  divergence: RunDivergence | null,
  context: DivergenceContext,
): Markup {
  const { system, baselineName } = context;
  const identicalNote = html`<p>
    There is no divergence. In this scenario, ${system} and ${baselineName} behave identically at
    every step.
  </p>`;
  return html`<section class="parting">
    <h2>First divergence from unmodified kvpaxos</h2>
    ${divergence === null ? identicalNote : differenceMarkup(divergence, context)}
  </section>`;
}

function renderRuleViolation(
  breach: RuleBreach,
  { system, baselineName, run, turn }: RuleViolationContext,
): Markup {
  const {
    step,
    atMs,
    who: actor,
    about,
    question,
    mine: actual,
    sound: expected,
    without,
  } = breach;
  const fullQuestion = `${question}${about === null ? '' : ` (${about})`}`;
  const results = {
    ...breach,
    question: escapeInvisible(fullQuestion),
    mine: escapeInvisible(actual),
  };
  const location = `At ${String(atMs)} ms, in ${actor}`;
  return html`<ul class="rules">
      ${renderRuleResults({ ...results, expected: escapeInvisible(expected) }, system, baselineName)}
    </ul>
    <p class="moment">
      ${location}: <a class="to-step" href="${stepLink(run, step)}">see step ${step}</a>.
      ${without ?? ''} ${renderFailureLink(step, { run, turn })}
    </p>`;
}

/** The system names and link targets needed to describe a violated rule. */
export type RuleViolationContext = Omit<DivergenceContext, 'questions'>;

/**
 * Renders the protocol rule that the mutant violated and the step at which this caused the failure.
 * The first step that differs from unmodified kvpaxos is rarely the cause, so it appears in a
 * collapsed section.
 */
export function violatedRuleSection(
  { what: description, breach }: BrokenRule,
  context: RuleViolationContext,
  divergence: { readonly found: RunDivergence; readonly context: DivergenceContext } | null,
): Markup {
  if (description === null && breach === null && divergence === null) return NOTHING;
  const firstDivergence =
    divergence === null
      ? NOTHING
      : html`<details class="first">
          <summary>
            The runs first differ at step ${divergence.found.step}, at ${divergence.found.atMs} ms
          </summary>
          ${differenceMarkup(divergence.found, divergence.context)}
        </details>`;
  return html`<section class="parting">
    <h2>Root cause</h2>
    ${breach === null ? NOTHING : renderRuleViolation(breach, context)}
    ${description === null ? NOTHING : html`<p class="what">${escapeInvisible(description)}</p>`}
    ${firstDivergence}
  </section>`;
}
