// Tests that a finding points only at lines about which a run has proved something.

import { mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import * as fc from 'fast-check';
import { kvModel } from 'linlab/porcupine';
import { afterAll, describe, expect, it } from 'vitest';
import { parseRun } from '../../../src/builtin/formats.ts';
import { renderRunReport, screenOf } from '../../../src/builtin/reports.ts';
import type { RunRecord, Scenario, SystemUnderTest } from '../../../src/index.ts';
import { defineSystem, deployedStore, fresh } from '../../../src/index.ts';
import { withSystem } from '../../../src/lab/replay/execute.ts';
import { replayScenario } from '../../../src/lab/replay/replay.ts';
import { formatRun } from '../../../src/schemas/run.ts';
import { findAxeViolationsInBothThemes } from '../../report/axe.ts';
import { createPageOpener } from '../../support/chromium.ts';
import { missing } from '../../support/prerequisites.ts';
import { lineOf } from '../../systems/shared/line-of.ts';
import { scenarioWith } from '../../systems/simulated/systems.ts';

const cwd = realpathSync(mkdtempSync(`${tmpdir()}/linlab-facts-`));
afterAll(() => rmSync(cwd, { recursive: true }));

const SOURCE = readFileSync(new URL('../../../examples/store-server.mjs', import.meta.url), 'utf8');
const key = fc.constant('x');
let stores = 0;

/** The example store, with one piece of its source replaced. */
function storeWith(find: string, replacement: string, options = {}, flags: string[] = []) {
  const entry = `store${++stores}.mjs`;
  writeFileSync(`${cwd}/${entry}`, SOURCE.replace(find, replacement));
  return defineSystem({
    name: 'store',
    cwd,
    model: kvModel,
    operations: { get: { key }, put: { key, value: fresh() } },
    node: { entry, args: ({ port, dir }) => [port, dir, ...flags], env: { TOKEN: 'secret' } },
    async perform({ url, signal }, operation) {
      const put = operation.kind === 'put' && { method: 'PUT', body: operation.value };
      const response = await fetch(`${url}/${operation.key}`, { ...put, signal });
      return response.status === 200 ? response.text() : null;
    },
    ...options,
  });
}

async function replay(system: SystemUnderTest, scenario: Scenario, host: 'sim' | 'live' = 'sim') {
  const request = { system, scenario, host, isExact: true, needsCause: true };
  const { record } = await replayScenario(request);
  return parseRun(formatRun(record), 'run.json');
}

const textOf = (record: RunRecord): string => screenOf(record).join('\n');
const framedIn = (record: RunRecord): string[] =>
  screenOf(record).flatMap((line) => /^ +> +\d+ \| *(.*)/.exec(line)?.[1] ?? []);

const PUT = { kind: 'put', key: 'x', value: '1.' };
const GET = { kind: 'get', key: 'x' };
const POWER_LOSS = {
  kind: 'power-loss',
  target: 0,
  atMs: 100,
  forMs: 10,
  lost: { sectors: [0, 99] },
};
const withFault = (fault: object, operations: Record<string, unknown>[] = [PUT]) =>
  scenarioWith(operations, { faults: [fault] as never, backgroundMs: 1000 });

describe('a code frame', () => {
  it('shows the caller of an assertion helper that has thrown', async () => {
    const store = storeWith(
      'values.set(key, value);',
      "function assertNew(key) { if (values.has(key)) throw new Error('old'); }\nassertNew(key);\nvalues.set(key, value);",
    );
    const record = await replay(store, scenarioWith([PUT, { ...PUT, value: '2.' }]));
    expect(framedIn(record)).toEqual(['assertNew(key);']);
  });

  it('shows a write that was acknowledged without a sync', async () => {
    const record = await replay(storeWith('', ''), withFault(POWER_LOSS));
    expect(textOf(record)).toMatch(/Not synced: n0 `write log .*"1\."/);
    expect(framedIn(record)).toEqual([expect.stringContaining('appendFileSync(log')]);
  });

  it('does not blame a lost write if the failure does not need its loss', async () => {
    const record = await replay(storeWith('new Map(lines', 'new Map([]'), withFault(POWER_LOSS));
    expect([record.judgement.verdict, framedIn(record)]).toEqual(['violation', []]);
  });

  it('is absent if only the coverage differs, which the report keeps closed', async () => {
    const store = storeWith(
      'const values =',
      'if (lines.length > 0)\n  lines.length = 0;\nconst values =',
      {},
      ['--synced'],
    );
    const record = await replay(
      store,
      withFault({ kind: 'crash', target: 0, atMs: 100, forMs: 10 }),
    );
    const { number } = lineOf(`${cwd}/store${stores}.mjs`, 'lines.length = 0');
    expect(record.cause?.comparison?.underFault).toContainEqual(
      expect.stringMatching(`:${number}$`),
    );
    expect(framedIn(record)).toEqual([]);
    expect(textOf(record)).not.toMatch(/Only the|only under/);
    const page = await renderRunReport(record, { command: 'linlab', version: '1' });
    expect(page).toMatch(/<details class="coverage">\s*<summary>Differences in coverage/);
    expect(page).not.toContain('<h2>Source</h2>');
  });
});

it('a finding neither blames nor tells a fault after its violation', async () => {
  const store = storeWith('values.set(key, value);', "if (value !== '1.') values.set(key, value);");
  // The first of these meets the connection that the fault has reset.
  const later = ['2.', '3.'].map((value) => ({ ...PUT, value, afterMs: 500 }));
  const { cause: _, ...record } = await replay(store, withFault(POWER_LOSS, [PUT, GET, ...later]));
  expect(record.faultPeriods).toHaveLength(1);
  expect(textOf(record)).toContain('x is absent');
  expect(textOf(record)).not.toMatch(/power|"2\."/);
});

it('a finding that cites a final read does not blame a fault after an earlier wrong read', async () => {
  const store = storeWith('values.set(key, value);', '');
  const { cause: _, ...record } = await replay(store, withFault(POWER_LOSS, [PUT, GET]));
  expect(textOf(record)).toContain('final-n0 then read x');
  expect(textOf(record)).not.toContain('lost power');
});

const FLAGS = `for (const name of ['a', 'b', 'flags', 'c', 'd'])
  if (!existsSync(\`\${directory}/log\`)) appendFileSync(\`\${directory}/\${name}\`, 'ok');
if (existsSync(\`\${directory}/log\`) && readFileSync(\`\${directory}/flags\`).length === 0) {
  console.log('Exception during startup:\\nbad flags\\nstopping');
  process.exit(1);
}
const log =`;

it.for(['sim', 'live'] as const)(
  'on %s, a node that cannot restart shows its whole error, and first the lost file that it opened',
  { timeout: 120_000 },
  async (host, { skip }) => {
    if (host === 'live' && missing('fuse')) skip();
    const options = { readyWithinMs: 3000, faults: ['power-loss'], version: 'store 1.2' };
    const store = storeWith('const log =', FLAGS, options, ['--synced']);
    const fault = {
      ...POWER_LOSS,
      after: { event: 'answers', nth: 1 },
    };
    const record = await replay(store, withFault(fault), host);
    expect(textOf(record)).toContain('it loses writes to {dir}/flags, ');
    expect(textOf(record)).toMatch(
      /first at .*:\n +Exception during startup:\n +bad flags\n*(?!.*stopping)/,
    );
    const page = await renderRunReport(record, { command: 'linlab', version: '1' });
    expect(page).not.toContain('secret');
    for (const fact of ['store 1.2', 'env TOKEN=… ', '<code>TOKEN</code>'])
      expect(page.includes(fact), fact).toBe(host === 'live');
  },
);

describe('a violated invariant', () => {
  const store = storeWith('', '', {
    nodes: 2,
    state: async ({ url }: { url: string }) => ({
      up: true,
      x: await (await fetch(`${url}/x`)).text(),
    }),
    invariants: {
      equal: (nodes: { state: { x: string } }[]) =>
        new Set(nodes.map(({ state }) => state.x)).size === 1,
    },
  });
  const scenario = scenarioWith([{ ...PUT, value: '<b>1.', afterMs: 60 }], { replicas: 2 });

  it('is printed once, as a table', async () => {
    const lines = screenOf(await replay(store, scenario));
    expect(lines.slice(1, 8).join('\n')).toMatchInlineSnapshot(`
      "  At 105 ms the invariant "equal" is violated.

                   up    x *
        n0 before  true  ''
        n0         true  '<b>1.'
        n1         true  ''
        * differs between the rows"
    `);
    expect(lines.join()).not.toContain('n0 has');
  });

  it.skipIf(missing('chromium'))('has a report whose rows select their steps', async () => {
    const report = await renderRunReport(await replay(store, scenario), {
      command: 'x',
      version: '1',
    });
    const pages = await createPageOpener();
    try {
      const page = await pages.open(report, '', { keepInitialView: true });
      expect(await page.locator('.states .differs').allInnerTexts()).toContain("'<b>1.'");
      expect(await findAxeViolationsInBothThemes(page)).toEqual([]);
      for (const [row, item] of [
        ['put x', 'op=0'],
        ['is violated', 'event=0'],
      ] as const) {
        await page.locator('.sequence tr', { hasText: row }).first().locator('td').last().click();
        await page.waitForURL((url) => url.hash.includes(item));
        await page.locator('#run-0 .plot .selected').first().waitFor({ state: 'attached' });
      }
      expect(pages.errors).toEqual([]);
    } finally {
      await pages.close();
    }
  });
});

it('the deployed store describes its messages and records', async () => {
  const scenario = scenarioWith([PUT], { replicas: 3 });
  const { recording } = await withSystem(deployedStore(), 'sim', (sim) =>
    sim.execute(scenario, { recording: true }),
  );
  const steps = recording?.steps.map(({ label, text }) => `${label} ${text}`).join('\n');
  expect(steps).toMatch(/^accept \d+\.\d #\d+ \[put "x" "1\."\]/m);
  expect(steps).toMatch(/^write segment-\d+ acceptance \d+\.\d #\d+ \[put "x" "1\."\]/m);
  expect(steps).not.toContain('LLw');
});
