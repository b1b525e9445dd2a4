// A run reports each fault that had no effect.

import { createServer } from 'node:net';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { Fault } from '../../../src/lab/faults/fault.ts';
import { checkRun } from '../../../src/lab/run/check-run.ts';
import { runRecord } from '../../../src/lab/run/record.ts';
import type { ProcessDefinition } from '../../../src/systems/server/definition.ts';
import { processSystem } from '../../../src/systems/real/system.ts';
import { missing } from '../../support/prerequisites.ts';
import { during, put, scenario, STORE } from '../server/store.ts';

const PERIOD = { atMs: 0, forMs: 20 };
const onNode = (kind: 'crash' | 'pause' | 'wipe' | 'tear'): Fault => ({
  kind,
  target: 0,
  ...PERIOD,
});
const PARTITION: Fault = { kind: 'partition', shape: { kind: 'isolate', target: 0 }, ...PERIOD };
const DROP: Fault = { kind: 'drop', perMille: 1000, ...PERIOD };
const DELAY: Fault = { kind: 'delay', perMille: 1000, maxMs: 10, ...PERIOD };

/** A server that listens but uses neither its data directory nor its peers. */
const IDLE_SERVER = {
  command: `node -e "require('net').createServer().listen({port}, '{host}')"`,
  perform: () => null,
};

/** Runs one write after the faults have ended. */
async function run(changes: Partial<ProcessDefinition>, faults: readonly Fault[]) {
  const running = await processSystem({ ...STORE, timeoutMs: 20_000, ...changes }).start('live');
  onTestFinished(() => running.stop());
  const outcome = await running.execute(scenario([[during(30, 31, put('1'))]], faults));
  expect(outcome.history[1]?.type).toBe('ok');
  return { ...outcome, reasons: outcome.ineffectiveFaults?.map(({ reason }) => reason) };
}

const repeatedMatchers = (count: number, text: string): unknown[] =>
  Array.from({ length: count }, () => expect.stringContaining(text));

describe.skipIf(missing('proc'))('detection of ineffective faults', () => {
  it('counts faults as effective on a server wrapped in the `timeout` command', async () => {
    const command = `timeout 300 ${String(STORE.command)}; sleep 300`;
    const { reasons, faultsBegun, undecided } = await run({ command }, [
      onNode('pause'),
      onNode('wipe'),
    ]);
    expect([reasons, faultsBegun, undecided]).toEqual([[], 2, undefined]);
  });

  it('reports that pause and crash faults cannot reach a server that the node’s command did not start', async () => {
    const server = createServer((socket) => socket.destroy());
    onTestFinished(() => void server.close());
    const command: ProcessDefinition['command'] = ({ port, host }) => {
      server.listen(port, host);
      return ['sleep', '300'];
    };
    const { reasons, undecided } = await run({ ...IDLE_SERVER, command }, [
      onNode('pause'),
      onNode('crash'),
    ]);
    expect(reasons).toEqual(repeatedMatchers(1, 'not a descendant'));
    expect(undecided).toContain('still accepts connections after it was killed');
  });

  it('reports network faults as ineffective when no node uses the proxies', async () => {
    const { reasons } = await run({ ...IDLE_SERVER, nodes: 2 }, [PARTITION, DROP, DELAY]);
    expect(reasons).toEqual(repeatedMatchers(3, 'no traffic between nodes'));
  });

  it('leaves a fault without an effect out of the record of a violation', async () => {
    const faults = [PARTITION, onNode('pause')];
    const outcome = await run({ ...IDLE_SERVER, nodes: 2 }, faults);
    const judgement = checkRun({
      ...outcome,
      failures: [{ kind: 'liveness', atMs: 0, detail: '' }],
    });
    const environment = { system: 'store', host: 'live', protocolVersion: 1 } as const;
    const record = runRecord(environment, scenario([], faults), outcome, judgement);
    expect(record.faultPeriods?.map(({ fault }) => fault)).toEqual([1]);
  });

  describe.skipIf(missing('nftables'))("nodes that connect to each other's own ports", () => {
    const gossiping: Partial<ProcessDefinition> = {
      nodes: 2,
      command: ({ port, host }) => [
        'node',
        `${import.meta.dirname}/fixtures/gossip.mjs`,
        String(port),
        host,
      ],
      setup: ([first, second]) => fetch(`${String(first?.url)}/${String(second?.url)}`),
      perform: () => null,
    };
    const cut = { ...PARTITION, forMs: 500 };
    const gapsOf = ({ activity }: Awaited<ReturnType<typeof run>>) =>
      activity?.unobserved.filter((gap) => gap.includes("network: 'namespaces'"));

    it('get network namespaces', async () => {
      const outcome = await run(gossiping, [cut]);
      expect([outcome.reasons, gapsOf(outcome)]).toEqual([[], []]);
    });

    it('name that remedy if the definition asks for proxies', async () => {
      const outcome = await run({ ...gossiping, network: 'proxies' }, [cut]);
      expect(outcome.reasons).toEqual(repeatedMatchers(1, '`namespaces`'));
      expect(gapsOf(outcome)).toHaveLength(1);
    });
  });

  it.skipIf(missing('nftables'))(
    'reports network faults as ineffective when namespaces exchange no traffic',
    async () => {
      const { reasons } = await run({ ...IDLE_SERVER, nodes: 2, network: 'namespaces' }, [
        PARTITION,
        DROP,
      ]);
      expect(reasons).toEqual(repeatedMatchers(2, 'no traffic between nodes'));
    },
  );

  it.skipIf(missing('fuse'))(
    'reports disk faults as ineffective when the data directory is unused',
    async () => {
      const { reasons } = await run(IDLE_SERVER, [onNode('wipe'), onNode('tear')]);
      expect(reasons).toEqual(repeatedMatchers(2, 'store its data in {dir}'));
    },
  );
});
