// @module-tag own-process

import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { runCampaign, testSystem } from '../../../src/index.ts';
import type { Fault } from '../../../src/lab/faults/fault.ts';
import { around, AT, fragile, runOn } from '../server/fragile.ts';

type Options = NonNullable<Parameters<typeof fragile>[1]>;

const PAUSE: Fault = { kind: 'pause', ...AT };
const CRASH: Fault = { kind: 'crash', ...AT };
const FULL: Fault = { kind: 'disk-full', ...AT };
const anything = { name: 'anything', init: () => null, step: () => null };
const strict = true;

/** Returns the anomaly of a run, or else its doubt, or else its verdict. */
async function resultOf(mode: string, options: Options, faults: Fault[], later?: string) {
  const { judgement, record } = await runOn('sim', fragile(mode, options), around(faults, later));
  return judgement.anomaly ?? record.doubts?.map(({ id }) => id).join() ?? judgement.verdict;
}

describe('an exit', () => {
  it.for<[string, string, Fault[], Options, string]>([
    ['without a fault', 'exit', [], {}, 'crash'],
    ['after its own recovery', 'exit', [CRASH], {}, 'crash'],
    [
      'after a pause of the previous process',
      'exit',
      [PAUSE, { ...CRASH, atMs: 300 }],
      {},
      'crash',
    ],
    ['that is declared, but unexplained', 'exit', [CRASH], { exitsOnPurpose: true }, 'crash'],
    ['after a pause', 'exit', [PAUSE], {}, 'exit:n'],
    [
      "after another node's crash",
      'exit',
      [{ ...CRASH, target: 1 }],
      { nodes: 2, model: anything },
      'exit:n',
    ],
    ['in a strict test', 'exit', [PAUSE], { strict }, 'crash'],
    ['that is declared', 'exit', [PAUSE], { strict, exitsOnPurpose: true }, 'linearizable'],
    [
      'after a listed fault',
      'exit',
      [CRASH],
      { strict, exitsOnPurpose: ['crash'] },
      'linearizable',
    ],
    ['after an unlisted fault', 'exit', [PAUSE], { exitsOnPurpose: ['crash'] }, 'exit:n'],
    ['by an abort', 'SIGABRT', [PAUSE], { exitsOnPurpose: true }, 'crash'],
    ['by an abort after a disk error', 'SIGABRT', [FULL], {}, 'exit:n'],
    [
      'by a segmentation fault after a disk error',
      'SIGSEGV',
      [FULL],
      { exitsOnPurpose: true },
      'crash',
    ],
    ['by an exception on a full disk', 'b', [{ ...FULL, forMs: 950 }], {}, 'exit:n'],
  ])('%s has the documented result', async ([, value, faults, options, expected]) => {
    expect(await resultOf('safe', options, faults, value)).toBe(expected);
  });

  it('in a start may be due to the previous crash', async () => {
    expect(await resultOf('lock', {}, [CRASH])).toBe('exit:n');
  });

  it('in a shutdown counts only if it is a crash', async () => {
    const restart: Fault[] = [{ kind: 'restart', ...AT }];
    expect(await resultOf('unclean', {}, restart)).toBe('crash');
    expect(await resultOf('safe', { strict }, restart)).toBe('linearizable');
  });

  it('hides neither lost data nor a wrong start command', async () => {
    expect(await resultOf('forgets', { strict }, [PAUSE], 'exit')).toBe('lost-write');
    expect(await resultOf('once', { strict }, [CRASH])).toBe('unknown');
  });

  it('of a role needs a declaration in that role', async () => {
    const entry = new URL('../server/fixtures/fragile.mjs', import.meta.url);
    const node: Options['node'] = { entry, args: ({ port, dir }) => [port, dir, 'lock'] };
    const faults = [{ ...CRASH, target: 1 }];
    const system = fragile('safe', { exitsOnPurpose: true, roles: { db: { node } } });
    const { outcome } = await runOn('sim', system, around(faults));
    expect(outcome.doubts?.[0]?.remedy).toContain('add `exitsOnPurpose: true` to `roles.db`');
    const roles = { db: { node, exitsOnPurpose: true } };
    expect(await resultOf('safe', { strict, roles }, faults)).toBe('linearizable');
  });

  it.for([
    ['exit', /^crash: fatal the database is gone$/],
    ['throw', /^crash: SyntaxError @ fragile.mjs:\d+$/],
    ['SIGABRT', /^crash: .*Assertion.* @ log.c:7$/],
  ] as const)('by %s has its own signature', async ([value, signature]) => {
    const { judgement } = await runOn('sim', fragile('safe'), around([], value));
    expect(judgement.signature).toMatch(signature);
  });
});

