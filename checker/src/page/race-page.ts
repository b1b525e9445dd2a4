/**
 * Renders a `race()` failure as a self-contained HTML page. Its sequence diagram shows each
 * client's calls and how long each request and response was in flight.
 */

import { escapeHtml } from './markup.ts';
import type { RaceFile, SavedFinding, SequenceDiagram, SequenceDiagramRow } from './race-file.ts';
import { CAUSE_TITLE } from './race-file.ts';
import { STYLE } from './style.ts';

const LANE_WIDTH = 84;
const ROW_HEIGHT = 26;
/** The height of each further line of a row. */
const LINE_HEIGHT = 17;
const HEADER_HEIGHT = 34;
/** The width of one label character, in pixels. */
const CHARACTER_WIDTH = 7.9;

/** All diagrams of a page share this marker. */
const ARROW_HEAD =
  '<svg class="shared" width="0" height="0" aria-hidden="true"><marker id="head" viewBox="0 0 8 8" refX="7" refY="4" ' +
  'markerWidth="7" markerHeight="7" orient="auto"><path d="M0 0 8 4 0 8z"/></marker></svg>';

const DIAGRAM_STYLE = `
.shared { position: absolute; }
section { border-top: 1px solid var(--line); margin-top: 2rem; }
li a { color: inherit; text-decoration-color: var(--bar); }
li, h2, .verdict { overflow-wrap: anywhere; }
.scene { overflow-x: auto; }
.scene svg { font: 13px ui-monospace, monospace; display: block; }
.scene text { fill: var(--ink); white-space: pre; }
.scene .lane { stroke: var(--line); }
.scene .busy { fill: var(--bar); }
.scene .way { stroke: var(--soft); stroke-width: 1.5; fill: none; marker-end: url(#head); }
.scene .answer { stroke-dasharray: 5 3; }
#head path { fill: var(--soft); }
.scene .timer { fill: var(--select); }
.scene .soft { fill: var(--soft); }
.replay { white-space: pre-wrap; overflow-wrap: anywhere; }
.scene .end { font-weight: 650; }
pre { white-space: pre; overflow-x: auto; font: 13px/1.45 ui-monospace, monospace; }
`;

/**
 * Renders a saved `race()` failure as a self-contained HTML page with a sequence diagram.
 *
 * @example
 * ```ts
 * const file = 'race-failures/the-cache.json';
 * const html = renderRace(parseRaceFile(readFileSync(file, 'utf8'), file));
 * ```
 */
export function renderRace(file: RaceFile): string {
  const { name, others } = file;
  return `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'">
<title>${escapeHtml(`race: ${name}`)}</title>
<style>${STYLE}${DIAGRAM_STYLE}</style>
</head>
<body>
${ARROW_HEAD}
<main>
<h1>${escapeHtml(name)}</h1>
${others.length === 0 ? renderFinding(file) : renderFindings([file, ...others])}
</main>
</body>
</html>
`;
}

const renderText = (text: string): string =>
  escapeHtml(text).replaceAll(/`([^`]+)`/g, '<code>$1</code>');

function renderFindings(findings: readonly SavedFinding[]): string {
  const titles = findings.map(({ summary }) => renderText(summary));
  const links = titles.map((title, at) => `<li><a href="#finding-${at + 1}">${title}</a></li>`);
  const sections = findings.map(
    (finding, at) =>
      `<section id="finding-${at + 1}">\n<h2>${at + 1}. ${titles[at]}</h2>\n${renderFinding(finding, at > 0)}\n</section>`,
  );
  return `<p>${findings.length} findings, worst first:</p>\n<ol>${links.join('')}</ol>\n${sections.join('\n')}`;
}

function renderFinding({ replay, message, scene }: SavedFinding, isFolded = false): string {
  const [headline = ''] = message;
  const text = `<pre>${escapeHtml(message.join('\n'))}</pre>`;
  const start = message.indexOf(CAUSE_TITLE);
  const lines = start < 0 ? [] : message.slice(start, message.indexOf('', start));
  const cause = start < 0 ? '' : `<pre>${escapeHtml(lines.join('\n'))}</pre>\n`;
  return `<p class="verdict violation">${renderText(headline)}</p>
