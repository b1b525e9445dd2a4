// The operator of a live cluster, who requests membership changes and leadership transfers.

import { clientId } from '../../protocol/ids.ts';
import { Connection } from '../../runtime/client/connection.ts';
import { LOAD_OPERATION, WARM_UP_WRITES } from '../operator-load.ts';
import type { OperatorFault } from '../operator-requests.ts';
import { changeOf, RETRY_INTERVAL_MS } from '../operator-requests.ts';
import type { LabClient } from './lab-client.ts';
import { pause } from './lab-client.ts';
import type { StoreCluster } from './store-cluster.ts';

/** The pause between writes. It keeps the load near that of the simulator on a fast machine. */
const WRITE_PAUSE_MS = 20;

/** Repeats a request to the current leader. Returns whether it was applied or permanently rejected. */
export async function requestChange(
  store: StoreCluster,
  fault: OperatorFault,
  shouldStop: () => boolean,
): Promise<boolean> {
  const client = clientId(1 + Math.floor(Math.random() * 0xffff_fffe));
  const replies = new Set<string>();
  const isFinished = (): boolean => replies.has('changed') || replies.has('refused');
  const connections = Array.from({ length: store.size }, (_, id) => {
    return new Connection({
      endpoint: store.endpoint(null, id),
      cluster: store.id,
      onReply: ({ kind }) => void replies.add(kind),
    });
  });
  while (!isFinished() && !shouldStop()) {
    connections[store.leaders.current ?? -1]?.send({
      kind: 'change',
      client,
      request: 1,
      change: changeOf(fault),
    });
    await pause(RETRY_INTERVAL_MS);
  }
  for (const connection of connections) connection.close();
  return isFinished();
}

/** Repeats a request until it completes, while `client` keeps `writers` writes in flight. */
export async function requestUnderLoad(
  store: StoreCluster,
  fault: OperatorFault,
  { client, writers }: { readonly client: LabClient; readonly writers: number },
  shouldStop: () => boolean,
): Promise<void> {
  const writeUntil = (isOver: (writes: number) => boolean): Promise<unknown> =>
    Promise.all(
      Array.from({ length: writers }, async () => {
        for (let writes = 0; !isOver(writes) && !shouldStop(); await pause(WRITE_PAUSE_MS))
          if ((await client.invoke(LOAD_OPERATION)).kind === 'ok') writes++;
      }),
    );
  await writeUntil((writes) => writes >= WARM_UP_WRITES);
  let isAnswered = false;
  const request = requestChange(store, fault, shouldStop).then(() => (isAnswered = true));
  await Promise.all([request, writeUntil(() => isAnswered)]);
}