it.for<[string, Options, 'open' | 'write', string]>([
  ['lock', { strict }, 'write', 'crash'],
  ['lock', { strict, exitsOnPurpose: true }, 'write', 'linearizable'],
  ['lease', { strict, exitsOnPurpose: true }, 'write', 'linearizable'],
  ['header', { strict, exitsOnPurpose: true }, 'open', 'liveness'],
  ['hangs', { strict }, 'open', 'liveness'],
])(
  'the %s store with %j gets a verdict after a crash in its first start',
  async ([mode, options, call, expected]) => {
    const crash: Fault = { kind: 'crash', ...AT, point: { call, firstStart: true } };
    expect(await resultOf(mode, options, [crash])).toBe(expected);
  },
);

describe('servers that stop answering', () => {
  const cluster = {
    nodes: 2,
    model: { ...anything, isReadOnly: ({ kind }: { kind: string }) => kind === 'get' },
  };

  it.for<[string, string, Options, string]>([
    ['have no verdict by default', 'deaf', cluster, 'unknown'],
    ['are a finding in a strict test', 'deaf', { ...cluster, strict }, 'liveness'],
    [
      'are a finding with an eventual guarantee',
      'deaf',
      { strict, guarantees: ['eventual'], settleMs: 1000 },
      'liveness',
    ],
    ['pass if they answer minutes later', 'late', { strict }, 'linearizable'],
  ])('%s', async ([, mode, options, expected]) => {
    expect(await resultOf(mode, options, [CRASH])).toBe(expected);
  });

  it.for([
    ['deaf', 'liveness'],
    ['late', null],
  ] as const)('get a verdict with only rules and the %s store', async ([mode, anomaly]) => {
    const system = fragile(mode, {
      strict,
      model: anything,
      settleMs: 50,
      rules: { holds: () => true },
      setup: ([node]) => fetch(`${node?.url}/seed/1`),
    });
    const { judgement } = await runOn('sim', system, { ...around([CRASH]), clients: [] });
    expect(judgement).toMatchObject({ anomaly, verdict: anomaly ? 'violation' : 'linearizable' });
  });

  it('are a finding if only their writes hang', async () => {
    expect(await resultOf('stuck', { strict }, [CRASH], 'b')).toBe('liveness');
    expect(
      await resultOf('safe', { strict, timeoutMs: 100 }, [{ ...PAUSE, forMs: 2000 }], 'b'),
    ).toBe('linearizable');
  });

  it.for([null, 'a'])('have no verdict if the adapter rejects the result %s', async (rejected) => {
    const perform: Options['perform'] = async ({ url }, { kind }) => {
      const result: unknown = await (await fetch(`${url}/x${kind === 'put' ? '/a' : ''}`)).json();
      if (kind === 'get' && result === rejected) throw new Error('unexpected');
      return result;
    };
    const mode = rejected === null ? 'forgets' : 'safe';
    expect(await resultOf(mode, { strict, perform }, [CRASH])).toBe('unknown');
  });
});

