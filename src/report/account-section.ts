// Renders the evidence for the cause of a failure: a sequence diagram of the steps that handled its
// values, beside their source code. The diagram is a table, so that all of it is text.

import { formatTime, pluralize } from '../base/numbers.ts';
import { joinWithAnd } from '../lab/faults/describe.ts';
import { describeRepeats, evidenceOf, shortPlace } from '../lab/narrative/cause.ts';
import { showText } from '../lab/narrative/descriptions.ts';
import type { Line } from '../lab/narrative/lines.ts';
import { storyLines } from '../lab/narrative/narrative.ts';
import { skipPrelude } from '../lab/narrative/shorten.ts';
import type { Cause, CauseStep } from '../lab/run/cause.ts';
import { placesAround, placesOf, splitPlace } from '../lab/run/cause.ts';
import type { Markup } from './markup.ts';
import { html, NOTHING, withCode } from './markup.ts';
import type { ReportedRun } from './plugin.ts';
import { escapeInvisible } from './view/format.ts';

/** The excerpts of further places are collapsed. */
const OPEN_PLACES = 6;

const anchorOf = (cause: Cause, run: number, place: string): string =>
  `source-${String(run)}-${String(Object.keys(cause.source).indexOf(place))}`;

/** Returns one cell for each node. Together they draw an arrow, or a dot for a local step. */
function renderArrow(lanes: readonly string[], step: CauseStep | undefined): Markup[] {
  const [from, to] = [
    lanes.indexOf(step?.node ?? ''),
    lanes.indexOf(step?.peer ?? step?.node ?? ''),
  ];
  const [left, right] = [Math.min(from, to), Math.max(from, to)];
  const head = /^(?:refused|never|not)/.test(step?.problem ?? '') ? '✕' : to > from ? '►' : '◄';
  return lanes.map((_, lane) => {
    const sides = `${lane > left && lane <= right ? ' west' : ''}${lane >= left && lane < right ? ' east' : ''}`;
    const [sign, label] = lane === from ? ['●', 'from'] : lane === to ? [head, 'to'] : [];
    return html`<td class="track${sides}">
      ${sign && label ? html`<span role="img" aria-label="${label}">${sign}</span>` : NOTHING}
    </td>`;
  });
}

function renderStep(cause: Cause, step: CauseStep, run: number): Markup {
  const { text, reply, problem = '', place } = step;
  const link =
    place === undefined
      ? NOTHING
      : html`<a href="#${anchorOf(cause, run, place)}"
          >${escapeInvisible(shortPlace(cause, place))}</a
        >`;
  return html`${link}<code>${escapeInvisible(text)}</code>
    ${reply ? html`<code class="reply">⇒ ${escapeInvisible(reply)}</code>` : NOTHING}
    <strong>${escapeInvisible(problem)}</strong> ${describeRepeats(step)}`;
}

function renderSequence(record: ReportedRun, cause: Cause, run: number): Markup {
  const { change = '', passing } = cause.comparison ?? {};
  const steps = [...cause.steps, ...(passing?.steps ?? [])];
  const lanes = (record.nodeNames ?? []).filter((name) =>
    steps.some(({ node, peer }) => name === node || name === peer),
  );
  const renderRow = ({ when = '', text = '', step }: Partial<Line>, kind: string): Markup =>
    html`<tr class="${kind}">
      <td class="at">${when}</td>
      ${renderArrow(lanes, step)}
      <td>${step ? renderStep(cause, step, run) : withCode(escapeInvisible(text))}</td>
    </tr>`;
  const kindOf = ({ step, isFault, isFailure }: Line): string =>
    step?.problem ? 'troubled' : isFault ? 'injected' : isFailure ? 'decisive' : '';
  const lines = skipPrelude(
    storyLines(record),
    ({ text, isFailure }) =>
      isFailure || cause.values.some((value) => text.includes(showText(value))),
  );
  const instead = (passing?.steps ?? []).map((step) =>
    renderRow({ when: formatTime(step.atMs), step }, 'only-pass'),
  );
  return html`<table class="sequence">
    <thead>
      <tr>
        <th scope="col" class="at">Time</th>
        ${lanes.map((name) => html`<th scope="col" class="node">${escapeInvisible(name)}</th>`)}
        <th scope="col">Step</th>
      </tr>
    </thead>
    <tbody>
      ${lines.map((line) => renderRow(line, kindOf(line)))}
      ${instead.length === 0 ? NOTHING : renderRow({ text: `Instead, in the run that passes ${change}:` }, 'only-pass decisive')}
      ${instead}
    </tbody>
  </table>`;
}

