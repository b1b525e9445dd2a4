/** Renders the result of `checkTransactions` as a self-contained HTML page. */

import type { Dependency } from '../internal/index.ts';
import type { IsolationResult, TransactionAnomaly } from '../index.ts';
import {
  ISOLATION_LEVELS,
  formatMicroOperation,
  formatTransactionName,
} from '../internal/index.ts';
import { escapeHtml, renderNotes } from './markup.ts';
import { STYLE } from './style.ts';

const LABELS = {
  valid: 'satisfied',
  'no-anomaly-found': 'no anomaly found',
  violation: 'violated',
  unknown: 'unknown',
} as const;

const BOX_WIDTH = 330;
const LINE_LENGTH_MAX = 42;
const BOX_GAP = 70;
const LINE_HEIGHT = 19;
const STEPS_SHOWN = 8;
/** The space below the boxes, for the arrows that do not join neighbors. */
const MARGIN = 44;

const DIAGRAM_STYLE = `
svg.cycle { font: 13px system-ui, sans-serif; display: block; }
svg.cycle text { fill: var(--ink); }
svg.cycle rect { fill: none; stroke: var(--soft); }
svg.cycle .name { font-weight: 650; }
svg.cycle .edge { fill: none; stroke: var(--core); stroke-width: 1.6; marker-end: url(#head); }
svg.cycle .rw { stroke-dasharray: 6 3; }
svg.cycle .kind, svg.cycle marker path { fill: var(--core); font-weight: 650; }
`;

const truncateLine = (line: string): string =>
  line.length > LINE_LENGTH_MAX ? `${line.slice(0, LINE_LENGTH_MAX - 1)}…` : line;

const leftOf = (index: number): number => 2 + index * (BOX_WIDTH + BOX_GAP);

function renderEdge({ from, to, kind }: Dependency, bottom: number): string {
  const isNext = to === from + 1;
  const [start, end] = isNext
    ? [leftOf(from) + BOX_WIDTH, leftOf(to)]
    : [leftOf(from) + BOX_WIDTH / 2, leftOf(to) + BOX_WIDTH / 2];
  const path = isNext
    ? `M${start} 34H${end - 2}`
    : `M${start} ${bottom}v${MARGIN / 2}H${end}V${bottom + 2}`;
  return `<path class="edge ${kind}" d="${path}"/><text class="kind" text-anchor="middle" x="${(start + end) / 2}" y="${isNext ? 26 : bottom + MARGIN - 6}">${kind}</text>`;
}

/** Returns an SVG element that shows the transactions of an anomaly side by side, joined by its dependencies. */
function renderAnomalyDiagram({ title, transactions, dependencies }: TransactionAnomaly): string {
  const texts = transactions.map((transaction, index) => {
    const steps = transaction.steps.map(formatMicroOperation);
    const shown =
      steps.length > STEPS_SHOWN
        ? [...steps.slice(0, STEPS_SHOWN - 1), `and ${steps.length - STEPS_SHOWN + 1} more steps`]
        : steps;
    return [formatTransactionName(transaction, index), ...shown];
  });
  const bottom =
    2 + LINE_HEIGHT * (1 + texts.reduce((most, { length }) => Math.max(most, length), 2));
  const boxes = texts.map((lines, index) => {
    const rows = lines.map(
      (line, row) =>
        `<text ${row === 0 ? 'class="name" ' : ''}x="${leftOf(index) + 10}" y="${24 + row * LINE_HEIGHT}">${escapeHtml(truncateLine(line))}</text>`,
    );
    return `<rect x="${leftOf(index)}" y="2" width="${BOX_WIDTH}" height="${bottom - 2}" rx="8"/>${rows.join('')}`;
  });
  const edges = dependencies.map((dependency) => renderEdge(dependency, bottom));
  return (
    `<svg class="cycle" width="${leftOf(texts.length) - BOX_GAP + 2}" height="${bottom + (edges.length > 0 ? MARGIN : 4)}" role="img" aria-label="${escapeHtml(`Diagram of ${title}`)}">` +
    '<marker id="head" viewBox="0 0 8 8" refX="7" refY="4" markerWidth="7" markerHeight="7" orient="auto"><path d="M0 0 8 4 0 8z"/></marker>' +
    `${boxes.join('')}${edges.join('')}</svg>`
  );
}

function renderAnomaly(anomaly: TransactionAnomaly): string {
  const items = anomaly.dependencies.map(
    ({ from, to, kind, sentence }) =>
      `<li><b>T${from + 1} → T${to + 1} (${kind})</b>: ${escapeHtml(sentence)}</li>`,
  );
  return `<h2>${escapeHtml(anomaly.title)}</h2>
<div class="wide" tabindex="0">${renderAnomalyDiagram(anomaly)}</div>
${items.length === 0 ? '' : `<ul>${items.join('')}</ul>`}
<p>${escapeHtml(anomaly.summary)} <span class="soft">The weakest level that forbids this is ${anomaly.level}.</span></p>`;
}

/**
 * Renders a page with the verdict, a diagram of each anomaly, and the verdict for every level.
 * `notes` are lines to show below the verdict. Default: `[]`.
 */
export function renderIsolationPage(
  title: string,
  result: IsolationResult,
  notes: readonly string[] = [],
): string {
  const { verdict, isolation, workload, levels, anomalies, allowedAnomalies, counts } = result;
  const classOf = (each: string): string =>
    `verdict ${each === 'violation' ? each : each === 'unknown' ? '' : 'linearizable'}`;
  const rows = ISOLATION_LEVELS.map(
    (level) =>
      `<tr><td>${level}</td><td class="${classOf(levels[level])}">${LABELS[levels[level]]}</td></tr>`,
  );
  const allowed = `<details><summary>Anomalies that ${isolation} allows</summary>${allowedAnomalies.map(renderAnomaly).join('\n')}</details>`;
  return `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'">
<title>${escapeHtml(title)}</title>
<style>${STYLE}${DIAGRAM_STYLE}</style>
</head>
<body>
<main>
<h1>${escapeHtml(title)}</h1>
<p class="${classOf(verdict)}">${isolation}: ${LABELS[verdict]}</p>
<p class="soft">${workload} transactions: ${counts.committed} committed, ${counts.aborted} aborted, ${counts.indeterminate} indeterminate.</p>${renderNotes(notes)}
${anomalies.map(renderAnomaly).join('\n')}
<h2>Isolation levels</h2>
<table><tr><th>Level</th><th>Result</th></tr>${rows.join('')}</table>
${allowedAnomalies.length === 0 ? '' : allowed}
</main>
</body>
</html>
`;
}
