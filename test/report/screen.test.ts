// Snapshots of whole screens, as a terminal of 100 columns shows them.

import { readFileSync } from 'node:fs';
import { afterAll, expect, it } from 'vitest';
import { parseRun } from '../../src/builtin/formats.ts';
import { renderRunReport, screenOf, withPlugin } from '../../src/builtin/reports.ts';
import { evidenceOf } from '../../src/lab/narrative/cause.ts';
import type { Cause, CauseStep } from '../../src/lab/run/cause.ts';
import { formatRun } from '../../src/schemas/run.ts';
import { createCliHarness } from '../cli/cli-harness.ts';

const cli = createCliHarness();
afterAll(cli.clear);

const WIDTH = 100;
const MUTANTS = new URL('../../scenarios/mutants/', import.meta.url).pathname;

/** A shrunk failure of a Raft node that does not save its vote. */
const VOTE = parseRun(
  readFileSync(new URL('fixtures/second-vote.run.json', import.meta.url), 'utf8'),
  'run.json',
);

it('a node that votes twice shows both votes and both elections, and no routine saves', () => {
  expect(screenOf(VOTE, { width: WIDTH }).join('\n')).toMatchInlineSnapshot(`
    "✗ violation: stale-read (1 operation, 4 faults)
      Returned a stale value: c0 appended "v7." to x (at n0) and got a response at 601 ms. final-n1 then
      read x and got no value (at n1).

      raft on sim: 3 nodes and 1 client. final-n1 makes a final read, after all faults.
        0 ms  n2 is the leader
        1 ms  n2 crashes, for 110 ms
        1 ms  n0 is isolated from the other nodes (connections are reset), for 300 ms
      182 ms  n1 → n2 \`vote lastIndex:0 lastTerm:0 term:2 from:1\` (server.mjs:14)
      182 ms  n2 → n1 \`voted ok:true term:2 from:2\` (server.mjs:14)
      183 ms  n1 becomes the leader
      300 ms  n2 crashes, for 70 ms
      300 ms  n1 is isolated from the other nodes (connections are reset), for 300 ms
      418 ms  n0 → n2 \`vote lastIndex:0 lastTerm:0 term:2 from:0\`
      419 ms  n2 → n0 \`voted ok:true term:2 from:2\` (server.mjs:14)
      420 ms  n0 becomes the leader
      600 ms  c0 invokes append "v7." to x
      601 ms  n0 → n2 \`append prev:0 prevTerm:0 key:"x" value:"v7." commit:0 term:2 …\` (server.mjs:14)
      601 ms  n2 → n0 \`appended ok:true index:1 term:2 from:2\` (server.mjs:14)
      601 ms  c0 receives from n0: ok
      601 ms  final-n1 invokes get x
      602 ms  n0 → n2 \`append prev:1 prevTerm:2 kind:"get" key:"x" commit:1 term:2 …\` (server.mjs:14)
      603 ms  n0 → n2 \`append prev:1 prevTerm:2 kind:"get" key:"x" commit:1 term:2 …\` (server.mjs:14)
      620 ms  n0 → n2 \`append prev:3 prevTerm:2 entries:[] commit:3 term:2 from:0\` (server.mjs:14)
      708 ms  n1 → n2 \`append prev:0 prevTerm:0 kind:"get" key:"x" commit:0 term:2 …\`, 3 times
      710 ms  final-n1 receives from n1: x is absent

      Window: the crash fault of n2 at 300 ms and the partition fault of n1 at 300 ms must start after
      n2's \`voted ok:true term:2 from:2\` (server.mjs:14) and before n0's \`vote lastIndex:0 lastTerm:0
      term:2 from:0\`"
  `);
});

const stepOf = (atMs: number, text: string, peer?: string): CauseStep => ({
  atMs,
  node: 'n2',
  text,
  ...(peer && { peer }),
});

const labelsWith = (evidence: Partial<Cause>): string[] => {
  const { comparison: _, ...cause } = VOTE.cause as Cause;
  const record = { ...VOTE, cause: { ...cause, windows: [], ...evidence } };
  return evidenceOf(withPlugin(record)).map(({ label }) => label);
};

