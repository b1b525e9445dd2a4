// Checks what summaries and timelines blame, on histories with one known wrong response.

// @module-tag sampled

import * as fc from 'fast-check';
import { kvModel } from 'linlab/porcupine';
import { expect, it } from 'vitest';
import {
  narrateRun,
  summarizeRun,
  summarizeVerdict,
  withPlugin,
} from '../../../src/builtin/reports.ts';
import { checkRun } from '../../../src/lab/run/check-run.ts';
import type { RunRecord } from '../../../src/lab/run/record.ts';
import { FIRST_PROBE_PROCESS } from '../../../src/lab/scenario/size.ts';
import { buildRunView } from '../../../src/report/view/build.ts';
import { failureView } from '../../../src/report/view/failure-view.ts';
import { simulateRecord, STALE_READ } from '../../report/records.ts';

const base = simulateRecord(STALE_READ, 'local-reads', false);

type Step = readonly [kind: string, value: string, process?: number, type?: string];

/** Runs the steps one after another. By default, each has its own client. */
function recordOf(steps: readonly Step[], fields: object = {}): RunRecord {
  const history = steps.flatMap(([kind, value, client, type = 'ok'], nth) => {
    const [process, isRead] = [client ?? nth, kind === 'get'];
    return [
      {
        type: 'invoke',
        process,
        time: 10 * nth,
        input: { kind, key: 'x', ...(!isRead && { value }) },
      },
      {
        type,
        process,
        time: 10 * nth + 5,
        ...(type === 'ok' && { output: isRead ? value : null }),
      },
    ];
  }) as RunRecord['history'];
  const run = { ...base, history, ...fields };
  return { ...run, judgement: checkRun(run) };
}

it('blames the stale read between two correct ones', () => {
  const record = recordOf([
    ['put', '1.'],
    ['put', '15.'],
    ['get', '15.'],
    ['get', '1.'],
    ['get', '15.'],
  ]);
  const ofReads = { ...record, judgement: { ...record.judgement, core: [2, 3, 4] } };
  expect(summarizeVerdict(ofReads)).toContain('got "1.". Expected "15." or a newer value. c4');
  expect(buildRunView(withPlugin(ofReads)).failure?.wrong).toBe(3);
});

/** Each of these values is part of the ones after it. */
const values = fc.shuffledSubarray(['0.', '10.', '110.', '2110.', '32110.'], { minLength: 2 });
const models = fc.constantFrom({}, { model: kvModel });

