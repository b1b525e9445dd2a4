// Keeps a system without a data directory from treating a slow disk as an ordinary pause.

import type { Fault } from '../faults/fault.ts';
import { slowsDisk } from '../faults/fault.ts';
import { HostError } from './system.ts';

/** `subject` names the system, as in `a Maelstrom node`. */
export function rejectSlowDisks(faults: readonly Fault[], subject: string): void {
  if (faults.some(slowsDisk))
    throw new HostError(
      'unsupported',
      `\`diskMs\` in a pause fault needs a server with a \`dir\`, not ${subject}. Remove \`diskMs\` from the fault`,
    );
}
