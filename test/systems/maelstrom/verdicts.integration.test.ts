// Runs `linlab maelstrom` on nodes that Maelstrom accepts and on nodes that it would reject.

// @module-tag sampled

import { afterAll, expect, it } from 'vitest';
import { deepOnly, sampleOf } from '../../support/runs.ts';
import { runInProcess } from '../../support/checker-cli.ts';
import { createCliHarness } from '../../cli/cli-harness.ts';
import { NODES_DIRECTORY } from './nodes.ts';

const cli = createCliHarness();
afterAll(cli.clear);

let count = 0;
async function test(mode: string, flags: string) {
  const out = `out-${String(count++)}`;
  const bin = ['--bin', `${NODES_DIRECTORY}/modes.cjs`, '--seed', '1', '--out', out];
  const result = await cli.run('maelstrom', 'test', ...bin, ...flags.split(' '), '--', mode);
  return { ...result, out, campaign: () => JSON.parse(cli.read(`${out}/campaign.json`)) };
}

it.each(
  sampleOf([
    ['service-in-init', '-w echo'],
    ['slow', '-w echo'],
    ['aborts-sleep', '-w echo'],
    ['needs-pipe', '-w echo --nodes n1'],
    ['large-messages', '-w echo --node-count 1 --rate 1'],
    ['reorders-fields', '-w echo'],
    ['zero-for-missing-key', '-w txn-rw-register --node-count 1'],
    ['impatient-reads', '-w g-counter'],
    ['untyped', '-w broadcast'],
    ['strict-log', '-w kafka --node-count 1 --concurrency 2n --rate 50'],
    ['sends-once', '-w broadcast --latency 50 --latency-dist exponential --topology line'],
    [
      'snapshot-isolation',
      '-w txn-list-append --node-count 1 --concurrency 8 --rate 100 --consistency-models snapshot-isolation,read-committed',
    ],
    ['ids-from-first-node', '-w unique-ids --nemesis partition --availability 0.05'],
  ]),
)('the correct node %s passes with %s', async (mode, flags) => {
  const { code, stdout } = await test(mode, `${flags} --cases 4`);
  expect(code, stdout).toBe(0);
});

/** Shrinking costs more than finding these failures, so only the search tier shrinks them. */
const FAILURES = [
  ['ids-wrap', '-w unique-ids --node-count 1', 1, /Issued the same ID twice/],
  [
    'ids-from-first-node',
    '-w unique-ids --node-count 3 --nemesis partition --rate 20 --availability 0.999',
    1,
    /--availability is 0.999/,
  ],
  ['gives-up', '-w broadcast --node-count 2 --nemesis partition --test-count 0', 1, /Lost a value/],
  ['stale-counter', '-w g-counter --node-count 3', 1, /Returned an incorrect sum/],
  ['later-pages-skip', '-w kafka --node-count 1', 1, /Lost a value: n0 acknowledged message/],
  ['ignores-topology', '-w broadcast --node-count 2', 1, /n0 did not respond to `topology`/],
  ['forgets-commits', '-w kafka --node-count 1', 1, /was acknowledged, but no node listed/],
  ['snapshot-isolation', '-w txn-list-append --node-count 1', 1, /G2-item/],
] as const;

it.each(sampleOf(FAILURES))(
  'a campaign without shrinking fails the node %s with %s',
  async (mode, flags, exitCode, message) => {
    const system = `maelstrom --bin ${NODES_DIRECTORY}/modes.cjs ${flags} -- ${mode}`;
    const limits = '--seed 1 --cases 12 --findings 1 --workers 1 --no-shrink'.split(' ');
    const { code, stdout } = await cli.run('run', '--system', system, ...limits, '--out', mode);
    expect(stdout).toMatch(message);
    expect(code).toBe(exitCode);
  },
);

