// Correct Maelstrom nodes must pass, and nodes that violate the protocol must produce a clear
// error.

// @module-tag sampled

import { spawnSync } from 'node:child_process';
import { chmodSync, mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { operationsOf } from 'linlab/porcupine';
import { expect, it } from 'vitest';
import { runs, sampleOf } from '../../support/runs.ts';
import { checkRun } from '../../../src/lab/run/check-run.ts';
import type { Scenario } from '../../../src/lab/scenario/scenario.ts';
import { PROGRAMS_ENV } from '../../setup/own-program.ts';
import {
  casesOf,
  firstFailure,
  lacksInterpreter,
  fixtureSystem,
  NODES_DIRECTORY,
} from './nodes.ts';
import { missing } from '../../support/prerequisites.ts';

const CORRECT_NODES = [
  ['../../../../examples/maelstrom-node.mjs', 'lin-kv', []],
  ['raft.cjs', 'lin-kv', ['partition', 'pause']],
  ['gossip.cjs', 'g-set', ['partition', 'drop', 'duplicate']],
  ['counter.cjs', 'pn-counter', ['partition']],
  ['ids.py', 'echo', []],
  ['ids.py', 'unique-ids', ['partition']],
  ['txn.cjs', 'txn-list-append', []],
  ['txn.cjs', 'txn-rw-register', []],
  ['kafka.cjs', 'kafka', ['pause']],
  ['primary.py', 'lin-kv', ['partition', 'duplicate']],
] as const;

it.for(sampleOf(CORRECT_NODES))(
  'the correct node %s passes workload %s with faults %j',
  async ([file, workload, nemesis], { skip }) => {
    skip(lacksInterpreter(file));
    const system = fixtureSystem(file, { workload, nemesis });
    const running = await system.start('sim');
    try {
      expect(await firstFailure(running, await casesOf(system), runs(40))).toBeNull();
    } finally {
      await running.stop();
    }
  },
);

const KVPAXOS = join(process.env[PROGRAMS_ENV] ?? '', 'kvpaxos.js');

/** Crashes the leader between the writes and the reads, so acknowledged writes must be durable. */
const LEADER_CRASH: Scenario = {
  format: 'linlab/scenario@1',
  replicas: 3,
  noise: null,
  seed: 1,
  overrides: [],
  progressWithinMs: null,
  clients: ['1', '2'].map((value) => ({
    operations: [
      { afterMs: 600, operation: { kind: 'put', key: '0', value } },
      { afterMs: 100, operation: { kind: 'get', key: '0' } },
    ],
  })),
  faults: [{ kind: 'crash', atMs: 650, forMs: 20, target: 'leader' }],
};

it('kvpaxos maelstrom keeps acknowledged writes across a leader crash', async () => {
  const args = [KVPAXOS, 'maelstrom', '--dir', 'data'];
  const system = fixtureSystem('', { bin: process.execPath, nemesis: ['kill'], args });
  const running = await system.start('sim');
  try {
    const outcome = await running.execute(LEADER_CRASH);
    expect(checkRun(outcome).verdict).toBe('linearizable');
    expect(outcome.history.filter(({ type }) => type === 'ok').length).toBeGreaterThan(4);
  } finally {
    await running.stop();
  }
});

it('kvpaxos maelstrom exits when stdin closes, even during startup', () => {
  const body = { type: 'init', msg_id: 1, node_id: 'n0', node_ids: ['n0', 'n1', 'n2'] };
  const { status, stdout } = spawnSync(process.execPath, [KVPAXOS, 'maelstrom', '--dir', 'data'], {
    input: `${JSON.stringify({ src: 'c1', dest: 'n0', body })}\n`,
    cwd: mkdtempSync(join(tmpdir(), 'linlab-test-')),
    encoding: 'utf8',
    timeout: 20_000,
  });
  expect(status).toBe(0);
  expect(stdout).toContain('init_ok');
});

it(
  'kvpaxos maelstrom produces the same trace hash in repeated runs',
  { tags: 'search' },
  async () => {
    const system = fixtureSystem('', { bin: process.execPath, args: [KVPAXOS, 'maelstrom'] });
    const running = await system.start('sim');
    try {
      const faultFree = { ...LEADER_CRASH, faults: [] };
      const { traceHash } = await running.execute(faultFree);
      expect((await running.execute(faultFree)).traceHash).toBe(traceHash);
    } finally {
      await running.stop();
    }
  },
);

it.each([
  ['reloads a node in the same process', [], true],
  ['starts a new process for a node that holds a port', ['--server'], false],
])('process reuse between runs: %s', async (_, args, reusesProcess) => {
  const system = fixtureSystem('pids.mjs', { workload: 'unique-ids', nodes: 1, args });
  const running = await system.start('sim');
  try {
    const caseAt = await casesOf(system);
    const firstId = async (): Promise<unknown> => {
      const { history } = await running.execute(caseAt(0));
      return history.find(({ type }) => type === 'ok');
    };
    const first = await firstId();
    expect(first).toMatchObject({ output: [expect.any(Number), 1] });
    const second = await firstId();
    if (reusesProcess) expect(second).toEqual(first);
    else expect(second).not.toEqual(first);
    expect(second).toMatchObject({ output: [expect.any(Number), 1] });
  } finally {
    await running.stop();
  }
});

it('replays a saved failure in new processes', async () => {
  const system = fixtureSystem('pids.mjs', { workload: 'unique-ids', nodes: 1 });
  const running = await system.start('sim');
  try {
    const scenario = (await casesOf(system))(0);
    const pidIn = async (candidate: Scenario): Promise<unknown> => {
      const { history } = await running.execute(candidate);
      return (history.find(({ type }) => type === 'ok')?.output as unknown as number[])[0];
    };
    const expected = {
      system: system.name,
      verdict: 'violation' as const,
      signature: 'duplicate-id',
      traceHash: '',
      protocolVersion: 0,
    };
    const pooledPid = await pidIn(scenario);
    expect(await pidIn({ ...scenario, expected })).not.toBe(pooledPid);
    expect(await pidIn(scenario)).toBe(pooledPid);
  } finally {
    await running.stop();
  }
});

it('state left in a reused process does not cause a false violation', async () => {
  const system = fixtureSystem('leaky-state.cjs', { nodes: 1 });
  const running = await system.start('sim');
  try {
    expect(await firstFailure(running, await casesOf(system), runs(60))).toBeNull();
  } finally {
    await running.stop();
  }
});

it.skipIf(missing('python'))(
  'Python nodes use virtual time for sleeps, timers, queues, select and busy loops',
  async () => {
    const system = fixtureSystem('waits.py', { workload: 'echo', nodes: 1 });
    const running = await system.start('sim');
    try {
      const scenario = (await casesOf(system))(0);
      const first = await running.execute(scenario);
      expect(checkRun(first).verdict).toBe('linearizable');
      expect(first.traceHash).not.toBeNull();
      expect((await running.execute(scenario)).traceHash).toBe(first.traceHash);
    } finally {
      await running.stop();
    }
  },
);

it.for<[string, string[]]>(
  sampleOf([
    ['random-ids.cjs', []],
    ['random-ids.cjs', ['--name']],
    ['ids.py', ['--name']],
    ['random-ids.cjs', ['--time']],
    ['ids.py', ['--time']],
  ]),
)(
  'random and time-based IDs stay unique when nodes are killed: %s %j',
  async ([file, args], { skip }) => {
    skip(lacksInterpreter(file));
    const system = fixtureSystem(file, { workload: 'unique-ids', nemesis: ['kill'], args });
    const running = await system.start('sim');
    try {
      expect(await firstFailure(running, await casesOf(system), runs(10))).toBeNull();
    } finally {
      await running.stop();
    }
  },
);

it.skipIf(missing('python'))(
  'a Python node that polls stdin gets every message promptly, with its 64-bit integers intact',
  async () => {
    const flags = { rate: '100', concurrency: '4n', 'time-limit': '2' };
    const system = fixtureSystem('polls.py', { workload: 'unique-ids', nodes: 2, flags });
    const running = await system.start('sim');
    try {
      const outcome = await running.execute((await casesOf(system))(0));
      expect(checkRun(outcome).verdict).toBe('linearizable');
      const { history } = outcome;
      const latencies = operationsOf(history).map(
        (operation) =>
          (history[operation.return ?? -1]?.time ?? Infinity) -
          (history[operation.call]?.time ?? 0),
      );
      // An operation takes eight messages of one virtual millisecond each.
      expect(Math.max(...latencies)).toBeLessThan(25);
      expect(outcome.artifacts?.files['history.edn']).toContain(':value 4611686018427387905}');
    } finally {
      await running.stop();
    }
  },
);

it('--latency delays the messages between nodes', async () => {
  const system = fixtureSystem('txn.cjs', {
    workload: 'txn-rw-register',
    flags: { latency: '300' },
  });
  const running = await system.start('sim');
  try {
    const scenario = (await casesOf(system, 1))(1);
    const { messages = [] } = await running.execute(scenario, { trace: true });
    const durations = messages.map(({ sentMs, arrivals }) => (arrivals[0]?.atMs ?? 0) - sentMs);
    expect(Math.max(...durations)).toBe(300);
  } finally {
    await running.stop();
  }
});

function writeScript(text: string, mode = 0o755): string {
  const file = join(mkdtempSync(join(tmpdir(), 'linlab-test-')), 'node');
  writeFileSync(file, text);
  chmodSync(file, mode);
  return file;
}

it('a node started through a shell script passes and runs deterministically', async () => {
  const node = join(NODES_DIRECTORY, 'gossip.cjs');
  const bin = writeScript(`#!/bin/sh\n'${process.execPath}' '${node}' "$@"\nexit $?\n`);
  const system = fixtureSystem('', { bin, workload: 'broadcast', nemesis: ['partition'] });
  const running = await system.start('sim');
  try {
    const caseAt = await casesOf(system);
    expect(await firstFailure(running, caseAt, runs(8))).toBeNull();
    const { traceHash } = await running.execute(caseAt(0));
    expect(traceHash).not.toBeNull();
    expect((await running.execute(caseAt(0))).traceHash).toBe(traceHash);
  } finally {
    await running.stop();
  }
});

it.each([
  ['#!/bin/sh\necho no such table >&2; exit 3\n', /exited with exit code 3[^]*no such table/],
  ['#!/bin/sh\nread line; echo hello; sleep 100\n', /not a JSON object: hello/],
  ['#!/bin/sh\nread line; echo \'{"src":"n0"}\'; sleep 100\n', /has no `dest`/],
  ['#!/no/such/program\n', /exited at startup.*check the interpreter/],
])('explains why the node script %j fails to start', async (text, message) => {
  await expect(fixtureSystem('', { bin: writeScript(text) }).start('sim')).rejects.toThrow(message);
});

it('reports a node file that is not executable', async () => {
  const bin = writeScript('#!/bin/sh\n', 0o644);
  await expect(fixtureSystem('', { bin }).start('sim')).rejects.toThrow(/is not executable/);
});

it.each([
  ['exit 3', 'node-crash'],
  ['echo hello', 'protocol-error'],
])('a node that runs "%s" on its first request fails with %s', async (action, anomaly) => {
  const sendInitOk = `echo '{"src":"n0","dest":"c99998","body":{"type":"init_ok","in_reply_to":1}}'`;
  const system = fixtureSystem('', {
    bin: writeScript(`#!/bin/sh\nread line; ${sendInitOk}; read line; ${action}; sleep 100\n`),
    nodes: 1,
  });
  const running = await system.start('sim');
  try {
    const failure = await firstFailure(running, await casesOf(system), 1);
    expect(failure?.judgement.anomaly).toBe(anomaly);
  } finally {
    await running.stop();
  }
});
