import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { CustomFault } from '../../../src/index.ts';
import { runCampaign, testSystem } from '../../../src/index.ts';
import { describeExits, reachOf } from '../../../src/lab/campaign/statistics/reach.ts';
import type { Fault } from '../../../src/lab/faults/fault.ts';
import { narrateRun } from '../../../src/builtin/reports.ts';
import { around, AT, fragile, runOn, TOTAL_LOSS } from '../server/fragile.ts';

const PAUSE: Fault = { kind: 'pause', ...AT };

describe('a node that cannot restart', () => {
  it('is a finding with its error if it survives a plain restart', async () => {
    const { judgement } = await runOn('sim', fragile('header'), around([TOTAL_LOSS]));
    expect(judgement.anomaly).toBe('liveness');
    expect(judgement.explanation).toMatch(/n0 cannot restart.*"fatal: the header is damaged"/);
  });

  it('is a finding if it never becomes ready', async () => {
    const system = fragile('hangs', { readyWithinMs: 1000 });
    const { judgement } = await runOn('sim', system, around([TOTAL_LOSS]));
    expect(judgement.anomaly).toBe('liveness');
    expect(judgement.explanation).toContain('n0 cannot restart: it was not ready after');
  });

  it('gets no verdict if a plain restart fails too', async () => {
    const { judgement } = await runOn('sim', fragile('once'), around([{ kind: 'crash', ...AT }]));
    expect(judgement.verdict).toBe('unknown');
    expect(judgement.explanation).toContain('does not survive a plain restart either');
  });

  it('passes if a later attempt succeeds', async () => {
    const { judgement } = await runOn(
      'sim',
      fragile('lock', { exitsOnPurpose: true }),
      around([{ kind: 'crash', ...AT }]),
    );
    expect(judgement.verdict).toBe('linearizable');
  });
});

describe('a process that exits by itself', () => {
  it('is restarted after a fault, and the pass names the exit', async () => {
    const planned = around([PAUSE], 'exit');
    const { judgement, outcome } = await runOn(
      'sim',
      fragile('safe', { exitsOnPurpose: true }),
      planned,
    );
    expect(judgement.verdict).toBe('linearizable');
    expect(describeExits(reachOf(planned, outcome))).toEqual([
      'n0 exited with exit code 1 and was restarted: fatal: the database is gone',
    ]);
  });

  it('reports the time of an exception after a restart', async () => {
    const { outcome } = await runOn(
      'sim',
      fragile('safe'),
      around([{ kind: 'crash', ...AT }], 'throw'),
    );
    expect(outcome.failures[0]?.atMs).toBeGreaterThan(1000);
  });

  it('makes the rules start again if it exits while they are checked', async () => {
    const system = fragile('safe', {
      exitsOnPurpose: true,
      setup: () => ({ isFirst: true }),
      settleMs: 100,
      rules: {
        async 'x is kept'({ nodes: [{ url }], context }) {
          const state = context as { isFirst: boolean };
          if (state.isFirst) await fetch(`${url}/y/exit`);
          state.isFirst = false;
          expect(await (await fetch(`${url}/x`)).json()).toBe('a');
        },
      },
    });
    const { outcome } = await runOn('sim', system, around([PAUSE]));
    expect(outcome.activity?.exits).toBeDefined();
    expect([outcome.undecided, outcome.complaint]).toEqual([undefined, undefined]);
  });

  it.for([
    ['safe', 'crash'],
    ['forgets', 'lost-write'],
  ] as const)('reports an uncaught exception of the %s store as %s', async ([mode, anomaly]) => {
    const { judgement, outcome } = await runOn('sim', fragile(mode), around([], 'throw'));
    expect(judgement.anomaly).toBe(anomaly);
    expect(outcome.failures).toMatchObject([{ kind: 'crash', isRestarted: true }]);
  });
});

