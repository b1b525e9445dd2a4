// Renders the legend of a run's timeline. Symbols always differ in shape, so readers do not have to
// rely on color.

import type { Markup } from './markup.ts';
import { html } from './markup.ts';
import { failureView } from './view/failure-view.ts';
import type { DeliveryView, MessageView, OperationView, RunView } from './view/run-view.ts';
import { lifelineLegend } from './lifeline-legend.ts';

/**
 * A legend entry: whether the diagram uses the symbol, the symbol's CSS class, and its description.
 */
type Entry = readonly [used: boolean, kind: string, description: string];

function operationEntries({ operations, stuck }: RunView): Entry[] {
  const some = (test: (operation: OperationView) => boolean): boolean => operations.some(test);
  return [
    [some(({ outcome }) => outcome === 'ok'), 'ok', 'ok: succeeded'],
    [some(({ outcome }) => outcome === 'fail'), 'fail', 'fail: struck through, no effect'],
    [
      some(({ outcome }) => outcome === 'info'),
      'info',
      'info: jagged end, outcome unknown, client gave up at the tick',
    ],
    [
      some(({ outcome }) => outcome === 'open'),
      'open',
      'pending: pointed end, unfinished when the run ended',
    ],
    [some(({ inConflict }) => inConflict), 'conflict', 'flag: part of the violation'],
    [some(({ order }) => order !== null), 'point', 'linearization point'],
    [(stuck?.beginning.length ?? 0) > 0, 'begin', 'position in the longest linearizable prefix'],
    [(stuck?.next.length ?? 0) > 0, 'stuck', 'cannot come next'],
  ];
}

const isLost = ({ fate }: DeliveryView): boolean => fate !== 'delivered' && fate !== 'under-way';

function messageEntries({ messages }: RunView): Entry[] {
  const some = (test: (message: MessageView) => boolean): boolean => messages.some(test);
  return [
    [some(({ legs }) => legs.length === 0 || legs.some(isLost)), 'lost', 'ends in ×: lost'],
    [some(({ delayMs }) => delayMs > 0), 'late', 'two cross strokes: delayed'],
    [some(({ legs }) => legs.length > 1), 'again', 'dotted: duplicated, arrives again'],
    [
      some(({ legs }) => legs.some(({ fate }) => fate === 'under-way')),
      'way',
      'long dashes, no arrowhead: in flight when the run ended',
    ],
    [some(({ because }) => because === 'override'), 'override', 'changed by an override'],
  ];
}

const entriesOf = (view: RunView): Entry[] => [
  ...operationEntries(view),
  ...lifelineLegend(view),
  ...messageEntries(view),
];

/**
 * Renders an entry for each symbol that the run uses. A CSS class identifies the entries that also
 * apply to the failure-only view.
 */
export function renderLegend(view: RunView): Markup {
  const failure = failureView(view);
  const failureEntries = failure === null ? [] : entriesOf(failure);
  const items = entriesOf(view).flatMap(([isUsed, kind, description], index) => {
    if (!isUsed) return [];
    const scopeClass = failureEntries[index]?.[0] === true ? 'of-failure' : 'of-run';
    return html`<li class="${scopeClass}">
      <span class="key ${kind}" aria-hidden="true"></span>${description}
    </li>`;
  });
  return html`<ul class="legend" aria-label="Legend">
    ${items}
  </ul>`;
}
