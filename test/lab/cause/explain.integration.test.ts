import { mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename } from 'node:path';
import { buildSync } from 'esbuild';
import { models } from 'linlab/porcupine';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { system as jobs } from '../../../examples/jobs.ts';
import { formatScenario, parseRun, parseScenario } from '../../../src/builtin/formats.ts';
import {
  narrateRun,
  renderRunReport,
  screenOf,
  summarizeVerdict,
  withPlugin,
} from '../../../src/builtin/reports.ts';
import type { RunRecord, Scenario, SystemUnderTest } from '../../../src/index.ts';
import { defineSystem, fresh } from '../../../src/index.ts';
import { withCause } from '../../../src/lab/cause/explain.ts';
import { evidenceOf } from '../../../src/lab/narrative/cause.ts';
import { withSystem } from '../../../src/lab/replay/execute.ts';
import { replayScenario } from '../../../src/lab/replay/replay.ts';
import { shrink } from '../../../src/lab/shrink/shrink.ts';
import { loadShrinkOptions } from '../../../src/lab/shrink/system-options.ts';
import { formatRun } from '../../../src/schemas/run.ts';
import { findAxeViolationsInBothThemes } from '../../report/axe.ts';
import { createPageOpener } from '../../support/chromium.ts';
import { findOverflowingElements } from '../../report/overflow.ts';
import { missing } from '../../support/prerequisites.ts';
import { lineOf, placeOf } from '../../systems/shared/line-of.ts';
import { scenarioWith } from '../../systems/simulated/systems.ts';
import { createCliHarness } from '../../cli/cli-harness.ts';
import { sampleOf } from '../../support/runs.ts';

const explain = async (system: SystemUnderTest, scenario: Scenario): Promise<RunRecord> =>
  (await replayScenario({ system, scenario, host: 'sim', isExact: true, needsCause: true })).record;

const causeLines = (record: RunRecord): string[] =>
  evidenceOf(withPlugin(record)).map(({ label, text }) => `${label}: ${text}`);

const add = (element: string) => ({ kind: 'add', element });

const [QUEUE, WORKER] = ['examples/jobs-server.mjs', 'examples/jobs-worker.mjs'];
const PLACES = {
  onSubmit: placeOf(QUEUE, 'submit:', QUEUE),
  onAck: placeOf(QUEUE, 'ack:', QUEUE),
  onRecord: placeOf(QUEUE, 'record:', QUEUE),
  take: placeOf(WORKER, "'take'", WORKER),
  ack: placeOf(WORKER, '`ack/', WORKER),
  record: placeOf(WORKER, '`record/', WORKER),
};

