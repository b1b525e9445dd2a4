// Tests the default verdict for behavior that some systems intend, and the line that declares it.
// @module-tag own-process

import { describe, expect, it } from 'vitest';
import { runCampaign, testSystem } from '../../../src/index.ts';
import type { Fault } from '../../../src/lab/faults/fault.ts';
import { around, AT, fragile, runOn, TOTAL_LOSS } from '../server/fragile.ts';
import { programWith } from './programs.ts';

type Options = NonNullable<Parameters<typeof fragile>[1]>;

const PAUSE: Fault = { kind: 'pause', ...AT };
const CRASH: Fault = { kind: 'crash', ...AT };
const FULL: Fault = { kind: 'disk-full', ...AT };
const anything = { name: 'anything', init: () => null, step: () => null };

/** Returns the anomaly of a run, or else its verdict. */
async function resultOf(mode: string, options: Options, faults: Fault[], later?: string) {
  const { judgement } = await runOn('sim', fragile(mode, options), around(faults, later));
  const mayBeIntended = judgement.explanation.includes('If that is intended, add `exitsOnPurpose');
  return (mayBeIntended ? 'declarable ' : '') + (judgement.anomaly ?? judgement.verdict);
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
    ['after a pause', 'exit', [PAUSE], {}, 'declarable crash'],
    [
      "after another node's crash",
      'exit',
      [{ ...CRASH, target: 1 }],
      { nodes: 2, model: anything },
      'declarable crash',
    ],
    ['with `strict: false`', 'exit', [PAUSE], { strict: false }, 'declarable crash'],
    ['that is declared', 'exit', [PAUSE], { exitsOnPurpose: true }, 'linearizable'],
    ['after a listed fault', 'exit', [CRASH], { exitsOnPurpose: ['crash'] }, 'linearizable'],
    ['after an unlisted fault', 'exit', [PAUSE], { exitsOnPurpose: ['crash'] }, 'declarable crash'],
    ['by an abort', 'SIGABRT', [PAUSE], { exitsOnPurpose: true }, 'crash'],
    ['by an abort after a disk error', 'SIGABRT', [FULL], {}, 'declarable crash'],
    [
      'by a segmentation fault after a disk error',
      'SIGSEGV',
      [FULL],
      { exitsOnPurpose: true },
      'crash',
    ],
    ['by an exception on a full disk', 'b', [{ ...FULL, forMs: 950 }], {}, 'declarable crash'],
  ])('%s has the documented result', async ([, value, faults, options, expected]) => {
    expect(await resultOf('safe', options, faults, value)).toBe(expected);
  });

  it('in a start may be due to the previous crash', async () => {
    expect(await resultOf('lock', {}, [CRASH])).toBe('declarable crash');
  });

  it('in a shutdown counts only if it is a crash', async () => {
    const restart: Fault[] = [{ kind: 'restart', ...AT }];
    expect(await resultOf('unclean', {}, restart)).toBe('crash');
    expect(await resultOf('safe', {}, restart)).toBe('linearizable');
  });

  it('hides neither lost data nor a wrong start command', async () => {
    expect(await resultOf('forgets', {}, [PAUSE], 'exit')).toBe('lost-write');
    expect(await resultOf('once', {}, [CRASH])).toBe('unknown');
  });

  it('of a role needs a declaration in that role', async () => {
    const entry = new URL('../server/fixtures/fragile.mjs', import.meta.url);
    const node: Options['node'] = { entry, args: ({ port, dir }) => [port, dir, 'lock'] };
    const faults = [{ ...CRASH, target: 1 }];
    const system = fragile('safe', { exitsOnPurpose: true, roles: { db: { node } } });
    const { judgement } = await runOn('sim', system, around(faults));
    expect(judgement.explanation).toContain('add `exitsOnPurpose: true` to `roles.db`');
    const roles = { db: { node, exitsOnPurpose: true } };
    expect(await resultOf('safe', { roles }, faults)).toBe('linearizable');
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
  ['lock', {}, 'write', 'declarable crash'],
  ['lock', { exitsOnPurpose: true }, 'write', 'linearizable'],
  ['lease', { exitsOnPurpose: true }, 'write', 'linearizable'],
  ['header', { exitsOnPurpose: true }, 'open', 'liveness'],
  ['hangs', {}, 'open', 'liveness'],
  ['hangs', { strict: false }, 'open', 'linearizable'],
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
    ['are a finding', 'deaf', cluster, 'liveness'],
    ['pass with `strict: false`', 'deaf', { ...cluster, strict: false }, 'linearizable'],
    [
      'are a finding with an eventual guarantee',
      'deaf',
      { guarantees: ['eventual'], settleMs: 1000 },
      'liveness',
    ],
    ['pass if they answer minutes later', 'late', {}, 'linearizable'],
  ])('%s', async ([, mode, options, expected]) => {
    expect(await resultOf(mode, options, [CRASH])).toBe(expected);
  });

  it.for([
    ['deaf', 'liveness'],
    ['late', null],
  ] as const)('get a verdict with only rules and the %s store', async ([mode, anomaly]) => {
    const system = fragile(mode, {
      model: anything,
      settleMs: 50,
      rules: { holds: () => true },
      setup: ([node]) => fetch(`${node?.url}/seed/1`),
    });
    const { judgement } = await runOn('sim', system, { ...around([CRASH]), clients: [] });
    expect(judgement).toMatchObject({ anomaly, verdict: anomaly ? 'violation' : 'linearizable' });
  });

  it('are a finding if only their writes hang', async () => {
    expect(await resultOf('stuck', {}, [CRASH], 'b')).toBe('liveness');
    expect(await resultOf('safe', { timeoutMs: 100 }, [{ ...PAUSE, forMs: 2000 }], 'b')).toBe(
      'linearizable',
    );
  });

  it.for([null, 'a'])('have no verdict if the adapter rejects the result %s', async (rejected) => {
    const perform: Options['perform'] = async ({ url }, { kind }) => {
      const result: unknown = await (await fetch(`${url}/x${kind === 'put' ? '/a' : ''}`)).json();
      if (kind === 'get' && result === rejected) throw new Error('unexpected');
      return result;
    };
    const mode = rejected === null ? 'forgets' : 'safe';
    expect(await resultOf(mode, { perform }, [CRASH])).toBe('unknown');
  });
});

