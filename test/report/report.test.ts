// Tests report HTML without a browser. A report must be self-contained, embed its data unchanged
// and escape all text from the history.

import { createHash } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import type { RunRecord } from '../../src/lab/run/record.ts';
import type { CampaignSummary } from '../../src/report/report.ts';
import { renderCampaignReport, renderRunReport } from '../../src/builtin/reports.ts';
import { buildRunView } from './with-plugin.ts';
import { NO_STATISTICS } from './statistics.ts';
import {
  LOST_WRITE,
  simulateRecord,
  STALE_READ,
  mixedFaultScenario,
  createUndecidedRun,
} from './records.ts';

const REPORT_OPTIONS = { command: 'npx linlab replay x.json', version: '0.1.0' };
const INJECTION_TEXTS = [
  '</script><img src=x onerror=alert(1)>',
  '<!-- <script>alert(2)</script>',
  '"><svg onload=alert(3)>',
  "' onmouseover='alert(4)",
  '\u202egnp.exe\u0000\ud800',
  '&lt;b&gt;',
];

/** Returns a run record whose keys, values and descriptions are replaced with `text`. */
function createRunWithText(text: string): RunRecord {
  const run = simulateRecord(STALE_READ, 'local-reads');
  const json = JSON.stringify({ ...run, trace: run.trace }, (name, value: unknown) => {
    if (name === 'key' || name === 'value' || name === 'output' || name === 'result') {
      return typeof value === 'string' ? text : value;
    }
    if (['system', 'explanation', 'anomaly', 'note', 'detail'].includes(name)) return text;
    return value;
  });
  return JSON.parse(json) as RunRecord;
}

/** Returns the first capture group of every match. */
function captureAll(page: string, pattern: RegExp): string[] {
  return [...page.matchAll(pattern)].map((match) => match[1] ?? '');
}

const parseEmbeddedData = (page: string): unknown[] =>
  captureAll(page, /<script type="application\/json"[^>]*>(.*?)<\/script>/gs).map(
    (text) => JSON.parse(text) as unknown,
  );

const roundTripJson = (value: unknown): unknown => JSON.parse(JSON.stringify(value)) as unknown;

describe('report escaping', () => {
  it.each(INJECTION_TEXTS)('renders %j as plain text', async (text) => {
    const run = createRunWithText(text);
    const page = await renderRunReport(run, {
      ...REPORT_OPTIONS,
      command: text,
      sound: run,
    });
    const harmlessPage = await renderRunReport(createRunWithText('harmless'), {
      ...REPORT_OPTIONS,
      command: 'harmless',
      sound: createRunWithText('harmless'),
    });
    // Ignore `<span>` tags, because their number depends on the number of words in the replay
    // command.
    const extractTags = (html: string): string[] =>
      (html.match(/<[a-z!/][^\s>]*/gi) ?? []).filter((tag) => !tag.endsWith('span'));
    expect(extractTags(page)).toEqual(extractTags(harmlessPage));
    expect(page).not.toMatch(/<img|<svg onload|<b>/);
    const outsideData = page.replace(/<script type="application\/json".*?<\/script>/gs, '');
    expect(outsideData.includes("' onmouseover='")).toBe(false);
    expect(page).not.toMatch(/[\u0000\u202e]|\ud800(?![\udc00-\udfff])/);
  });

  it('shows invisible characters as escape sequences', async () => {
    const page = await renderRunReport(createRunWithText('\u202egnp\u0000'), REPORT_OPTIONS);
    expect(page).toContain('\\u202egnp\\u0000');
  });
});