it('expects only a value that makes the blamed read correct', { tags: 'slow' }, () => {
  let claims = 0;
  fc.assert(
    fc.property(
      values,
      fc.infiniteStream(fc.nat(2)),
      fc.nat(),
      models,
      (written, counts, pick, model) => {
        const reads = (value: string): Step[] =>
          Array.from({ length: 1 + counts.next().value }, () => ['get', value]);
        const steps = written.flatMap((value): Step[] => [['put', value], ...reads(value)]);
        const later = steps.filter(([kind, value]) => kind === 'get' && value !== written[0]);
        const wrong = steps.indexOf(later[pick % later.length] as Step);
        const age = (value = '') => written.indexOf(value);
        const stale = written[pick % age(steps[wrong]?.[1])] as string;
        const record = recordOf(steps.with(wrong, ['get', stale]), model);
        expect(record.judgement.core).toContain(wrong);
        expect(buildRunView(withPlugin(record)).failure?.wrong).toBe(wrong);
        const claim = /c(\d+) then read x and got "[^"]*"\. Expected "([^"]*)"/.exec(
          summarizeVerdict(record),
        );
        if (claim === null) return;
        claims++;
        expect(Number(claim[1])).toBe(wrong);
        expect(age(claim[2])).toBeGreaterThan(age(stale));
        expect(age(claim[2])).toBeLessThanOrEqual(age(steps[wrong]?.[1]));
      },
    ),
    { seed: 1, numRuns: 200 },
  );
  expect(claims).toBeGreaterThan(150);
});

it('names the append that was duplicated', () => {
  fc.assert(
    fc.property(values, fc.nat(), models, (written, pick, model) => {
      const nth = pick % written.length;
      const record = recordOf(
        [
          ...written.map((value): Step => ['append', value]),
          ['get', written.join('') + written[nth]],
        ],
        model,
      );
      expect(summarizeVerdict(record)).toContain(`c${nth} appended "${written[nth]}" to x once`);
    }),
    { seed: 1 },
  );
});

it('does not call failed writes of different values a repetition', () => {
  const writes = ['a', 'b', 'c', 'd'].map((value, nth): Step => ['put', value, 2 * nth, 'info']);
  expect(narrateRun(recordOf(writes)).join('\n')).toContain('(3 more with other arguments end');
});

it.each([
  [3, true],
  [100, false],
])('with %i writes to another key, a story shows them: %s', (length, isShown) => {
  const others = Array.from({ length }, (_, nth): Step => ['put', `other ${nth}`]);
  const steps: Step[] = [['put', '1.'], ['put', '2.'], ['put', '3.'], ...others, ['get', '1.']];
  const history = recordOf(steps).history.map((event) =>
    JSON.stringify(event).includes('other')
      ? { ...event, input: { ...event.input, key: 'y' } }
      : event,
  );
  const text = narrateRun(recordOf([], { history })).join('\n');
  expect(text).toMatch(/put x = "1\."[^]*put x = "2\."[^]*put x = "3\."[^]*get x/);
  expect(text.includes('put y')).toBe(isShown);
});

it('shows where a stalled run stopped, and folds the retries of its final readers', () => {
  const retries = Array.from({ length: 300 }, (_, nth): Step => [
    'get',
    '',
    FIRST_PROBE_PROCESS + nth,
    'info',
  ]);
  const record = recordOf([['put', 'last', 0], ['put', 'stuck', 0, 'info'], ...retries], {
    nodeNames: ['n0', 'n1', 'n2'],
    failures: [{ kind: 'liveness', atMs: 4000, detail: 'the system had not recovered' }],
  });
  const text = narrateRun(record).join('\n');
  expect(text).toMatch(/"last"[^]*"stuck"[^]*final-n0: get x .*repeated 299 times/);
  expect(text).not.toMatch(/more lines|c\d{5}/);
  const view = failureView(buildRunView(withPlugin(record)));
  expect(view?.operations.map(({ lane }) => lane)).toEqual(['c0', 'c0', 'final-n0']);
});

it('shows the planned duration of a fault that started after the last operation and never ended', () => {
  const record = recordOf([['put', '1.']], {
    scenario: { ...base.scenario, faults: [{ kind: 'pause', target: 0, atMs: 40, forMs: 700 }] },
    faultPeriods: [{ fault: 0, replica: 0, fromMs: 40, toMs: null }],
    virtualMs: 5,
  });
  expect(narrateRun(record).join('\n')).toContain('for 700 ms');
});

const NODES = { nodeNames: ['n0', 'n1'], faultPeriods: [] };
const [FINAL_0, FINAL_1] = [FIRST_PROBE_PROCESS, FIRST_PROBE_PROCESS + 1];

it('measures a fault that never ended up to the failure, and not to the last response', () => {
  const record = recordOf([['put', '1.']], {
    ...NODES,
    virtualMs: 5,
    faultPeriods: [{ fault: 0, fromMs: 1, toMs: null, replica: 0 }],
    failures: [{ kind: 'crash', atMs: 8401, replica: 0, step: 0, detail: 'the backend is gone' }],
  });
  expect(narrateRun(record).join('\n')).toMatch(/is isolated .*, for 8.4 s \(until the run ends\)/);
});

it('does not blame a missing fsync for a failure that follows a power loss', () => {
  const record = recordOf(
    [
      ['put', '1.'],
      ['put', '2.'],
      ['get', '1.'],
    ],
    {
      ...NODES,
      scenario: {
        ...base.scenario,
        faults: [{ kind: 'power-loss', target: 1, atMs: 1, forMs: 1 }],
      },
      faultPeriods: [{ fault: 0, fromMs: 1, toMs: 2, replica: 1 }],
    },
  );
  expect(summarizeVerdict(record)).toMatch(/newer value\. n1 lost power\.$/);
});

it.each([
  ['after', [1, 0], ' n0 still answered get x at 25 ms.'],
  ['before', [0, 1], ''],
])('a stall mentions a read that succeeded %s another had failed', (_, nodes, suffix) => {
  const reads = nodes.map((node): Step => ['get', '1.', FINAL_0 + node, node ? 'fail' : 'ok']);
  const record = recordOf([['put', '1.'], ...reads], {
    ...NODES,
    responders: [0, ...nodes],
    failures: [{ kind: 'liveness', atMs: 40, detail: 'n1 is stuck.' }],
  });
  expect(summarizeVerdict(record)).toBe(`at 40 ms n1 is stuck.${suffix}`);
});

it.each([
  ['fails', ['get', '', FINAL_1, 'fail'], 'lost-write'],
  ['times out', ['get', '', FINAL_1, 'info'], 'lost-write'],
  ['returns the write', ['get', '2.', FINAL_1], 'stale-read'],
] as const)(
  'a write that one node misses, while the other %s, is named accordingly',
  (_, read, anomaly) => {
    const steps: Step[] = [['put', '1.'], ['put', '2.'], ['get', '1.', FINAL_0], read];
    expect(recordOf(steps, { ...NODES, hasLateReads: true }).judgement.anomaly).toBe(anomaly);
  },
);

it('names the final readers in the explanations of all guarantees', () => {
  const record = recordOf(
    [
      ['put', '1.'],
      ['put', '2.'],
      ['get', '1.', FINAL_0],
    ],
    NODES,
  );
  const explanation = `The final read of process ${FINAL_0} is old, says process 7.`;
  const guarantees = (['linearizable', 'sequential'] as const).map((guarantee) => ({
    guarantee,
    verdict: 'violation' as const,
    explanation,
    core: [],
  }));
  const text = narrateRun({ ...record, judgement: { ...record.judgement, guarantees } });
  expect(text.join('\n')).toContain('The final read of final-n0 is old, says process 7.');
  expect(summarizeRun(record)).toContain('final-n0 then read x and got "1."');
});

it.each([
  ['k8-x', true],
  ['e2-k8-x', true],
  ['x', false],
  ['2024-01', false],
])('the story explains the prefix of the key %s: %s', (key, isExplained) => {
  const json = JSON.stringify(recordOf([['put', '1.']], NODES)).replaceAll('"x"', `"${key}"`);
  const text = narrateRun(JSON.parse(json) as RunRecord).join('\n');
  expect(text.includes(`more keys, so ${key} and `)).toBe(isExplained);
});