${scene === null ? text : `${cause}<details${isFolded ? '' : ' open'}><summary>Sequence diagram</summary>${renderDiagram(scene)}</details>\n<details><summary>Test output</summary>${text}</details>`}
<p>To reproduce the failure, pass this string to <code>race()</code> as the <code>replay</code> option:</p>
<pre class="replay">${escapeHtml(replay)}</pre>`;
}

function renderDiagram({ clients, rows }: SequenceDiagram): string {
  const dependencies = new Set(rows.flatMap(({ of = '' }) => (of === '' ? [] : [of])));
  const lanes = [...clients, ...dependencies];
  const x = (lane: string): number => LANE_WIDTH / 2 + lanes.indexOf(lane) * LANE_WIDTH;
  const texts = rows.map((row) => formatRow(row).split('\n'));
  let bottom = HEADER_HEIGHT;
  const tops = texts.map(({ length }) => {
    const top = bottom;
    bottom += ROW_HEIGHT + (length - 1) * LINE_HEIGHT;
    return top;
  });
  const y = (row: number): number => (tops[row] ?? 0) + ROW_HEIGHT / 2;
  const labelX = lanes.length * LANE_WIDTH + 8;
  const longest = Math.max(0, ...texts.flat().map(({ length }) => length));
  const width = Math.ceil(labelX + longest * CHARACTER_WIDTH + 8);
  const laneHeaders = lanes.map(
    (lane) =>
      `<text x="${x(lane)}" y="20" text-anchor="middle">${escapeHtml(lane)}</text>` +
      `<line class="lane" x1="${x(lane)}" x2="${x(lane)}" y1="${HEADER_HEIGHT - 6}" y2="${bottom}"/>`,
  );
  const bars = findCallSpans(rows).map(
    ([from, to]) =>
      `<rect class="busy" x="${x(rows[from]?.client ?? '') - 4}" y="${y(from)}" width="8" ` +
      `height="${(to === null ? bottom : y(to)) - y(from)}" rx="3"/>`,
  );
  const lines = rows.map((row, rowIndex) => {
    const kind = row.kind === 'end' ? 'end' : row.kind === 'call' ? 'call' : 'soft';
    const labels = (texts[rowIndex] ?? []).map(
      (text, line) =>
        `<text class="${kind}" x="${labelX}" y="${y(rowIndex) + 4 + line * LINE_HEIGHT}">${escapeHtml(text)}</text>`,
    );
    return labels.join('') + renderEventMarker(row, rowIndex, x, y);
  });
  return (
    `<div class="scene"><svg width="${width}" height="${bottom + 8}" role="img" ` +
    `aria-label="Sequence diagram of the failure; a text version follows">` +
    `${[...laneHeaders, ...bars, ...lines].join('')}</svg></div>`
  );
}

/** Renders an arrow for a message, or a dot for a timer. */
function renderEventMarker(
  { kind, client, of = client, since }: SequenceDiagramRow,
  rowIndex: number,
  x: (lane: string) => number,
  y: (row: number) => number,
): string {
  if (kind === 'timer')
    return `<circle class="timer" cx="${x(client)}" cy="${y(rowIndex)}" r="5"/>`;
  if (kind !== 'question' && kind !== 'answer' && kind !== 'push') return '';
  const [from, to] = kind === 'question' ? [client, of] : [of, client];
  const sendRow = since === undefined ? rowIndex : since;
  return `<path class="way ${kind}" d="M${x(from)} ${y(sendRow)}L${x(to)} ${y(rowIndex)}"/>`;
}

const ROW_SYMBOLS: Readonly<Record<SequenceDiagramRow['kind'], string>> = {
  call: '',
  question: '→ ',
  answer: '← ',
  push: '← ',
  timer: '◷ ',
  end: '⇒ ',
  open: '⋮ ',
};

const formatRow = ({ client, kind, text }: SequenceDiagramRow): string =>
  `${client}  ${ROW_SYMBOLS[kind]}${text.replace(/^⇒ /, '').replaceAll('\n', '\n   ')}`;

/** Returns the start and end row of each call. The end is null if the call never returns. */
function findCallSpans(
  rows: readonly SequenceDiagramRow[],
): readonly (readonly [number, number | null])[] {
  return rows.flatMap(({ kind, client }, from) => {
    if (kind !== 'call') return [];
    const to = rows.findIndex(
      (row, rowIndex) => rowIndex > from && row.client === client && row.kind === 'end',
    );
    return [[from, to < 0 ? null : to]];
  });
}
