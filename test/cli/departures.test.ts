// A replay must say where the run departed from its scenario, and a mistaken command must name the remedy.

import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { parseSeconds } from '../../src/cli/arguments/flags.ts';
import { formatRun } from '../../src/schemas/run.ts';
import { simulateRecord, STALE_READ } from '../report/records.ts';
import { createCliHarness } from './cli-harness.ts';

const cli = createCliHarness();
afterAll(cli.clear);

const put = { afterMs: 100, operation: { kind: 'put', key: 'x', value: 'a' } };
const get = { afterMs: 100, operation: { kind: 'get', key: 'x' } };

function replay(fields: object, ...flags: string[]) {
  const scenario = {
    format: 'linlab/scenario@1',
    replicas: 3,
    clients: [{ operations: [put, get] }],
    ...fields,
  };
  return cli.run(
    'replay',
    cli.write('case.json', JSON.stringify(scenario)),
    '--host',
    'sim',
    ...flags,
  );
}

const screenOf = ({ stdout }: { stdout: string }) => stdout.replace(/trace \w+/, 'trace HASH');

describe('the replay of a passing kvpaxos scenario', () => {
  it('names a fault whose event never occurs', async () => {
    const after = { event: 'leads', nth: 2 };
    const faults = [{ kind: 'crash', target: 'leader', after, atMs: 0, forMs: 100 }];
    expect(screenOf(await replay({ faults }))).toMatchInlineSnapshot(`
      "✓ linearizable (2 operations, 0 of 1 fault)
        Every operation took effect atomically between its call and its return.

        kvpaxos on sim: 3 replicas and 1 client.
           skipped  the crash fault did not occur: it waits until a replica becomes leader for the second time
             24 ms  r0 becomes leader with ballot 1.0
        100–144 ms  c0: put x = "a" → r0 returns: ok
        244–264 ms  c0: get x → r0 returns: x is "a"
        A valid order of operations: put x = "a" (c0), get x (c0).

        trace HASH
      "
    `);
  });

  it('names an operation that stops waiting for its event', async () => {
    const operations = [put, { ...get, after: { event: 'leads', nth: 2 } }];
    expect(screenOf(await replay({ clients: [{ operations }] }))).toMatchInlineSnapshot(`
      "✓ linearizable (2 operations, 1 expired wait)
        Every operation took effect atomically between its call and its return.

        kvpaxos on sim: 3 replicas and 1 client.
             24 ms  r0 becomes leader with ballot 1.0
        100–144 ms  c0: put x = "a" → r0 returns: ok
            744 ms  c0 has waited 600 ms until a replica becomes leader for the second time, and continues without that event
        744–764 ms  c0: get x → r0 returns: x is "a"
        A valid order of operations: put x = "a" (c0), get x (c0).

        trace HASH
      "
    `);
  });

  it('names no wait whose event occurs in time', async () => {
    const operations = [{ ...put, after: { event: 'leads', nth: 1 } }];
    expect((await replay({ clients: [{ operations }] })).stdout).not.toContain('has waited');
  });

  it('says so if no operation succeeds', async () => {
    const faults = [0, 1].map((target) => ({ kind: 'crash', target, atMs: 0, forMs: 100_000 }));
    const result = await replay({ faults });
    expect(screenOf(result)).toMatchInlineSnapshot(`
      "✓ linearizable (2 operations, 2 faults)
        0 of 2 operations succeeded.

        kvpaxos on sim: 3 replicas and 1 client.
           0 ms  r0 crashes, for 100 s
           0 ms  r1 crashes, for 100 s
         100 ms  c0 invokes put x = "a" at r0
         250 ms  c0 retries at r1 (7 attempts until 970 ms)
        1100 ms  c0 gives up on put x = "a": failed with no effect: never sent (no session was registered)
        1200 ms  c0 invokes get x at r0
        1330 ms  c0 retries at r1 (14 attempts until 2160 ms)
        2200 ms  c0 gives up on get x: no response; it may have taken effect

        trace HASH
      "
    `);
    expect(result.code).toBe(0);
  });
});