describe('a worker that crashes during an acknowledged job', () => {
  // The read only positions the crash.
  const scenario = scenarioWith([add('1.'), { kind: 'read', afterMs: 28 }], {
    replicas: 2,
    guarantees: ['at-least-once'],
    faults: [
      { kind: 'crash', target: 1, after: { event: 'answers', nth: 2 }, atMs: 0, forMs: 100 },
    ],
  });
  let record: RunRecord;
  beforeAll(async () => void (record = await explain(jobs, scenario)));

  it('has a window and a comparison that name its own lines, and fits a terminal', () => {
    const screen = screenOf(record, { width: 100 });
    const isCode = (line: string): boolean => /^[ >]+\d+ \| /.test(line);
    const [first, last] = [lineOf(WORKER, '`ack/').number, lineOf(WORKER, '`record/').number];
    const frame = readFileSync(WORKER, 'utf8')
      .split('\n')
      .map((text, index) => {
        const mark = [first, last].includes(index + 1) ? '>' : ' ';
        return `  ${mark} ${String(index + 1)} | ${text.trim()}`;
      });
    expect(screen.filter(isCode)).toEqual(frame.slice(first - 2, last + 1));
    const names = new Map(Object.entries(PLACES).map(([name, at]) => [basename(at), name]));
    const story = screen.filter((line) => !isCode(line)).join('\n');
    expect(story.replaceAll(/[\w-]+\.mjs:\d+/g, (at) => names.get(at) ?? at))
      .toMatchInlineSnapshot(`
      "✗ violation: lost (2 operations, 1 fault)
        Lost an acknowledged item: Item "1." was lost: n0 acknowledged it, but the final read at n0 does
        not return it. After all faults had ended, nothing changed for 60 s (\`settleMs\`).

        jobs on sim: 2 nodes and 1 client. final-n0 makes a final read, after all faults.
              0 ms  c0 invokes add "1."
            1.8 ms  n0 \`open, write, fsync, rename, fsync queue.json.new id:"1." results:[] …\`
                    (onSubmit)
            2.6 ms  c0 receives: null
           18.6 ms  worker0 → n0 \`POST /take\` ⇒ \`HTTP 200 "1."\` (take)
           19.7 ms  worker0 → n0 \`POST /ack/1.\` ⇒ \`HTTP 200 null\` (ack)
           19.8 ms  n0 \`open, write, fsync, rename, fsync queue.json.new jobs:[] results:[]\`
                    (onAck)
        30.6–32 ms  c0: read → []
             33 ms  worker0 crashes, for 100 ms, when the second operation has ended
            60.1 s  final-n0: read → []

        Window: the fault must start after worker0's \`POST /ack/1.\` (ack) and before
        worker0's \`POST /record/1.\` (record)
        Passing run: the scenario passes without the crash fault. That run continues with worker0 → n0
        \`POST /record/1.\` ⇒ \`HTTP 200 null\` (record), and then n0 \`open, write, fsync, rename,
        fsync queue.json.new jobs:[] results:["1."]\` (onRecord)"
    `);
  });

  it('is announced before the search for its cause, and survives an interrupt of it', async () => {
    const stop = new AbortController();
    const replay = await replayScenario({
      system: jobs,
      scenario,
      host: 'sim',
      needsCause: true,
      signal: stop.signal,
      onCause: () => stop.abort(),
    });
    expect([replay.verdict, replay.record.cause]).toEqual(['violation', undefined]);
  });

  it(
    'is replayed with its saved evidence until a program file changes',
    { tags: 'search' },
    async () => {
      const cli = createCliHarness();
      onTestFinished(cli.clear);
      for (const name of ['findings', 'runs']) mkdirSync(`${cli.folder}/${name}`);
      const file = `${cli.folder}/${cli.write('findings/01.json', formatScenario(record.scenario))}`;
      const replay = async (saved: RunRecord) => {
        cli.write('runs/01.run.json', formatRun(saved));
        const args = ['replay', file, '--system', 'examples/jobs.ts', '--exact'];
        const { stdout, stderr } = await cli.runWith({ cwd: process.cwd() }, ...args);
        expect(stdout).toContain(causeLines(record)[0]);
        return stderr.includes('looking for the cause');
      };
      const cause = record.cause as NonNullable<RunRecord['cause']>;
      expect(Object.keys(cause.digests ?? {})).toContain('examples/jobs-worker.mjs');
      const digests = { ...cause.digests, 'examples/jobs-worker.mjs': 'of an earlier version' };
      expect(await replay(record)).toBe(false);
      expect(await replay({ ...record, cause: { ...cause, digests } })).toBe(true);
      expect(await replay({ ...record, traceHash: '0'.repeat(16) })).toBe(true);
    },
  );

  it('gets no further run after the time limit', async () => {
    const running = { execute: () => expect.fail('a run started'), stop: async () => undefined };
    expect(await withCause({ system: jobs, running, record, msMax: -1 })).toBe(record);
  });

  it('follows the job, without polling or repeated final reads', () => {
    expect(record.cause?.steps).toMatchObject([
      {
        node: 'n0',
        text: expect.stringMatching(/write.*"1\."/),
        place: PLACES.onSubmit,
      },
      { node: 'worker0', peer: 'n0', text: 'POST /take', reply: 'HTTP 200 "1."' },
      { text: 'POST /ack/1.' },
      { place: PLACES.onAck },
    ]);
    expect(narrateRun(record).filter((line) => /s {2}final-n0/.test(line))).toHaveLength(1);
  });

  it('keeps the steps after the last operation that a rule names', () => {
    const judgement = { ...record.judgement, anomaly: 'rule:jobs run', core: [0] };
    expect(narrateRun({ ...record, judgement }, 60, false).join()).toContain('worker0 crashes');
  });

  it(
    'has a window between two file calls if the queue crashes, although it replies in the same instant',
    { tags: 'search' },
    async () => {
      const faults = [
        { kind: 'crash', target: 0, point: { call: 'rename', nth: 2 }, atMs: 0, forMs: 300 },
      ] as const;
      const background = scenarioWith([{ ...add('1.'), afterMs: 80 }], {
        replicas: 2,
        faults,
        backgroundMs: 2000,
      });
      expect((await explain(jobs, background)).cause?.windows).toMatchObject([
        {
          after: { place: PLACES.onAck },
          before: { place: PLACES.onRecord },
        },
      ]);
    },
  );

  it('has no source of a role that cannot crash', async () => {
    const { cause } = await explain({ ...jobs, nodeFaults: [['partition']] }, scenario);
    // A change to that role outdates the evidence too, so its file has a digest.
    const shown = JSON.stringify({ ...cause, digests: undefined });
    expect(shown).toContain('jobs-worker');
    expect(shown).not.toContain('jobs-server');
  });

  it('names the fault of a window if there are several, and then frames no line of it', () => {
    const twice = {
      ...record,
      scenario: { ...scenario, faults: [...scenario.faults, ...scenario.faults] },
      faultPeriods: [0, 1].map((fault) => ({ fault, fromMs: 30 + fault, toMs: 99, replica: 1 })),
    };
    expect(evidenceOf(withPlugin(twice))[0]).toMatchObject({
      text: expect.stringMatching(/^the crash fault of worker0 at 30 ms must start/),
      places: [],
    });
  });

  it('has the same trace hash while it is recorded', async () => {
    const outcome = await withSystem(jobs, 'sim', (sim) =>
      sim.execute(scenario, { recording: true }),
    );
    expect(outcome.traceHash).toBe(record.traceHash);
  });

  it('keeps its evidence in a run file', () => {
    expect(parseRun(formatRun(record), 'run.json').cause).toEqual(record.cause);
  });

  it('shrinks to one operation and a fault at a step', async () => {
    const options = { ...(await loadShrinkOptions(jobs)), scenario, signature: 'lost' };
    const shrunk = await withSystem(jobs, 'sim', ({ execute }) => shrink({ ...options, execute }));
    expect(parseScenario(formatScenario(shrunk.scenario), 'shrunk.json')).toMatchObject({
      clients: [{ operations: [{ operation: add('1.') }] }],
      faults: [{ kind: 'crash', point: { call: 'send' } }],
    });
  });

  it.skipIf(missing('chromium'))(
    'has an accessible report in which source stays text',
    async () => {
      const markup = '</code><img src=x>';
      const edited = parseRun(formatRun(record).replace('await sleep(20);', markup), 'run.json');
      const pages = await createPageOpener();
      try {
        const page = await pages.open(
          await renderRunReport(edited, { command: 'linlab', version: '1' }),
          '',
          { width: 390, keepInitialView: true },
        );
        expect(await page.locator('.listing').first().textContent()).toContain(markup);
        await page.getByRole('link', { name: basename(PLACES.ack) }).click();
        expect(await page.locator('li:target').textContent()).toContain(
          lineOf(WORKER, '`ack/').text.trim(),
        );
        expect([
          ...(await findOverflowingElements(page)),
          ...(await findAxeViolationsInBothThemes(page)),
          ...pages.errors,
        ]).toEqual([]);
      } finally {
        await pages.close();
      }
    },
  );
});

