// Renders the narrative of a run as a list of timestamped events.

import type { Narrative, NarrativeEvent } from '../lab/narrative/narrative.ts';
import type { Markup } from './markup.ts';
import { html, NOTHING, withCode } from './markup.ts';
import { escapeInvisible } from './view/format.ts';

function eventMarkup({ when, text, more }: NarrativeEvent): Markup {
  const details = more.map((line) => html`<span class="more">${escapeInvisible(line)}</span>`);
  return html`<li>
    <span class="when">${when}</span
    ><span class="text">${withCode(escapeInvisible(text))} ${details}</span>
  </li>`;
}

function renderList(title: string, lines: readonly string[]): Markup {
  if (lines.length === 0) return NOTHING;
  const items = lines.map((line) => html`<li>${escapeInvisible(line)}</li>`);
  return html`<h3>${title}</h3>
    <ul class="conflict">
      ${items}
    </ul>`;
}

export function renderNarrative({ about, setting, events, conflict, order }: Narrative): Markup {
  return html`<h2>What happens</h2>
    ${about === null ? NOTHING : html`<p class="about">${escapeInvisible(about)}</p>`}
    <p class="setting">${escapeInvisible(setting.join(' '))}</p>
    <ol class="story">
      ${events.map(eventMarkup)}
    </ol>
    ${renderList('Conflicting operations', conflict)}
    ${order.map((line) => html`<p class="setting">${escapeInvisible(line)}</p>`)}`;
}
