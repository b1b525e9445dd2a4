// Releases a held message. Like a message in the queue of a sender or a proxy, it goes to whichever
// process then runs at the receiver's address.

import type { HeldMessage } from './event.ts';
import type { World } from './world.ts';
import { schedule } from './world.ts';

export function releaseMessage(world: World, held: HeldMessage): void {
  if (!world.heldMessages.delete(held)) return;
  const { nodes, nowMs } = world;
  const { delivery, arrivals, sentAtMs } = held;
  arrivals[arrivals.length - 1] = nowMs;
  arrivals.sort((left, right) => left - right);
  const sender = nodes[delivery.from];
  const receiver = nodes[delivery.to];
  // The operator must again wait until peers no longer rely on the sender's earlier generation.
  if (sender !== undefined && sender.generationChangedAtMs >= sentAtMs)
    sender.generationChangedAtMs = nowMs;
  const toIncarnation = receiver?.started === true ? receiver.incarnation : delivery.toIncarnation;
  schedule(world, nowMs, { ...delivery, toIncarnation, wasHeld: true });
}
