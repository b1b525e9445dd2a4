// Carries out the procedures of the kvpaxos runbook on one cluster, with the requests that
// `kvpaxos member`, `kvpaxos transfer` and `kvpaxos status` send.

import { rmSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import type { Change } from '../../kvpaxos/protocol/configuration.ts';
import { replicaId } from '../../kvpaxos/protocol/ids.ts';
import type { ClusterConnection } from '../../kvpaxos/runtime/client/cluster.ts';
import type { ReplicaStatus } from '../../kvpaxos/runtime/status.ts';
import type { CustomFault, FaultTools, TargetNode } from '../../systems/server/definition.ts';
import type * as Client from './client.ts';
import { replaceDisk } from './node-files.ts';

const STATUS_TIMEOUT_MS = 500;
const STEP_TIMEOUT_MS = 4000;
const POLL_MS = 100;

type Tools = FaultTools<Operator>;

export class Operator {
  readonly #cluster: ClusterConnection;
  readonly #changeCluster: typeof Client.changeCluster;
  readonly #leaseFile: string;
  /** Whether the replica that is being replaced has its empty directory. */
  #hasNewDisk = false;
  /** The run that has enabled leases, or null while they are off. */
  #leaseRun: Pick<TargetNode, 'runId'> | null = null;
  #leaseRemoval: Promise<void> | null = null;

  constructor(
    cluster: ClusterConnection,
    changeCluster: typeof Client.changeCluster,
    leaseFile: string,
  ) {
    this.#cluster = cluster;
    this.#changeCluster = changeCluster;
    this.#leaseFile = leaseFile;
  }

  /** Returns null unless exactly one replica leads. */
  async findLeader(): Promise<number | null> {
    const statuses = await this.#cluster.statuses(STATUS_TIMEOUT_MS);
    const [leader, rival] = [...statuses.values()].filter((status) => status?.role === 'leader');
    return leader && !rival ? leader.replica : null;
  }

  /** Removes a voter. It keeps running, and clients keep contacting it. */
  beginReplacement({ node }: Tools): Promise<void> {
    this.#hasNewDisk = false;
    return this.#change({ kind: 'remove', replica: replicaId(node.id) });
  }

  /** Adds the node again with an empty directory. A call may follow a failure at any step. */
  async finishReplacement({ node, stop, start }: Tools): Promise<void> {
    const replica = replicaId(node.id);
    // An unconfirmed removal may still take effect, and only a confirmed one makes it safe to stop.
    await this.#change({ kind: 'remove', replica });
    if (!this.#hasNewDisk) {
      await stop();
      replaceDisk(node);
      this.#hasNewDisk = true;
    }
    await start();
    // A replica that responds has also read every earlier copy of the removal, which could otherwise
    // undo the addition.
    await this.#untilAll('know the voters', ({ configuration }) => configuration !== null);
    await this.#change({ kind: 'add', replica });
    await this.#untilAll('vote', ({ role }) => role !== 'learner');
  }

  /** Makes all replicas restart with lease reads, unless they have already done so in this run. */
  async enableLeases({ node }: Tools): Promise<void> {
    if (this.#leaseRun !== null) return;
    writeFileSync(this.#leaseFile, '');
    this.#leaseRun = node;
    await this.#untilReads('lease');
  }

  /** Transfers leadership to the node, or to the next one if it already leads. */
  async transfer({ node, nodes }: Tools): Promise<void> {
    const leader = await this.findLeader();
    const successor = leader === node.id ? (node.id + 1) % nodes.length : node.id;
    await this.#change({ kind: 'transfer', to: replicaId(successor) });
  }

  /** Real processes serve many runs, and a scenario must not depend on the leases of an earlier one. */
  async prepareRun(runId: string | undefined): Promise<void> {
    if (this.#leaseRun === null || this.#leaseRun.runId === runId) return;
    this.#leaseRemoval ??= this.#disableLeases().finally(() => {
      this.#leaseRemoval = null;
    });
    await this.#leaseRemoval;
  }

  close(): void {
    this.#cluster.close();
    rmSync(dirname(this.#leaseFile), { recursive: true, force: true });
  }

  async #disableLeases(): Promise<void> {
    const leader = await this.findLeader();
    rmSync(this.#leaseFile, { force: true });
    await this.#untilReads('index');
    this.#leaseRun = null;
    // linlab has already numbered the nodes from this leader.
    if (leader !== null) await this.#change({ kind: 'transfer', to: replicaId(leader) });
  }

  #change(change: Change): Promise<void> {
    return this.#changeCluster(this.#cluster, change, STEP_TIMEOUT_MS);
  }

  #untilReads(reads: 'index' | 'lease'): Promise<void> {
    const isInEffect = ({ configuration }: ReplicaStatus): boolean =>
      configuration?.settings?.reads === reads;
    return this.#untilAll(`use ${reads} reads`, isInEffect);
  }

  /** Waits until every replica reports a status that meets the condition. */
  async #untilAll(goal: string, isMet: (status: ReplicaStatus) => boolean): Promise<void> {
    const deadline = performance.now() + STEP_TIMEOUT_MS;
    while (performance.now() < deadline && !this.#cluster.isClosed) {
      const statuses = await this.#cluster.statuses(STATUS_TIMEOUT_MS);
      if ([...statuses.values()].every((status) => status !== null && isMet(status))) return;
      await new Promise((resume) => setTimeout(resume, POLL_MS));
    }
    throw new Error(`not all replicas ${goal} after ${String(STEP_TIMEOUT_MS)} ms`);
  }
}

/** Without an `undo`, linlab would no longer require an answer from the fault's target. */
const keepEffect = (): void => undefined;

export const PROCEDURES: Readonly<Record<string, CustomFault<Operator>>> = {
  replace: {
    apply: (tools) => tools.node.context.beginReplacement(tools),
    undo: (tools) => tools.node.context.finishReplacement(tools),
    isTolerated: true,
  },
  // Leases stay on for the rest of the case, so that its later faults strike them.
  leases: {
    apply: (tools) => tools.node.context.enableLeases(tools),
    undo: keepEffect,
  },
  'lease-transfer': {
    async apply(tools) {
      await tools.node.context.enableLeases(tools);
      await tools.node.context.transfer(tools);
    },
    undo: keepEffect,
  },
};