describe('a check that returns undefined', () => {
  const orders = new Map<string, { isPaid: boolean }>();
  const paid = () => orders.get('missing')?.isPaid;

  it.for<[string, Options]>([
    ['rule:paid', { settleMs: 50, rules: { paid } }],
    ['invariant:paid', { state: () => 0, invariants: { paid } }],
  ])('is the doubt %s, or an error in a strict test', async ([id, options]) => {
    expect(await resultOf('safe', options, [])).toBe(id);
    expect(await resultOf('safe', { ...options, strict }, [])).toBe('unknown');
  });

  it('is no doubt if the rule holds once the system has settled', async () => {
    const rules: Options['rules'] = {
      later: ({ context }) => Date.now() > Number(context) || undefined,
    };
    const options = { strict, rules, settleMs: 5000, setup: () => Date.now() + 3000 };
    expect(await resultOf('safe', options, [])).toBe('linearizable');
  });

  it('reaches no coverage point', async () => {
    const sometimes = { paid: paid as () => boolean, always: () => true };
    const { outcome } = await runOn(
      'sim',
      fragile('safe', { state: () => 0, sometimes }),
      around([]),
    );
    expect([...outcome.marks.keys()]).toEqual(['always']);
  });
});

describe('a cluster that loses its data when all nodes restart', () => {
  // The clients write to every node, and read from any node that has the key.
  const inMemory = (options: Options) => ({
    ...fragile('forgets', {
      nodes: 3,
      faults: ['crash'],
      guarantees: ['eventual'],
      settleMs: 100,
      setup: (nodes) => nodes.map(({ url }) => url),
      async perform({ context }, operation) {
        const path =
          operation.kind === 'put' ? `${operation.key}/${operation.value}` : operation.key;
        const send = async (url: string) => (await fetch(`${url}/${path}`)).json();
        const results = await Promise.all((context as string[]).map(send));
        return results.find((result) => result !== null) ?? null;
      },
      ...options,
    }),
    hosts: ['sim'] as const,
  });

  it.for([
    [{}, 1],
    [{ nodesDownMax: 1 }, 0],
  ] as const)('with %j gets %i warnings from testSystem', async ([options, count]) => {
    const warn = vi.spyOn(process, 'emitWarning').mockReturnValue();
    onTestFinished(() => warn.mockRestore());
    await testSystem(inMemory(options), { seed: 1, cases: 1, allowInconclusive: true });
    const doubt = /doubt: the cluster lost acknowledged data.*`nodesDownMax: 3`/;
    expect(warn.mock.calls.filter(([text]) => doubt.test(String(text)))).toHaveLength(count);
  });

  it('is a shrunk finding in a strict test', async () => {
    const { findings } = await runCampaign({
      system: inMemory({ strict }),
      seed: 1,
      casesMax: 3,
      findingsMax: 1,
    });
    expect(findings[0]?.scenario.faults).toHaveLength(3);
    expect(findings[0]?.shrinkRuns).toBeGreaterThan(0);
  });
});

describe('the samples of `state`', () => {
  it('continue every 50 ms while another node is paused', async () => {
    const system = fragile('safe', {
      nodes: 2,
      model: anything,
      state: ({ url, signal }) =>
        fetch(`${url}/x`, { signal })
          .then((response) => response.text())
          .then(() => Date.now()),
    });
    const { outcome } = await runOn('sim', system, around([{ ...PAUSE, target: 1, forMs: 900 }]));
    const during = outcome.stateChanges?.filter(({ atMs }) => atMs > 150 && atMs < 950) ?? [];
    expect(during.length).toBeGreaterThanOrEqual(14);
    expect(during.length).toBeLessThanOrEqual(17);
  });

  it('of two slow nodes are compared during the run', async () => {
    const system = fragile('safe', {
      nodes: 2,
      state: ({ id }) => new Promise((resolve) => setTimeout(resolve, 280 + 130 * id, id)),
      invariants: { alone: (nodes) => nodes.length < 2 },
    });
    const { outcome } = await runOn('sim', system, around([]));
    expect(outcome.failures[0]?.atMs).toBeLessThan(500);
  });
});