/** Returns the class and the note of a line of source. */
function markOf(cause: Cause, place: string): readonly [kind: string, note: string] {
  const { comparison, windows } = cause;
  if (comparison?.failing.places.includes(place)) return ['only-failure', 'only in the failure'];
  if (comparison?.passing.places.includes(place)) return ['only-pass', 'only in the pass'];
  if (comparison?.underFault?.includes(place)) return ['injected', 'only under the fault'];
  const [opens, closes] =
    windows
      .map(({ after, before }) => [after?.place === place, before?.place === place])
      .find((sides) => sides.includes(true)) ?? [];
  if (opens || closes)
    return ['injected', `fault ${opens && closes ? 'during' : opens ? 'after' : 'before'} this`];
  if (comparison?.failing.steps[0]?.place === place) return ['injected', 'first difference'];
  return [placesOf(cause).includes(place) ? 'stepped' : '', ''];
}

/** Renders one listing for each file, in the order in which `places` first names them. */
function renderListings(cause: Cause, places: readonly string[], run: number): Markup[] {
  const known = [...new Set(places)]
    .filter((place) => Object.hasOwn(cause.source, place))
    .map(splitPlace);
  return [...new Set(known.map(([file]) => file))].map((file) => {
    const lines = known
      .flatMap(([other, line]) => (other === file ? line : []))
      .sort((a, b) => a - b);
    const items = lines.map((line, nth) => {
      const place = `${file}:${String(line)}`;
      const [kind, note] = markOf(cause, place);
      const text = escapeInvisible(cause.source[place]?.replaceAll('\t', '  ') ?? '');
      return html`<li
        id="${anchorOf(cause, run, place)}"
        value="${line}"
        class="${kind}${line - (lines[nth - 1] ?? line) > 1 ? ' resumed' : ''}"
      >
        <code>${text}</code>${note === '' ? NOTHING : html`<em>${note}</em>`}
      </li>`;
    });
    return html`<figure class="listing">
      <figcaption>${escapeInvisible(file)}</figcaption>
      <ol>
        ${items}
      </ol>
    </figure>`;
  });
}

export function renderCauseSection(record: ReportedRun, run: number): Markup {
  const { cause } = record;
  if (cause === undefined) return NOTHING;
  const places = placesOf(cause);
  const open = places.slice(0, OPEN_PLACES).flatMap(placesAround);
  const rest = places
    .filter((place) => !open.includes(place))
    .flatMap(placesAround)
    .filter((place) => !open.includes(place));
  const facts = evidenceOf(record).map(
    ([label, text]) =>
      html`<dt>${label}</dt>
        <dd>${withCode(text)}</dd>`,
  );
  const subject =
    cause.values.length === 0
      ? NOTHING
      : html` to <span>${joinWithAnd(cause.values.map(showText))}</span>`;
  return html`<div class="cause">
    <div>
      <h2>Evidence</h2>
      <dl class="evidence">${facts}</dl>
      <h2>What happens${subject}</h2>
      ${renderSequence(record, cause, run)}
      <p class="note">
        ${cause.omitted === 0 ? '' : `${pluralize(cause.omitted, 'more step')} did not fit.`}
        Polling, handshakes and repeated final reads are left out. The timeline below has all
        messages.
      </p>
    </div>
    <div>
      ${open.length === 0 ? NOTHING : html`<h2>Source</h2>`} ${renderListings(cause, open, run)}
      ${
        rest.length === 0
          ? NOTHING
          : html`<details>
              <summary>Source of the other steps</summary>
              ${renderListings(cause, rest, run)}
            </details>`
      }
    </div>
  </div>`;
}
