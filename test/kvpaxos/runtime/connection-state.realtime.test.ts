// A client must notice when a replica disconnects and reconnects, so that it can use the other
// replicas in between.

import { Router } from 'zeromq';
import { expect, it } from 'vitest';
import { Connection } from '../../../src/kvpaxos/runtime/client/connection.ts';
import { ANY_CLUSTER } from '../../../src/kvpaxos/runtime/frame.ts';

async function listen(endpoint: string): Promise<Router> {
  const router = new Router({ linger: 0 });
  await router.bind(endpoint);
  return router;
}

it('Connection calls onLink when it connects, disconnects and reconnects', async () => {
  const first = await listen('tcp://127.0.0.1:*');
  const endpoint = first.lastEndpoint ?? '';
  let onStateChange: (isUp: boolean) => void = () => undefined;
  const nextState = () => new Promise<boolean>((resolve) => (onStateChange = resolve));
  const initialState = nextState();
  const connection = new Connection({
    endpoint,
    cluster: ANY_CLUSTER,
    onReply: () => undefined,
    onLink: (isUp) => onStateChange(isUp),
  });
  try {
    expect(await initialState).toBe(true);
    const stateAfterClose = nextState();
    first.close();
    expect(await stateAfterClose).toBe(false);
    const stateAfterRestart = nextState();
    const second = await listen(endpoint);
    expect(await stateAfterRestart).toBe(true);
    second.close();
  } finally {
    connection.close();
  }
});
