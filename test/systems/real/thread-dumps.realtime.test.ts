// A stall on real processes shows where the threads wait.

import { describe, expect, it, onTestFinished } from 'vitest';
import { quoteThreads } from '../../../src/lab/narrative/threads.ts';
import { executeOnce } from '../../../src/lab/replay/execute.ts';
import { SYSTEM_SCENARIO_FORMAT } from '../../../src/lab/scenario/scenario.ts';
import { formatRun, systemRunSchema } from '../../../src/schemas/run.ts';
import { processSystem } from '../../../src/systems/real/system.ts';
import { parseGo } from '../../../src/systems/real/threads/stacks.ts';
import type { ProcessDefinition } from '../../../src/systems/server/definition.ts';
import { withFollowUps } from '../../../src/systems/server/rules/follow-up.ts';
import { createCliHarness, parseJsonOutput } from '../../cli/cli-harness.ts';
import { missing } from '../../support/prerequisites.ts';
import { get, put, scenario, STORE } from '../server/store.ts';
import { placeOf } from '../shared/line-of.ts';

const cwd = `${import.meta.dirname}/fixtures/stuck`;
const at = (file: string, marker: string): string => placeOf(`${cwd}/${file}`, marker);
const WRITE = { ...scenario([[put('a')]]), format: SYSTEM_SCENARIO_FORMAT } as const;

/** Returns the quoted threads of a server that stalls at its first write. */
async function quoteStall(command: string): Promise<string> {
  const system = processSystem({ ...STORE, cwd, command, readyWithinMs: 120_000 });
  const record = await executeOnce(system, 'live', { ...WRITE, progressWithinMs: 100 });
  expect(record.judgement.signature).toBe('liveness');
  expect(systemRunSchema.parse(JSON.parse(formatRun(record))).threadDumps).toHaveLength(1);
  return quoteThreads(record)
    .flatMap(({ caption, lines }) => [caption, ...lines])
    .join('\n');
}

describe.skipIf(missing('proc'))('the account of a stall', { concurrent: true }, () => {
  it('quotes the loop of a Node.js server', async () => {
    expect(await quoteStall('node server.mjs {port} spin')).toContain(
      `1 thread [running]\n  spin (${at('server.mjs', 'for (;;)')}): for (;;);\n  answer (${at('server.mjs', 'spin();')})`,
    );
  });

  it('quotes the await of a Node.js server that had been stopped', async () => {
    const text = await quoteStall('node server.mjs {port} stop');
    expect(text).toContain('A signal had stopped its process');
    expect(text.match(/promise.*\n.*/g)).toEqual([
      `promise [pending]\n  answer (${at('server.mjs', 'await lock')}): await lock;`,
    ]);
  });

  it('has saved dumps if a turn stalls, although further runs decide that', async () => {
    const urls: string[] = [];
    const definition: ProcessDefinition = {
      ...STORE,
      ...{ cwd, nodes: 2, toleratedFailures: 1, progressWithinMs: 100, readyWithinMs: 120_000 },
      timeoutMs: 3000,
      command({ id, port, url }) {
        urls[id] = url;
        return `node server.mjs ${String(port)}`;
      },
      // Every request needs both nodes.
      async perform({ signal }) {
        await Promise.all(urls.map((url) => fetch(url, { signal })));
        return null;
      },
      operations: { ...STORE.operations, kinds: ['get'] },
    };
    const system = withFollowUps(processSystem(definition), definition);
    const faults = [{ kind: 'crash', target: 1, atMs: 0, forMs: 0, turn: 1 }] as const;
    const turn = { ...WRITE, ...scenario([[get()]], faults), replicas: 2 };
    const record = await executeOnce(system, 'live', turn, undefined, null, { trace: false });
    expect(record.judgement.explanation).toContain('stopped serving without n1');
    expect(record.nodeFiles?.map(({ path }) => path)).toEqual(
      expect.arrayContaining(['n0.log', 'n0.threads.txt']),
    );
  });

  it.skipIf(missing('python'))('quotes the threads and tasks of a Python server', async () => {
    const text = await quoteStall('python3 server.py {port}');
    expect(text).toContain(`await_replica (${at('server.py', 'Queue()')}): queue.Queue().get()`);
    expect(/waiting for a lock: \d+ tasks in .*\n(.*)/.exec(text)?.[1]).toContain(
      `  answer (${at('server.py', 'async with lock')}): async with lock:`,
    );
  });

  it.skipIf(missing('python'))('says why Python has ignored the hook', async () => {
    expect(await quoteStall('python3 -E server.py {port}')).toContain('gave no dump');
  });

  it.skipIf(missing('jdk'))('quotes the threads of a Java server', async () => {
    const text = await quoteStall('java -XX:TieredStopAtLevel=1 Server.java {port}');
    expect(text).toContain(
      `Semaphore.acquireUninterruptibly\n  Server.answer (${at('Server.java', 'new Semaphore')})`,
    );
    expect(text).toMatch(/waiting for a lock: \d+ threads \[BLOCKED\]/);
  });
});

it.skipIf(missing('proc', 'go'))(
  'every output of a replay has the blocked goroutines',
  { tags: 'search' },
  async () => {
    const cli = createCliHarness();
    onTestFinished(cli.clear);
    const file = cli.write('stall.json', JSON.stringify(WRITE));
    const replay = (...flags: string[]) =>
      cli.run('replay', file, '--system', `${cwd}-go.ts`, ...flags);
    const [json, text] = await Promise.all([
      replay('--json', '--logs', '--report', 'report.html'),
      replay('--times', '2'),
    ]);
    const place = at('server.go', 'make(chan string)');
    const blocked = { name: 'main.announceChange', place };
    const groups = [
      { call: 'sync.(*Mutex).Lock', waitsForLock: true },
      { count: 1, state: 'chan send', frames: [blocked, { name: 'main.handle' }] },
      { count: 500 },
      { call: 'http.ListenAndServe' },
    ];
    expect(parseJsonOutput(json)).toMatchObject({ threadDumps: [{ replica: 0, groups }] });
    expect(json.stderr.match(/select \(no cases\)/g)).toHaveLength(500);
    expect(cli.read('report.html')).toMatch(new RegExp(`${place}\\): .*&lt;b&gt;`));
    expect(text.stdout).toContain(`main.announceChange (${place}): make(chan string) <- "<b>"`);
    // The dump has ended the first server, which is no crash in the second run.
    expect(text.stdout).toContain('liveness: 2 runs');
  },
);

it.each([
  ['-trimpath', '', 'store/', 'example.com/raft@v1.0.0/'],
  ['go install', '/go/src/', '/mod/store@v0.1.0/', '/mod/raft@v1.0.0/'],
])("the user's frames are found in a Go program from %s", (_, root, own, library) => {
  const files = [`${root}runtime/proc.go`, `${root}sync/cond.go`, `${library}a.go`, `${own}a.go`];
  const calls = ['runtime.gopark', 'sync.(*Cond).Wait', 'raft.Apply', 'main.main'].map(
    (name, nth) => `${name}({0x1, 0x2})\n\t${String(files[nth])}:7 +0x1d\n`,
  );
  const [stack] = parseGo(
    `goroutine 1 gp=0xc0 m=nil [sync.Cond.Wait, 2 minutes]:\n${calls.join('')}`,
  );
  expect(stack?.state).toBe('sync.Cond.Wait');
  expect(stack?.frames.map(({ owner }) => owner)).toEqual([
    'runtime',
    'runtime',
    'library',
    'user',
  ]);
});