it('a first handwritten scenario gets one error for each mistake, and an example that runs', async () => {
  const text = `replicas: 3
clients:
  - operations:
      - { kind: put, key: x, value: a }
      - { kind: get, key: x }
  - operations:
      - { kind: get, key: x }
faults:
  - { kind: crash, target: r1, at: 100, for: 200 }
`;
  const { stderr } = await cli.run('replay', cli.write('first.yaml', text));
  expect(stderr).toMatchInlineSnapshot(`
    "linlab: first.yaml is not a scenario file. Pass a file from a campaign's findings/ directory, or correct these fields:
    first.yaml:1:1: format: expected "linlab/scenario@1"; got nothing
    first.yaml:4:9: clients.0.operations.0.operation: expected an object; got nothing. The fields beside it, such as "kind", may belong inside it (also in 2 more places)
    first.yaml:9:32: faults.0.at: unknown field; did you mean "atMs"?
    first.yaml:9:41: faults.0.for: unknown field; did you mean "forMs"?

    A valid scenario for kvpaxos looks like this. Other systems use linlab/system-scenario@1.

    format: linlab/scenario@1
    replicas: 3
    clients:
      - operations:
          - operation: { kind: put, key: x, value: a }
          - { afterMs: 100, operation: { kind: get, key: x } }
    faults:
      - { kind: crash, target: r1, atMs: 50, forMs: 200 }
    "
  `);
  const example = cli.write('example.yaml', stderr.slice(stderr.indexOf('\nformat: ')));
  const { code, stdout } = await cli.run('replay', example, '--host', 'sim');
  expect([code, stdout]).toEqual([0, expect.stringContaining('r1 crashes')]);
});

it('a key or value that looks like a replica name stays text', async () => {
  const operation = { kind: 'cas', key: 'r1', from: 'r1', to: 'r2' };
  const faults = [{ kind: 'pause', target: 'r2', atMs: 0, forMs: 1 }];
  const { stdout } = await replay({ clients: [{ operations: [{ operation }] }], faults });
  expect(stdout).toMatch(/r2 is paused.*"r1".*"r2"/s);
});

it("replay lists the findings of a campaign's directory", async () => {
  mkdirSync(join(cli.folder, 'bug/findings'), { recursive: true });
  for (const name of ['campaign.json', 'findings/01-stale-read.json']) cli.write(`bug/${name}`, '');
  const { code, stderr } = await cli.run('replay', 'bug');
  expect([code, ...stderr.split('\n').slice(1)]).toEqual([
    254,
    `  ${join('bug/findings/01-stale-read.json')}`,
    '',
  ]);
});

it('check reads the record of a run', async () => {
  const run = cli.write('run.json', formatRun(simulateRecord(STALE_READ, 'local-reads', false)));
  const { code, stdout } = await cli.run('check', run);
  expect([code, stdout]).toEqual([1, expect.stringContaining('violation')]);
});

it('a time in seconds may have a unit', () => {
  expect(['2', '2s', '0.5', '10m'].map(parseSeconds)).toEqual([2, 2, 0.5, 600]);
  for (const text of ['0', '2x', '2ss', '', '2m '])
    expect(() => parseSeconds(text)).toThrow(/Expected/);
});

it('the report of a campaign names the coverage points that it missed', async () => {
  const { stdout } = await cli.run(
    ...'run --host sim --cases 1 --seed 1 --workers 1 --out pass'.split(' '),
  );
  const [, reached, total] = /(\d+) of (\d+) coverage points/.exec(stdout) ?? [];
  const [, missed = ''] = /Not reached: ([^.]*)/.exec(cli.read('pass/report.html')) ?? [];
  expect(missed.split(', ')).toHaveLength(Number(total) - Number(reached));
});