describe('report Content Security Policy', () => {
  it('allows only the embedded script and stylesheet, by hash', async () => {
    const page = await renderRunReport(simulateRecord(STALE_READ, null), REPORT_OPTIONS);
    const hash = (text: string): string => createHash('sha256').update(text).digest('base64');
    const policy = /Content-Security-Policy" content="([^"]*)"/.exec(page)?.[1] ?? '';
    const [script] = captureAll(page, /<script>(.*?)<\/script>/gs);
    const [style] = captureAll(page, /<style>(.*?)<\/style>/gs);
    expect(policy).toContain("default-src 'none'");
    // A larger bundle suggests a Node-only dependency. The schema library alone adds about 100 kB.
    expect(script?.length).toBeLessThan(130_000);
    expect(policy).toContain(`script-src 'sha256-${hash(script ?? '')}'`);
    expect(policy).toContain(`style-src 'sha256-${hash(style ?? '')}'`);
    expect(captureAll(page.replace(script ?? '', ''), /<(script|style)[ >]/g)).toHaveLength(3);
    expect(page).not.toMatch(/ style="| on[a-z]+="/);
  });

  it('references no external resources or network APIs', async () => {
    const page = await renderRunReport(simulateRecord(STALE_READ, null), REPORT_OPTIONS);
    const urls = page.match(/\b(?:https?|wss?|ftp):\/\/[^\s"'`)]*/g) ?? [];
    expect(new Set(urls)).toEqual(new Set(['http://www.w3.org/2000/svg']));
    expect(page).not.toMatch(/<link|<iframe|<object|<base|(?<!\.)\bsrc=|@import|url\((?!#)/);
    // PNG export sets an image source, but only to a data URL.
    expect(page).not.toMatch(/\.src=(?!.data:)/);
    expect(page).not.toMatch(
      /\b(fetch|XMLHttpRequest|WebSocket|EventSource|sendBeacon)\b|import\(/,
    );
  });
});

describe('embedded run data', () => {
  it('parses back to the original run view', async () => {
    for (const run of [
      simulateRecord(LOST_WRITE, 'volatile-acceptance'),
      createRunWithText('</script>\u2028é'),
    ]) {
      const page = await renderRunReport(run, REPORT_OPTIONS);
      expect(parseEmbeddedData(page)).toEqual([roundTripJson(buildRunView(run))]);
    }
  });

  it('renders identical HTML for the same run', async () => {
    const run = simulateRecord(mixedFaultScenario(3, 5), null);
    expect(await renderRunReport(run, REPORT_OPTIONS)).toBe(
      await renderRunReport(run, REPORT_OPTIONS),
    );
  });
});

describe('run report', () => {
  it('shows the anomaly, the conflicting operations and the replay command for a violation', async () => {
    const page = await renderRunReport(simulateRecord(STALE_READ, 'local-reads'), REPORT_OPTIONS);
    expect(page).toContain('returned a stale value');
    expect(page.match(/<tr class="conflict" data-op="\d">/g)).toHaveLength(3);
    expect(page).toMatch(/<span>npx<\/span> <span>linlab<\/span> <span>replay<\/span>/);
    expect(page).toContain('case 41 of seed 7');
  });

  it('labels an undecided run as unknown and suggests a larger check budget', async () => {
    const page = await renderRunReport(createUndecidedRun(), REPORT_OPTIONS);
    expect(page).toContain('<title>unknown: kvpaxos</title>');
    expect(page).toContain('It is unknown whether');
    expect(page).not.toMatch(/class="badge (violation|linearizable)"/);
    const text = page.replace(/<[^>]*>/g, '').replace(/\s+/g, ' ');
    expect(text).toMatch(
      /The checker stopped after 20 states, .*; \d of 3 keys (is|are) undecided/,
    );
    expect(text).toContain('npx linlab replay x.json --check-budget 200');
  });

  it.each([
    ['unknown', createUndecidedRun, '?'],
    ['passing', () => simulateRecord(mixedFaultScenario(4, 10), null), '✓'],
  ] as const)(
    'lists guarantee results that agree with the verdict (%s run)',
    async (_, createRun, sign) => {
      const page = await renderRunReport(createRun(), REPORT_OPTIONS);
      const table = /<table class="guarantees">.*?<\/table>/s.exec(page)?.[0] ?? '';
      expect(table.match(/[✓✗?] (holds|broken|not known)/g)).toHaveLength(7);
      for (const other of ['✓', '✗', '?']) expect(table.includes(other)).toBe(other === sign);
    },
  );

  it('shows operations and faults but no messages or replica events when the run has no trace', async () => {
    const page = await renderRunReport(
      simulateRecord(mixedFaultScenario(3, 5), null, false),
      REPORT_OPTIONS,
    );
    expect(parseEmbeddedData(page)).toMatchObject([
      { traced: false, messages: [], periods: [], events: [] },
    ]);
    expect(page).toContain('<summary>Operations ');
    expect(page).toContain('<summary>Faults ');
    expect(page).not.toContain('<summary>Messages ');
  });

  it('renders a run that has no operations', async () => {
    const page = await renderRunReport(
      simulateRecord({ ...STALE_READ, clients: [], faults: [] }, null),
      REPORT_OPTIONS,
    );
    expect(parseEmbeddedData(page)).toMatchObject([{ operations: [] }]);
  });
});

describe('campaign report', () => {
  const finding = {
    signature: 'stale-read',
    anomaly: 'stale-read',
    firstCase: 41,
    scenario: 'findings/stale-read.json',
    shrunk: { operations: 4, faults: 1, overrides: 0, replicas: 3, clients: 2 },
    shrinkRuns: 120,
    shrinkMs: 480,
    confirmed: { zeromq: true },
  };
  const campaign: CampaignSummary = {
    ...NO_STATISTICS,
    system: 'kvpaxos:local-reads',
    host: 'sim',
    seed: 7,
    cases: 200,
    casesPerSecond: 1200,
    operations: 8000,
    virtualSeconds: 310,
    verdicts: { linearizable: 190, violation: 10, unknown: 0 },
    findings: [finding, { ...finding, signature: 'other' }, { ...finding, signature: '<i>' }],
  };

  it('embeds each saved run with its own deep links', async () => {
    const findingReport = {
      record: simulateRecord(STALE_READ, 'local-reads'),
      extra: { ...REPORT_OPTIONS, sound: simulateRecord(STALE_READ, null) },
    };
    const page = await renderCampaignReport(
      campaign,
      [findingReport, null, findingReport],
      REPORT_OPTIONS,
    );
    expect(parseEmbeddedData(page)).toHaveLength(4);
    expect(page.match(/class="run"\s+id="run-\d"/g)).toHaveLength(4);
    expect(page).toContain('href="#run=2&amp;op=3"');
    expect(page).toContain('failed in 10 of 200 cases');
    expect(page).toContain('was not saved');
    expect(page).not.toContain('<i>');
    expect(page.match(/<h1>/g)).toHaveLength(1);
  });

  it('reports a pass when there are no findings', async () => {
    const verdicts = { linearizable: 200, violation: 0, unknown: 0 };
    const page = await renderCampaignReport(
      { ...campaign, verdicts, findings: [] },
      [],
      REPORT_OPTIONS,
    );
    expect(page).toContain('passed 200 of 200 cases');
    expect(page).toContain('<p class="badge linearizable">');
  });
});
