// Renders the states, the quoted output and the start commands of a run's servers.

import type { Quote } from '../../lab/narrative/threads.ts';
import { nodeName } from '../../lab/narrative/names.ts';
import type { StateTable } from '../../lab/run/observations.ts';
import type { RunRecord } from '../../lab/run/record.ts';
import type { Markup } from '../markup.ts';
import { html, NOTHING } from '../markup.ts';
import { escapeInvisible } from '../view/format.ts';

export function renderStates(states: StateTable | null): Markup {
  if (states === null) return NOTHING;
  const { columns, rows } = states;
  const heads = columns.map(
    ({ name, differs }) =>
      html`<th scope="col">${escapeInvisible(name)}${differs ? ' *' : ''}</th>`,
  );
  const renderCell = (text: string, column: number): Markup =>
    html`<td class="${columns[column]?.differs ? 'differs' : ''}">
      <code>${escapeInvisible(text)}</code>
    </td>`;
  const renderRow = ({ name, cells }: StateTable['rows'][number]): Markup =>
    html`<tr>
      <th scope="row">${escapeInvisible(name)}</th>
      ${cells.map(renderCell)}
    </tr>`;
  return html`<table class="states">
    ${
      columns.some(({ differs }) => differs)
        ? html`<caption>
            * differs between the rows
          </caption>`
        : NOTHING
    }
    <thead>
      <tr>
        <th scope="col">State</th>
        ${heads}
      </tr>
    </thead>
    <tbody>
      ${rows.map(renderRow)}
    </tbody>
  </table>`;
}

export function renderQuotes(heading: string, quotes: readonly Quote[]): Markup {
  if (quotes.length === 0) return NOTHING;
  const figures = quotes.map(
    ({ caption, lines }) =>
      html`<figure class="listing">
        <figcaption>${escapeInvisible(caption)}</figcaption>
        ${lines.length === 0 ? NOTHING : html`<pre>${lines.join('\n')}</pre>`}
      </figure>`,
  );
  return html`<h2>${heading}</h2>
    ${figures}`;
}

export function renderPrograms(record: RunRecord): Markup {
  const { programs = [], serverVersion } = record;
  if (programs.length === 0) return NOTHING;
  const renderFact = (name: string, text: string): Markup =>
    html`<dt>${escapeInvisible(name)}</dt>
      <dd><code>${escapeInvisible(text)}</code></dd>`;
  const variables = [...new Set(programs.flatMap((program) => program.variables))];
  return html`<h2>Servers</h2>
    <dl class="evidence servers">
      ${serverVersion === undefined ? NOTHING : renderFact('Version', serverVersion)}
      ${programs.map(({ command }, node) => renderFact(nodeName(record, node), command))}
      ${variables.length === 0 ? NOTHING : renderFact('Environment', variables.join(', '))}
    </dl>`;
}