it('a default campaign finds a lost rename, names the missing sync and saves the files', async () => {
  const out = mkdtempSync(join(tmpdir(), 'linlab-'));
  onTestFinished(() => rmSync(out, { recursive: true }));
  const system = { ...fragile('rename'), hosts: ['sim'] as const };
  await expect(testSystem(system, { seed: 1, cases: 20, out })).rejects.toThrow(
    'it undoes the rename of {dir}/next to {dir}/x, because no fsync of the directory had followed',
  );
  const report = readFileSync(join(out, 'report.html'), 'utf8');
  const links = [...report.matchAll(/href="(nodes\/[^"]*)"/g)].map(([, path = '']) => path);
  expect(links.map((path) => path.replace(/^nodes\/.*?\//, ''))).toEqual(['n0.log', 'n0/']);
  expect(readdirSync(join(out, links[1] ?? ''))).toEqual(['x']);
});

describe('damage', () => {
  const damages = [0, 1].map((target): Fault => ({ kind: 'damage', ...AT, target }));
  // The nodes share no data, so only the first one's results are meaningful.
  const model = { name: 'anything', init: () => null, step: () => null };

  it('strikes only a minority, which may refuse to start', async () => {
    const system = fragile('checksum', { nodes: 3, model, exitsOnPurpose: ['damage'] });
    const { judgement, outcome } = await runOn('sim', system, around(damages));
    expect(judgement.verdict).toBe('linearizable');
    expect(outcome.faultPeriods).toMatchObject([
      { replica: 0, losses: ['it inverts 1 byte of {dir}/x at offset 0'] },
    ]);
    expect(outcome.log?.[0]?.text).toBe('fatal: a checksum is wrong');
  });

  it('exposes a node that serves damaged data', async () => {
    const { record } = await runOn('sim', fragile('safe', { nodes: 3 }), around(damages));
    expect(record.judgement.anomaly).toBe('value-never-written');
    const losses = record.faultPeriods?.flatMap(({ losses = [] }) => losses) ?? [];
    expect(losses).toHaveLength(1);
    expect(narrateRun(record).join()).toContain(losses[0]);
  });

  it('has no effect on a single node', async () => {
    const { outcome } = await runOn('sim', fragile('safe'), around(damages.slice(0, 1)));
    expect(outcome.ineffectiveFaults?.[0]?.reason).toContain('needs three nodes');
  });
});

describe('a custom fault', () => {
  const custom: Fault = { kind: 'custom', name: 'mine', ...AT };
  const run = (mine: CustomFault, faults = [custom]) =>
    runOn('sim', fragile('safe', { customFaults: { mine } }), around(faults));

  it('is generated beside the listed faults, and shrunk', async () => {
    const erase: CustomFault = {
      async apply({ node, stop }) {
        await stop();
        rmSync(`${node.dir}/x`, { force: true });
      },
    };
    const system = fragile('safe', { faults: ['pause'], customFaults: { erase } });
    const { findings } = await runCampaign({
      system: { ...system, hosts: ['sim'] },
      seed: 1,
      casesMax: 20,
      findingsMax: 1,
    });
    expect(findings[0]?.scenario.faults).toMatchObject([{ kind: 'custom', name: 'erase' }]);
  });

  it('is undone after a failed action, until the undo succeeds', async () => {
    const calls = new WeakMap<object, number>();
    const { judgement, outcome } = await run({
      apply: () => Promise.reject(new Error('no leader')),
      undo({ stop }) {
        calls.set(stop, (calls.get(stop) ?? 0) + 1);
        if (calls.get(stop) !== 3) throw new Error('not yet');
      },
    });
    expect(judgement.verdict).toBe('linearizable');
    expect(outcome.ineffectiveFaults).toEqual([
      { fault: 0, reason: '`apply` failed: Error: no leader' },
    ]);
    expect(outcome.faultPeriods[0]?.toMs).toBeGreaterThan(500);
  });

  it('leaves the run without a verdict if it cannot be undone', async () => {
    const { judgement } = await run({
      apply: () => {},
      undo: () => Promise.reject(new Error('no')),
    });
    expect(judgement.explanation).toBe('`undo` of the custom fault "mine" kept failing: Error: no');
  });

  it.for([
    [404, 1],
    [204, 0],
  ] as const)('that returns HTTP %i lacks %i effects', async ([status, count]) => {
    const respond = () => new Response(null, { status });
    const { judgement, outcome } = await run({ apply: respond, undo: respond });
    expect(judgement.verdict).toBe('linearizable');
    expect(outcome.ineffectiveFaults).toHaveLength(count);
  });

  it('is not undone by a failed response', async () => {
    const { judgement } = await run({
      apply: () => {},
      undo: () => new Response(null, { status: 503 }),
    });
    expect(judgement.explanation).toMatch(/kept failing.*HTTP status 503/);
  });

  it('does not overlap another one', async () => {
    const { outcome } = await run({ apply: () => {} }, [custom, { ...custom, atMs: 120 }]);
    expect(outcome.faultPeriods.map(({ fault }) => fault)).toEqual([0]);
  });

  it('must be defined', async () => {
    await expect(runOn('sim', fragile('safe'), around([custom]))).rejects.toThrow(
      'fragile has no custom fault "mine"',
    );
    expect(() => fragile('safe', { customFaults: { mine: (() => {}) as never } })).toThrow(
      '`customFaults` must be an object such as',
    );
  });
});
