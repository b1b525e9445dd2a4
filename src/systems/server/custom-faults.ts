// Runs the actions that a definition declares in `customFaults`.

import type { Cluster } from './cluster.ts';
import { formatError } from './connections.ts';
import type { CustomFault, FaultTools } from './definition.ts';
import type { NodeFaultState } from './node-faults.ts';
import type { RunningNode } from './platform.ts';
import type { SupervisorSettings } from './supervisor.ts';
import { withCallbackTimeout } from './timeouts.ts';

const UNDO_RETRY_MS = 200;

export interface CustomTarget {
  readonly cluster: Cluster;
  readonly node: RunningNode;
  readonly state: NodeFaultState;
  /** Called when the action stops its node. */
  readonly onStop: () => void;
  readonly settings: Pick<SupervisorSettings, 'hasActiveFaults' | 'nowMs'>;
}

/** `fetch` does not throw for an HTTP error. The response may come from any implementation of it. */
function describeFailedResponse(result: unknown): string | null {
  const failed = [result]
    .flat()
    .map((each) => Object(each) as Partial<Response>)
    .find(({ ok, status }) => ok === false && typeof status === 'number');
  return failed ? `it returned a response with HTTP status ${String(failed.status)}` : null;
}

/**
 * Starts the action, which other events do not wait for. The returned function undoes it, and resolves
 * to the error of the action, or null. It rejects if the cluster may not have been restored.
 */
export function beginCustomFault(
  name: string,
  { apply, undo }: CustomFault,
  { cluster, node, state, onStop, settings }: CustomTarget,
): () => Promise<string | null> {
  const { hasActiveFaults, nowMs } = settings;
  const { waits, waiter } = cluster;
  let isStopped = false;
  const stop = async (): Promise<void> => {
    if (isStopped) return;
    // The action may also erase this node, and a cluster need not survive both losses.
    if (!node.isDamaged && cluster.nodes.some(({ isDamaged }) => isDamaged))
      throw new Error('`stop` is unavailable, because another node is damaged');
    isStopped = true;
    onStop();
    await state.crash(() => undefined);
  };
  const start = async (): Promise<void> => {
    if (!isStopped) return;
    isStopped = false;
    await state.restart();
  };
  /** Resolves to the callback's error, or null. */
  const call = (callback: (tools: FaultTools) => unknown): Promise<string | null> => {
    if (waiter.isAbandoned) return Promise.resolve(null);
    const nodes = cluster.targets(waits.ready);
    const own = {
      ...cluster.withPeers(node),
      ...(nodes[node.address.id] as FaultTools['nodes'][0]),
    };
    const result = (async () => callback({ node: own, nodes, stop, start }))();
    const limited = withCallbackTimeout(
      waits.customFault,
      `the custom fault "${name}"`,
      result.then(describeFailedResponse, formatError),
    );
    return waiter.during('customFault', waits.customFault, limited, name);
  };
  const applied = call(apply);
  applied.catch(() => undefined);
  const undoUntilDone = async (callback: NonNullable<typeof undo>): Promise<void> => {
    for (let calmSinceMs = nowMs(); ; await waiter.sleep(UNDO_RETRY_MS)) {
      const wasDisturbed = hasActiveFaults();
      const error = await call(callback);
      if (error === null) return;
      if (wasDisturbed || hasActiveFaults()) calmSinceMs = nowMs();
      if (nowMs() - calmSinceMs > waits.ready)
        throw new Error(`\`undo\` of the custom fault "${name}" kept failing: ${error}`);
    }
  };
  return async () => {
    const error = await applied;
    // An action that has failed may still have had an effect.
    // If it had none, the server may reject the request to undo it.
    if (undo !== undefined)
      await undoUntilDone(error === null ? undo : async (tools) => void (await undo(tools)));
    await start();
    return error;
  };
}
