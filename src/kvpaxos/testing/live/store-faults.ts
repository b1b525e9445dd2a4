// Expresses the faults of a kvpaxos scenario for the host of real servers. It knows partitions, crashes
// and pauses. Each other fault becomes a custom fault, and keeps its index.

import type { Fault, FaultKind } from '../../../lab/faults/fault.ts';
import { targetOf } from '../../../lab/faults/fault.ts';
import type { RunFailure } from '../../../lab/run/outcome.ts';
import { missingSignalFor } from '../../../platform/host.ts';
import type { CustomFault, FaultTools } from '../../../systems/server/definition.ts';
import type { Run } from '../../../systems/server/run-state.ts';
import { replicaId } from '../../protocol/ids.ts';
import { describeWrongDirectory, LIVE_FAULTS, LOCK_STOLEN_DETAIL } from '../faults.ts';
import type { OperatorFault } from '../operator-requests.ts';
import { isOperatorFault } from '../operator-requests.ts';
import { opensWrongDirectory, stealsLock } from './directory-faults.ts';
import { requestChange } from './operator.ts';
import type { StoreCluster } from './store-cluster.ts';

/** Describes the faults whose kind or trigger requires the simulator. */
export function unsupportedLiveFaults(faults: readonly Fault[]): string[] {
  const unsupported = faults.flatMap((fault) => {
    if (!(LIVE_FAULTS as readonly FaultKind[]).includes(fault.kind)) return [fault.kind];
    if (missingSignalFor(fault.kind) !== null) return [`${fault.kind} on Windows`];
    if (fault.after !== undefined) return [`${fault.kind} after "${fault.after.event}"`];
    for (const field of ['until', 'afterUpgrade'])
      if (field in fault) return [`${fault.kind} with ${field}`];
    return 'message' in fault && fault.message !== undefined ? [`${fault.kind} by message`] : [];
  });
  return [...new Set(unsupported)];
}

export class StoreFaults {
  /** The scenario's faults, as the host injects them. */
  readonly planned: readonly Fault[];
  readonly customFaults: Record<string, CustomFault> = {};
  /** The directories that a process has opened, although it should have rejected them. */
  readonly violations: RunFailure[] = [];
  /** The membership changes and transfers that the cluster has neither confirmed nor rejected. */
  readonly unfinishedRequests: Set<OperatorFault>;
  /** Set this when the run starts. */
  run: Run | null = null;
  readonly #store: StoreCluster;

  constructor(store: StoreCluster, faults: readonly Fault[]) {
    this.#store = store;
    this.unfinishedRequests = new Set(faults.filter(isOperatorFault));
    this.planned = faults.map((fault, index): Fault => {
      const actions = this.#actionsOf(fault);
      if (actions === null) return fault;
      const name = `${fault.kind}-${String(index)}`;
      this.customFaults[name] = { ...actions, mayOverlap: true };
      const { atMs, forMs } = fault;
      return { kind: 'custom', name, target: targetOf(fault) ?? 0, atMs, forMs };
    });
  }

  #actionsOf(fault: Fault): CustomFault | null {
    const store = this.#store;
    if (isOperatorFault(fault)) return this.#request(fault);
    if ('perMille' in fault) {
      let end = (): void => undefined;
      return {
        apply: ({ node }) => void (end = store.messages.begin(fault, node.id)),
        undo: () => end(),
      };
    }
    if (fault.kind === 'change-settings')
      return {
        apply({ node, stop }) {
          store.changeSettings(node.id, fault.settings);
          return stop();
        },
      };
    if (fault.kind === 'wrong-folder')
      return {
        apply: async (tools) => {
          await tools.stop();
          await this.#checkOwnership(tools, `opens ${describeWrongDirectory(fault.of)}`, () =>
            opensWrongDirectory(store, tools.node.id, fault.of),
          );
        },
      };
    if (fault.kind !== 'second-start') return null;
    const isRunning = (id: number): boolean => this.run?.cluster.nodeAt(id).program.group !== null;
    return {
      apply: (tools) =>
        this.#checkOwnership(
          tools,
          LOCK_STOLEN_DETAIL,
          async () => isRunning(tools.node.id) && stealsLock(store, tools.node.id),
        ),
    };
  }

  /** The operator gives up when the fault ends. */
  #request(fault: OperatorFault): CustomFault {
    let hasEnded = false;
    const shouldStop = (): boolean => hasEnded || this.run?.cluster.waiter.isAbandoned === true;
    let request = Promise.resolve();
    return {
      apply: () => {
        request = requestChange(this.#store, fault, shouldStop).then((isFinished) => {
          if (isFinished) this.unfinishedRequests.delete(fault);
        });
      },
      undo() {
        hasEnded = true;
        return request;
      },
    };
  }

  /** No other fault kills or starts the replica meanwhile, because either would change who holds its lock. */
  async #checkOwnership(
    { node }: FaultTools,
    detail: string,
    isViolated: () => Promise<boolean>,
  ): Promise<void> {
    const { faults, clock } = this.run as Run;
    await faults.effects.betweenRestarts(node.id, async () => {
      if (!(await isViolated())) return;
      const place = { replica: replicaId(node.id), atMs: clock.nowMs(), step: 0 };
      this.violations.push({ kind: 'invariant', id: 'own-folder', ...place, detail });
    });
  }
}