it.each([
  ['one message between replicas', { before: stepOf(182, 'vote', 'n1') }, []],
  ['the first step of the story', { after: stepOf(182, 'insert', 'db0') }, []],
  ['a late step', { after: stepOf(620, 'insert', 'db0') }, ['Window']],
])('a window whose only limit is %s is shown only if it is narrow', (_, limits, labels) => {
  expect(labelsWith({ windows: [{ fault: 0, ...limits }] })).toEqual(labels);
});

it.each([
  ['a step of a restart', stepOf(360, 'open log'), false],
  ['a later step of that node', stepOf(500, 'open log'), true],
  ['a routine message between replicas', stepOf(500, 'heartbeat', 'n1'), false],
  ['a message with the lost value', stepOf(500, 'append "v7."', 'n1'), true],
])('the first difference is %s', (_, step, isShown) => {
  const side = { steps: [step], places: [] };
  const comparison = { change: 'without the crash', failing: side, passing: side };
  expect(labelsWith({ comparison }).includes('First difference')).toBe(isShown);
});

it('a failure without evidence shows its rare messages and changes of state', () => {
  const { cause: _, ...record } = VOTE;
  const sample = (atMs: number, fields: Record<string, string | null>) => ({
    atMs,
    replica: 1,
    fields,
  });
  const stateChanges = [
    sample(0, { vote: 'null', uptime: '0' }),
    ...Array.from({ length: 13 }, (_, nth) => sample(10 + nth, { uptime: String(nth + 1) })),
    sample(200, { vote: '1' }),
    sample(300, { vote: null, status: "'no response'" }),
    sample(400, { vote: 'null', status: null }),
  ];
  expect(screenOf({ ...record, stateChanges }, { width: WIDTH }).join('\n')).toMatchInlineSnapshot(`
    "✗ violation: stale-read (1 operation, 4 faults)
      Returned a stale value: c0 appended "v7." to x (at n0) and got a response at 601 ms. final-n1 then
      read x and got no value (at n1).

      raft on sim: 3 nodes and 1 client. final-n2 makes a final read, after all faults.
        0 ms  n2 is the leader
        1 ms  n2 crashes, for 110 ms
        1 ms  n0 is isolated from the other nodes (connections are reset), for 300 ms
      182 ms  n1 → n2 \`vote lastIndex:0 lastTerm:0 term:2 from:1\`
      182 ms  n2 → n1 \`voted ok:true term:2 from:2\`
      200 ms  a sample of n0 shows vote null → 1
      202 ms  a sample shows n1 as the leader
      300 ms  n2 crashes, for 70 ms
      300 ms  n1 is isolated from the other nodes (connections are reset), for 300 ms
      400 ms  a sample of n0 shows vote 1 → null
      418 ms  n0 → n2 \`vote lastIndex:0 lastTerm:0 term:2 from:0\`
      419 ms  n2 → n0 \`voted ok:true term:2 from:2\`
      600 ms  c0 invokes append "v7." to x
      601 ms  n0 → n2 \`append prev:0 prevTerm:0 entries.term:2 key:"x" value:"v7." commit:0 term:2 …\`
      601 ms  n2 → n0 \`appended ok:true index:1 term:2 from:2\`
      601 ms  c0 receives from n0: ok
      601 ms  final-n2 invokes get x
      601 ms  final-n0 invokes get x
      601 ms  final-n1 invokes get x
      602 ms  n0 → n2 \`append prev:1 prevTerm:2 kind:"get" key:"x" commit:1 term:2 …\`
      603 ms  n2 → n0 \`appended ok:true index:2 term:2 from:2\`
      603 ms  n0 → n2 \`append prev:1 prevTerm:2 kind:"get" key:"x" commit:1 term:2 …\`
      603 ms  n0 → n2 \`append prev:2 prevTerm:2 kind:"get" key:"x" commit:2 term:2 …\`
      604 ms  final-n0 receives from n0: x is "v7."
      605 ms  final-n2 receives from n0: x is "v7."
      607 ms  a sample shows n0 as the leader
      620 ms  n0 → n2 \`append prev:3 prevTerm:2 entries:[] commit:3 term:2 from:0\`
      670 ms  n0 → n2 \`append prev:3 prevTerm:2 entries:[] commit:3 term:2 from:0\`
      708 ms  n1 → n2 \`append prev:0 prevTerm:0 entries.term:2 kind:"get" key:"x" commit:0 term:2 …\`, 3
              times
      710 ms  final-n1 receives from n1: x is absent"
  `);
});

