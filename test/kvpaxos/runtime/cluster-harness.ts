// Test helpers that start kvpaxos clusters as real processes, put them under load and verify the
// recorded history.

import { expect } from 'vitest';
import { ClusterConnection } from '../../../src/kvpaxos/runtime/client/cluster.ts';
import type { KvClient } from '../../../src/kvpaxos/runtime/client/connect.ts';
import { createClient } from '../../../src/kvpaxos/runtime/client/methods.ts';
import { CORRECT_CODE } from '../../../src/kvpaxos/testing/protocol-rules.ts';
import { LabClient } from '../../../src/kvpaxos/testing/live/lab-client.ts';
import { StoreCluster } from '../../../src/kvpaxos/testing/live/store-cluster.ts';
import type { Cluster } from '../../../src/systems/server/cluster.ts';
import type { LinkPredicate } from '../../../src/systems/server/network.ts';
import type { Bundle } from '../../../src/kvpaxos/testing/zeromq/bundle.ts';
import { bundleProcess } from '../../../src/kvpaxos/testing/zeromq/bundle.ts';
import { checkRun } from '../../../src/lab/run/check-run.ts';
import type { Scenario } from '../../../src/lab/scenario/scenario.ts';
import { Recorder } from './recorder.ts';
import type { StoreOperation, StoreResult } from '../../../src/kvpaxos/kv/stream-operations.ts';
import { CLIENT_FORMAT } from '../../../src/kvpaxos/protocol/configuration.ts';
import { LIVE_SETTINGS } from '../../../src/kvpaxos/runtime/config.ts';

const SYSTEM = new URL('../../../src/kvpaxos/testing/registry.ts', import.meta.url).href;

/** The longest time to wait for a condition. Only a hang should reach this limit. */
const WAIT_TIMEOUT_MS = 60_000;

/** Polls until `condition` is true. On timeout, fails the test with `description`. */
export async function waitUntil(
  description: string,
  condition: () => boolean | Promise<boolean>,
): Promise<void> {
  const startMs = performance.now();
  while (!(await condition())) {
    const waitedMs = performance.now() - startMs;
    if (waitedMs > WAIT_TIMEOUT_MS) expect.fail(`timed out waiting until ${description}`);
    // Most conditions query every replica, so a long wait polls less often.
    await new Promise((resolve) => setTimeout(resolve, Math.min(5 + waitedMs / 5, 200)));
  }
}

/** Lets a test kill, start and partition the replicas of a live cluster directly. */
export class TestCluster {
  readonly store: StoreCluster;
  readonly host: Cluster;

  constructor(store: StoreCluster, host: Cluster) {
    this.store = store;
    this.host = host;
  }

  leader() {
    return this.store.leaders.current;
  }

  kill(id: number) {
    return this.host.nodeAt(id).program.kill();
  }

  start(id: number) {
    this.host.launch(this.host.nodeAt(id));
    return this.host.untilReady(this.host.nodeAt(id));
  }

  /** Returns a function that heals the partition. */
  async partition(isCut: LinkPredicate, resetsConnections = false) {
    await this.host.network.partition(0, { isCut, resetsConnections });
    return () => this.host.network.heal(0);
  }

  connect() {
    const { store } = this;
    return new ClusterConnection({
      cluster: store.id,
      replica: 0,
      format: CLIENT_FORMAT,
      settings: LIVE_SETTINGS,
      replicas: [0, 1, 2].map((id) => ({ id, client: store.endpoint(null, id) })),
    });
  }

  get unexpectedExits() {
    return this.host.exits.judge(() => 0);
  }
}

/**
 * Starts and cleans up clusters and clients. Bundles the replica program once for all the clusters
 * it starts.
 */
export class ClusterHarness {
  readonly #bundle: Promise<Bundle> = bundleProcess({ module: SYSTEM, name: 'kvpaxos' }, 'live');
  readonly #clusters: Cluster[] = [];
  readonly #clients: LabClient[] = [];