it.each([
  ...FAILURES.flatMap((row) => deepOnly(row)),
  [
    'ids-from-first-node',
    '-w unique-ids --node-count 2 --nemesis partition --availability total',
    1,
    /\(1 operation, 1 fault.*\n.*--availability is total/,
  ],
] as const)(
  'the broken node %s fails with %s',
  { tags: 'search' },
  async (mode, flags, exitCode, message) => {
    const { code, stdout } = await test(mode, `${flags} --cases 12`);
    expect(stdout).toMatch(message);
    expect(code).toBe(exitCode);
  },
);

it('has no verdict if one node never answers the final read', async () => {
  const { code, stdout } = await test('one-node-never-reads', '-w broadcast --cases 2');
  expect(stdout).toMatch(/n1 did not answer the final read \(error 13/);
  expect(code).toBe(2);
});

it(
  'reports and replays the storm of nodes that forward every value again',
  { tags: 'search' },
  async () => {
    const system = `maelstrom -w broadcast --bin ${NODES_DIRECTORY}/modes.cjs --node-count 3 -- floods`;
    const flags = '--seed 1 --cases 1 --workers 1 --no-shrink --out storm'.split(' ');
    const { code, stdout } = await cli.run('run', '--system', system, ...flags);
    expect(stdout).toMatch(/message storm[^]*`share` from n\d to n\d/);
    expect(code).toBe(1);
    const replay = await cli.run('replay', 'storm/findings/01-message-storm.json', '--json');
    expect(JSON.parse(replay.stdout)).toMatchObject({
      anomaly: 'message-storm',
      matchesExpected: true,
    });
  },
);

it(
  'names a node that floods the network at a steady rate and shows its log',
  { tags: 'search' },
  async () => {
    const { code, stdout } = await test('resends-forever', '-w broadcast --node-count 2 --cases 1');
    expect(stdout).toMatch(/n\d floods the network: .* `share` messages[^]*sharing again/);
    expect(code).toBe(2);
  },
);

it('says when the full test is shorter than --time-limit', async () => {
  const { stdout } = await test(
    'reorders-fields',
    '-w echo --node-count 1 --rate 0.05 --time-limit 700 --cases 1',
  );
  expect(stdout).toContain('limited to 10 min');
});

it(
  'measures the full test on 12 nodes, and writes its history and logs',
  { tags: 'search' },
  async () => {
    const flags = '-w broadcast --node-count 12 --rate 50 --latency 100 --cases 1';
    const { code, stdout, out, campaign } = await test('sends-once', flags);
    expect(code, stdout).toBe(0);
    const { measurements } = campaign();
    const history = cli.read(`${out}/history.edn`).trim().split('\n');
    const broadcasts = history.filter((line) => /:invoke.*:f :broadcast/.test(line)).length;
    expect(measurements.operations).toBe(history.length / 2);
    expect(Math.abs(measurements.operations - 50 * 20)).toBeLessThan(80);
    expect(measurements['messagesPerOperation.servers']).toBeCloseTo(
      (11 * broadcasts) / measurements.operations,
    );
    expect(measurements['stableLatencyMs.max']).toBeGreaterThan(95);
    expect(measurements['stableLatencyMs.max']).toBeLessThanOrEqual(100);
    expect(stdout).toMatch(/stable latency: median \d+ ms/);
    expect(cli.read(`${out}/report.html`)).toContain('Messages per operation');
    expect(cli.read(`${out}/node-logs/n11.log`)).toBe('');
    const checked = await runInProcess(['check', `${cli.folder}/${out}/history.edn`, '--eventual']);
    expect(checked.code, checked.stdout + checked.stderr).toBe(0);
  },
);

it(
  'applies the nemesis of the published command that spells the flag with an en dash',
  { tags: 'search' },
  async () => {
    const { code, stderr } = await test(
      'sends-once',
      '-w broadcast --node-count 2 --cases 1 –-nemesis partition',
    );
    expect(stderr).toContain('--nemesis partition -- sends-once');
    expect(code).toBe(1);
  },
);

it.each([
  ['--rate fast', '--rate must be a number from 0'],
  ['--concurrency 2x', '--concurrency must be a whole number'],
  ['--availability 90', '--availability must be a number from 0 to 1'],
  ['--topology gird', 'did you mean grid?'],
  ['--nodes a,c1', 'do not start with "c"'],
])('rejects %s', async (flags, message) => {
  const { code, stderr } = await test('slow', flags);
  expect(stderr).toContain(message);
  expect(code).toBe(254);
});