describe('replicas of a list', () => {
  const cwd = realpathSync(mkdtempSync(`${tmpdir()}/linlab-cause-`));
  afterAll(() => rmSync(cwd, { recursive: true }));
  const source = readFileSync(
    new URL('../../../examples/sync-server.mjs', import.meta.url),
    'utf8',
  );
  const systemOf = (entry: string, rest = {}) =>
    defineSystem({
      name: 'list',
      cwd,
      model: models.setall,
      operations: { add: { element: fresh() }, read: {} },
      guarantees: ['eventual'],
      nodes: 2,
      node: { entry, args: ({ id, port, nodes }) => [port, String(nodes[1 - id]?.url)] },
      perform: async ({ url }, operation) =>
        (
          await fetch(
            `${url}/items`,
            operation.kind === 'add' ? { method: 'POST', body: operation.element } : {},
          )
        ).json(),
      ...rest,
    });
  const outage = scenarioWith([{ ...add('1.'), afterMs: 10 }], {
    replicas: 2,
    faults: [{ kind: 'crash', target: 1, atMs: 0, forMs: 1000 }],
  });

  it.each(
    sampleOf([
      ['linked', 'mjs'],
      ['inline', 'mjs'],
      ['inline', 'cjs'],
    ] as const),
  )(
    'fold refused retries, and name the source through the %s map of a minified .%s file',
    { tags: 'sampled' },
    async (sourcemap, extension) => {
      writeFileSync(
        `${cwd}/list.ts`,
        source.replace('ATTEMPTS = 1', 'ATTEMPTS: number = 4').replace('30_000', '10'),
      );
      const [outfile, format] = [
        `${cwd}/dist/${sourcemap}.${extension}`,
        extension === 'mjs' ? 'esm' : 'cjs',
      ] as const;
      buildSync({ entryPoints: [`${cwd}/list.ts`], outfile, format, sourcemap, minify: true });
      const at = (marker: string): string => placeOf(`${cwd}/list.ts`, marker);
      expect((await explain(systemOf(outfile), outage)).cause).toMatchObject({
        steps: [{ problem: 'refused', place: at('fetch('), repeats: { times: 4 } }],
        comparison: {
          failing: { places: [at('sleep(10)')] },
          passing: { places: [at('return;')] },
        },
        source: { [at('sleep(10)')]: lineOf(`${cwd}/list.ts`, 'sleep(10)').text },
      });
    },
  );

  it('name the request that a partition cuts, and the reply that ends its window', async () => {
    writeFileSync(`${cwd}/list.mjs`, source);
    const [shape, point] = [
      { kind: 'isolate', target: 1 },
      { call: 'send', stack: [], node: 0 },
    ] as const;
    const faults = [
      { kind: 'partition', shape, point, connections: 'reset', atMs: 0, forMs: 100 },
    ] as const;
    const record = await explain(systemOf('list.mjs'), { ...outage, faults, backgroundMs: 100 });
    const { cause: _, ...unexplained } = record;
    expect(summarizeVerdict(unexplained)).not.toContain('crashed');
    expect(narrateRun(record).join()).toContain('just after `POST /sync 1.`');
    expect(causeLines(record).join()).toContain(
      `before n1's reply to \`POST /sync 1.\` (${placeOf(`${cwd}/list.mjs`, "end('null')")})`,
    );
  });

  it('follow the value that a rule names, and show no comparison if no similar run passes', async () => {
    writeFileSync(`${cwd}/list.mjs`, source);
    const system = systemOf('list.mjs', { rules: { never: () => expect.fail('2. is wrong') } });
    const record = await explain(
      system,
      scenarioWith([add('1.'), { ...add('2.'), afterMs: 50 }], { replicas: 2 }),
    );
    expect(record.cause).toMatchObject({ values: ['2.'], steps: [{ text: 'POST /sync 2.' }] });
    expect(causeLines(record)).toEqual([]);
  });

  it('get no verdict from a shortened wait on real processes', async () => {
    writeFileSync(`${cwd}/mute.mjs`, source.replace('ATTEMPTS = 1', 'ATTEMPTS = 0'));
    const outcome = await withSystem(
      systemOf('mute.mjs', { settleMs: 3_600_000, timeoutMs: 30_000 }),
      'live',
      (live) => live.execute({ ...outage, faults: [] }, { waitMsMax: 1 }),
    );
    expect(outcome.eventual).toMatchObject([
      { verdict: 'unknown', explanation: expect.stringContaining('waitMsMax') },
    ]);
  });
});