  async startCluster(changes: Partial<Scenario> = {}): Promise<TestCluster> {
    const scenario: Scenario = {
      format: 'linlab/scenario@1',
      replicas: 3,
      clients: [],
      faults: [],
      noise: null,
      seed: 1,
      overrides: [],
      progressWithinMs: null,
      ...changes,
    };
    const store = new StoreCluster({ name: 'kvpaxos', file: (await this.#bundle).file }, scenario);
    const host = await store.start();
    this.#clusters.push(host);
    return new TestCluster(store, host);
  }

  createClient({ store }: TestCluster, firstReplica = 0, retryMs = 150): LabClient {
    const timing = { retryMs, redirectMs: 25, deadlineMs: 20_000 };
    const client = new LabClient({
      store,
      firstReplica,
      rules: CORRECT_CODE.sessionRules,
      timing,
    });
    this.#clients.push(client);
    return client;
  }

  /** Closes all clients and stops all clusters started so far. */
  async cleanUp(): Promise<void> {
    for (const client of this.#clients.splice(0)) client.close();
    for (const cluster of this.#clusters.splice(0)) await cluster.stop();
  }

  async close(): Promise<void> {
    await this.cleanUp();
    (await this.#bundle).remove();
  }
}

/** Invokes an operation, asserts that it succeeds and returns its result. */
export async function invokeOk(client: LabClient, operation: StoreOperation): Promise<StoreResult> {
  const outcome = await client.invoke(operation);
  expect(outcome).toMatchObject({ kind: 'ok' });
  return outcome.kind === 'ok' ? outcome.output : null;
}

const KEYS = ['x', 'y', 'z'];

/**
 * Watches a store during an append workload and records any change event that does not add exactly
 * one appended value.
 */
export class WatchVerifier {
  readonly #store: KvClient;
  readonly #values = new Map<string, string>();
  readonly #watchResult: Promise<unknown>;
  readonly invalidChanges: string[] = [];
  changes = 0;

  constructor(cluster: TestCluster) {
    this.#store = createClient(cluster.connect(), 10_000);
    this.#watchResult = this.#run().catch((error: unknown) => error);
  }

  async #run(): Promise<void> {
    for await (const event of this.#store.watch()) {
      for (const [key, value] of event.kind === 'state' ? event.entries : event.changes) {
        const before = this.#values.get(key) ?? '';
        const suffix = value?.startsWith(before) === true ? value.slice(before.length) : '';
        if (event.kind === 'change' && !/^\d+\.$/.test(suffix))
          this.invalidChanges.push(`${before} ${value}`);
        this.#values.set(key, value ?? '');
      }
      if (event.kind === 'change') this.changes++;
    }
  }

  /** Waits until the watch has caught up with the store, then asserts that it missed no change. */
  async verify(): Promise<void> {
    await waitUntil('the watch has caught up with the store', async () => {
      for await (const [key, value] of this.#store.entries()) {
        if (this.#values.get(key) !== value) return false;
      }
      return true;
    });
    await this.#store.close();
    expect(await this.#watchResult).toMatchObject({
      message: expect.stringMatching(/^the client (is|was) closed$/) as string,
    });
    expect(this.invalidChanges).toEqual([]);
    expect(this.changes).toBeGreaterThan(0);
  }
}

/** Runs clients that append and read continuously, and records their operations in one history. */
export class Workload {
  readonly recorder = new Recorder();
  /** Values whose write was acknowledged, by key. */
  readonly acknowledged = new Map<string, string[]>(KEYS.map((key) => [key, []]));
  readonly #clientLoops: Promise<void>[];
  #isStopped = false;
  #processes = 0;
  #invocations = 0;
  count = 0;

  constructor(clients: readonly LabClient[]) {
    this.#clientLoops = clients.map((client) => this.#run(client));
  }

  #operation(number: number): StoreOperation {
    const key = KEYS[number % KEYS.length] ?? 'x';
    if (number % 4 === 3) return { kind: 'get', key };
    return { kind: 'append', key, value: `${String(number)}.` };
  }

  async #run(client: LabClient): Promise<void> {
    let process = this.#processes++;
    while (!this.#isStopped) {
      const operation = this.#operation(this.#invocations++);
      this.recorder.invoke(process, operation);
      const outcome = await client.invoke(operation);
      this.recorder.complete(process, outcome);
      if (outcome.kind === 'info') process = this.#processes++;
      // A failed test closes its clients without calling stop(). Retrying would then spin forever.
      if (outcome.kind === 'fail' && outcome.reason === 'the client is closed') return;
      if (outcome.kind !== 'ok') continue;
      this.count++;
      if (operation.kind === 'append') this.acknowledged.get(operation.key)?.push(operation.value);
      await new Promise((next) => setTimeout(next, 10));
    }
  }

  /** Waits until the given number of additional operations have succeeded. */
  async waitForOperations(operations: number): Promise<void> {
    const targetCount = this.count + operations;
    await waitUntil(
      `${String(operations)} more operations succeed`,
      () => this.count >= targetCount,
    );
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    await Promise.all(this.#clientLoops);
  }

  /**
   * Asserts that every acknowledged append is stored exactly once and that the history is
   * linearizable.
   */
  async verify(client: LabClient): Promise<void> {
    for (const [key, values] of this.acknowledged) {
      const operation = { kind: 'get', key } as const;
      const process = this.#processes++;
      this.recorder.invoke(process, operation);
      const output = await invokeOk(client, operation);
      this.recorder.complete(process, { kind: 'ok', output });
      const storedValues = String(output ?? '').split('.');
      for (const value of values) {
        expect(storedValues.filter((storedValue) => `${storedValue}.` === value)).toStrictEqual([
          value.slice(0, -1),
        ]);
      }
    }
    const { verdict, explanation } = checkRun({ history: this.recorder.events, failures: [] });
    expect({ verdict, explanation }).toMatchObject({ verdict: 'linearizable' });
  }
}
