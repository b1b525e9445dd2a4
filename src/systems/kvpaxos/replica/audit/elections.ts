// Nobody disturbs a leader that is heard. Elections that follow each other lose nothing, and clients of a short run
// are served between them.

import type { Found } from '../invariants/watched.ts';
import type { Effect, Input } from '../io.ts';
import type { Replica } from '../replica.ts';

/** `clockMs`: the replica's own. */
export function needlessElection(
  { role, heardAtMs, settings }: Replica,
  input: Input,
  effects: readonly Effect[],
  clockMs: number,
): Found {
  const isAsked = input.kind === 'message' && input.message.kind === 'canvass';
  if (!isAsked && !(input.kind === 'timer' && input.timer === 'election')) return null;
  if (role.kind !== 'leader' && clockMs - heardAtMs >= settings.electionMs) return null;
  const said = isAsked ? 'support' : 'canvass';
  if (!effects.some((one) => one.kind === 'send' && one.message.kind === said)) return null;
  const deed = isAsked ? 'supports another candidate' : 'asks for support';
  return { id: 'leader-stays', detail: `${deed} although a leader is there` };
}
