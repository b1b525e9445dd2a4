import { setTimeout as sleep } from 'node:timers/promises';
import { describe, expect, it, onTestFinished } from 'vitest';
import { runCampaign } from '../../../src/index.ts';
import { describePartialPass } from '../../../src/lab/campaign/verdict.ts';
import { missing } from '../../support/prerequisites.ts';
import { around, AT, fragile, runOn, TOTAL_LOSS } from '../server/fragile.ts';

describe.skipIf(missing('fuse'))('on a disk that loses power', () => {
  it('a node that cannot restart is a finding, with its whole log and its data', async () => {
    const system = fragile('header', { readyWithinMs: 8000 });
    const { judgement, record } = await runOn('live', system, around([TOTAL_LOSS]));
    expect(judgement.explanation).toMatch(/n0 cannot restart.*"fatal: the header is damaged"/);
    expect(record.faultPeriods?.[0]?.losses).toEqual([
      'it loses writes to {dir}/header, because no fsync of the file had followed',
    ]);
    const [log, ...data] = record.nodeFiles ?? [];
    expect(atob(log?.base64 ?? '')).toMatch(
      /^fatal: the header is damaged\n( {2}at a frame\n){200}/,
    );
    expect(data).toEqual([{ path: 'n0/header', size: 0, base64: '' }]);
  });

  it('an impatient run gives up on that node after two exits', async () => {
    const planned = around([TOTAL_LOSS]);
    const { outcome } = await runOn('live', fragile('header'), planned, {
      purpose: { kind: 'guess' },
    });
    expect(outcome.failures).toMatchObject([
      { detail: expect.stringContaining('it exited 2 times') },
    ]);
  });
});

it.for([
  ['exit', null],
  ['throw', 'crash'],
] as const)('a real process that ends by %s is restarted', async ([value, anomaly]) => {
  const planned = around([{ kind: 'pause', ...AT }], value);
  const { judgement, outcome } = await runOn(
    'live',
    fragile('safe', { exitsOnPurpose: true }),
    planned,
  );
  expect([judgement.anomaly, outcome.undecided]).toEqual([anomaly, undefined]);
  expect(Object.keys(outcome.activity?.exits ?? {})).toEqual(['n0 exited with exit code 1']);
});

it.for([
  ['SIGABRT', 'pause', /on signal SIGABRT: "log.c:7: append: Assertion/],
  ['exit', 'crash', /"fatal: the database is gone". No fault can explain/],
] as const)(
  'a real process that ends by %s after a %s is a finding',
  async ([value, kind, text]) => {
    const system = fragile('safe', { exitsOnPurpose: true });
    const { judgement } = await runOn('live', system, around([{ kind, ...AT }], value));
    expect(judgement).toMatchObject({ anomaly: 'crash', explanation: expect.stringMatching(text) });
  },
);

it('a real process that crashes in its shutdown is a finding', async () => {
  const { judgement } = await runOn(
    'live',
    fragile('unclean'),
    around([{ kind: 'restart', ...AT }]),
  );
  expect(judgement.explanation).toContain('on signal SIGSEGV');
});

it('a real process that keeps crashing is restarted only once', async () => {
  const system = fragile('safe', {
    perform: async ({ url }) => (await fetch(`${url}/y/throw`), sleep(500, 'a')),
  });
  const { outcome } = await runOn('live', system, around([]));
  expect(outcome).toMatchObject({ failures: [{ kind: 'crash' }], hasExited: true });
  expect(outcome.log?.filter(({ text }) => text.startsWith('SyntaxError'))).toHaveLength(2);
});

it('a SIGKILL that linlab has not sent leaves the run without a verdict', async () => {
  const { judgement } = await runOn('live', fragile('safe'), around([], 'SIGKILL'));
  expect(judgement.verdict).toBe('unknown');
});

it('a fault of the previous case may explain an exit, which only its own run reports', async () => {
  const running = await fragile('safe').start('live');
  onTestFinished(() => running.stop());
  await running.execute(around([{ kind: 'pause', ...AT }]));
  expect(await running.execute(around([], 'exit'))).toMatchObject({
    failures: [{ detail: expect.stringContaining('An earlier pause fault may explain that') }],
  });
  expect((await running.execute(around([]))).failures).toEqual([]);
});

it('a default test reports real servers that stop answering', async () => {
  const planned = around([{ kind: 'crash', ...AT }]);
  const { judgement } = await runOn('live', fragile('deaf'), planned, {
    purpose: { kind: 'guess' },
  });
  expect(judgement.explanation).toContain('get("x") at n0 has not succeeded');
  expect(judgement.anomaly).toBe('liveness');
});

it('a campaign that has not applied every enabled fault is a partial pass', async () => {
  const result = await runCampaign({
    system: fragile('safe'),
    host: 'live',
    seed: 1,
    casesMax: 1,
    limits: { faults: ['crash', 'idle'] },
  });
  expect(describePartialPass(result)).toBe('partial pass: never applied idle');
});