describe('a test with `strict: false`', () => {
  const failing = () => Promise.reject(new Error('unexpected'));
  const rules = { holds: () => true };

  it.for<[string, string, Options, Fault[], string]>([
    ['still reports lost data', 'forgets', {}, [CRASH], 'lost-write'],
    ['still reports a broken rule', 'safe', { rules: { no: () => false } }, [], 'rule:no'],
    ['still obeys `progressWithinMs`', 'deaf', { progressWithinMs: 2000 }, [CRASH], 'liveness'],
    ['passes a node that never becomes ready', 'hangs', {}, [TOTAL_LOSS], 'linearizable'],
    [
      'reports the exits of a node that cannot restart',
      'header',
      {},
      [TOTAL_LOSS],
      'declarable crash',
    ],
    [
      'passes once they are declared',
      'header',
      { exitsOnPurpose: true },
      [TOTAL_LOSS],
      'linearizable',
    ],
    ['is undecided if reads fail without a fault', 'safe', { perform: failing }, [], 'unknown'],
    ['is undecided if its rules never ran', 'deaf', { rules }, [CRASH], 'unknown'],
  ])('%s', async ([, mode, options, faults, expected]) => {
    expect(await resultOf(mode, { strict: false, settleMs: 50, ...options }, faults)).toBe(
      expected,
    );
  });
});

describe('a check that returns undefined', () => {
  const orders = new Map<string, { isPaid: boolean }>();
  const paid = () => orders.get('missing')?.isPaid;

  it.for<[string, Options]>([
    ['rules', { settleMs: 50, rules: { paid } }],
    ['invariants', { state: () => 0, invariants: { paid } }],
  ])('in `%s` leaves the run undecided, even with `strict: false`', async ([option, options]) => {
    const system = fragile('safe', { ...options, strict: false });
    expect((await runOn('sim', system, around([]))).judgement).toMatchObject({
      verdict: 'unknown',
      explanation: expect.stringContaining(`Make \`${option}["paid"]\` return a boolean`),
    });
  });

  it('passes if the rule holds once the system has settled', async () => {
    const rules: Options['rules'] = {
      later: ({ context }) => Date.now() > Number(context) || undefined,
    };
    const options = { rules, settleMs: 5000, setup: () => Date.now() + 3000 };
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

  it('is a finding that names `nodesDownMax`, even with `strict: false`', async () => {
    const outage = around([0, 1, 2].map((target) => ({ ...CRASH, target })));
    const { cwd, write } = programWith('');
    write('outage.json', JSON.stringify({ ...outage, replicas: 3 }));
    const test = testSystem(inMemory({ strict: false }), {
      replay: `${cwd}/outage.json`,
      out: cwd,
    });
    await expect(test).rejects.toThrow(/was lost[^]*lower `nodesDownMax`/);
  });

  it('is found, and shrinks to one write and three crashes', { tags: 'search' }, async () => {
    const test = testSystem(inMemory({ strict: false }), { cases: 50 });
    await expect(test).rejects.toThrow(/1 operation, 3 faults[^]*lower `nodesDownMax`/);
  });

  it('passes with `nodesDownMax: 1`', async () => {
    const system = inMemory({ nodesDownMax: 1 });
    const { verdicts } = await runCampaign({
      system,
      seed: 1,
      casesMax: 3,
      allowInconclusive: true,
    });
    expect(verdicts).toMatchObject({ violation: 0, unknown: 0 });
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