it('a step shows how the state of its nodes has changed by their next sample', async () => {
  const sample = (atMs: number, replica: number, fields: Record<string, string | null>) => ({
    atMs,
    replica,
    fields,
  });
  const n2 = VOTE.nodeNames?.indexOf('n2') ?? -1;
  const stateChanges = [
    sample(0, n2, { term: '1', commit: '0' }),
    ...Array.from({ length: 20 }, (_, nth) => sample(10 + nth, n2, { commit: String(nth + 1) })),
    sample(200, n2, { term: '2', commit: '21' }),
    sample(300, n2, { term: null }),
    sample(430, n2, { term: '1' }),
  ];
  const record = { ...VOTE, stateChanges };
  const after = 'then n2 shows term 1 → 2, commit 20 → 21';
  expect(screenOf(record).filter((line) => line.includes(' shows '))).toEqual([
    `  182 ms  n2 → n1 \`voted ok:true term:2 from:2\` (server.mjs:14); ${after}`,
    '  430 ms  a sample of n2 shows term 2 → 1',
  ]);
  expect(await renderRunReport(record, { command: '', version: '0' })).toContain(after);
});

it('the replay of a mutant fits the terminal', async () => {
  const env = { COLUMNS: String(WIDTH) };
  const { stdout } = await cli.runWith(
    { env },
    'replay',
    `${MUTANTS}local-reads.json`,
    '--host',
    'sim',
  );
  expect(stdout).toMatchInlineSnapshot(`
    "✗ violation: stale-read (2 operations, 1 fault)
      Returned a stale value: c1 wrote x = "a" and got a response at 338 ms. c0 then read x and got no
      value. Expected "a" or a newer value.

      A leader that was replaced, or has not caught up, serves a read from its local state.
      kvpaxos:local-reads on sim: 3 replicas and 2 clients.
           24 ms  r0 becomes leader with ballot 1.0
           24 ms  the leader, r0, is isolated from r1 and r2, for 500 ms, when a replica becomes leader
                  for the first time
           24 ms  c1 invokes put x = "a" at r1
           84 ms  c1 retries at r2 (3 attempts until 294 ms)
          274 ms  r1 becomes leader with ballot 2.1
          338 ms  c1 receives from r1: ok
      338–348 ms  c0: get x → r0 returns: x is absent
                    r0 does not confirm that it is still the leader

      Violated rule: a leader serves reads from its local state without confirming that it is still the
      leader (etcd 0.4 #741; Ongaro, Consensus (2014), 6.4).
      At 343 ms, r0 (rule mayAnswerLocally): May the leader serve a read from its own state without
      contacting other replicas? Actual: yes. Expected (unmodified kvpaxos): no. If the correct rule is
      used at this step only, the run has no violation.
      trace c2e0d5612ba23ff2, matches the recorded result
    "
  `);
});

it(
  'the report of a failing campaign ignores a passing run that an earlier part has left',
  { tags: 'search' },
  async () => {
    const flags = [
      '--host=sim',
      '--cases=24',
      '--findings=1',
      '--seed=1',
      '--workers=1',
      '--no-shrink',
    ];
    await cli.run('run', '--system', 'kvpaxos:minority-quorum', ...flags, '--out', 'fail');
    cli.write('fail/passing.run.json', formatRun(VOTE));
    await cli.run('report', 'fail', '--out', 'fail.html');
    expect(cli.read('fail.html')).toContain('id="finding-1"');
    expect(cli.read('fail.html').includes('One passing case')).toBe(false);
  },
);

it('the report of a passing campaign shows a history, also when it is written again', async () => {
  await cli.run(
    'run',
    '--host',
    'sim',
    '--cases',
    '2',
    '--seed',
    '1',
    '--workers',
    '1',
    '--out',
    'pass',
  );
  await cli.run('report', 'pass', '--out', 'again.html');
  for (const file of ['pass/report.html', 'again.html'])
    expect(cli.read(file)).toMatch(
      /One passing case[^]*replay<[^]*pass\/passing\.run\.json[^]*id="run-0"/,
    );
});
