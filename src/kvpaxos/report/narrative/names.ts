// Formats the names of replicas, clients, requests and slots for narratives.

import { joinWithAnd, replicaName } from '../../../lab/faults/describe.ts';
import { ownerOf } from '../../testing/library-ids.ts';
import { FIRST_PROBE_PROCESS } from '../../../lab/scenario/size.ts';
import { FIRST_WRITER_PROCESS } from '../../testing/world/client.ts';
import { CLIENT_ID_MAX } from '../../protocol/ids.ts';

export { joinWithAnd, replicaName };

/** An upper bound on cluster size. */
const REPLICAS_MAX = 32;

/** Names a voter. A mutant may count a vote from a replica that does not exist. */
export const voterName = (index: number): string =>
  index < REPLICAS_MAX ? replicaName(index) : 'a replica that does not exist';

/** Names a client. Replicas use the IDs above `CLIENT_ID_MAX` for reads of their own. */
export function processName(process: number): string {
  if (process > CLIENT_ID_MAX) return 'a replica';
  const owner = ownerOf(process);
  if (owner >= FIRST_WRITER_PROCESS) return `writer${String(owner - FIRST_WRITER_PROCESS)}`;
  return owner >= FIRST_PROBE_PROCESS
    ? `probe${String(owner - FIRST_PROBE_PROCESS)}`
    : `c${String(owner)}`;
}

/** Replaces the session numbers in a trace's name of a client or a request, such as `c100000/1`. */
export const withProcessNames = (text: string): string =>
  text.replaceAll(/\bc(\d{5,})\b/g, (_, session) => processName(Number(session)));

/** Names a request by its session and request number, such as `c0/2`. */
export const requestName = (session: number, request: number): string =>
  `${processName(session)}/${String(request)}`;

/** The maximum number of slots listed individually. The rest are shown as a count. */
const LISTED_SLOTS_MAX = 6;

/** Formats a list of slots: `slot 3`, `slots 0 and 1` or `slots 0, 1, 2, 3, 4, 5 and 40 more`. */
export function slotNames(slots: readonly number[]): string {
  const names = slots.slice(0, LISTED_SLOTS_MAX).map(String);
  const more = slots.length - names.length;
  if (more > 0) names.push(`${String(more)} more`);
  return `slot${slots.length === 1 ? '' : 's'} ${joinWithAnd(names)}`;
}
