// Divides the test files between the two versions of Node.js that CI uses.

import { createHash } from 'node:crypto';

/** These files cover the code that depends on Node's timers, hooks and flags. */
const DEPENDS_ON_NODE =
  /^checker\/test\/race\/([^/]+$|services\/(connections|files|redis)\.)|clocks|heap-flags|systems\/simulated/;

/**
 * These files compare linlab with Node.js itself, intercept its clocks and sockets, or have tests that
 * exist on only one version.
 */
const RUNS_ON_BOTH =
  /clocks|heap-flags|race\/(environment|real|services\/connections)\.|simulated\/(confinement|conformance|differential|fetch|generated-programs|http2|like-node|sqlite|websocket)\./;

/**
 * Returns whether a file of the integration tier belongs to a share: `oldest`, `newest`, or `repeated`
 * for all files that depend on Node.js. A file that only one version runs changes sides in each round.
 */
export function isInNodeShare(file: string, share: string, round: number): boolean {
  if (!['oldest', 'newest', 'repeated'].includes(share)) {
    throw new Error(`LINLAB_NODE_SHARE must be oldest, newest or repeated, but is "${share}".`);
  }
  if (!DEPENDS_ON_NODE.test(file)) return share === 'oldest';
  if (share === 'repeated' || RUNS_ON_BOTH.test(file)) return true;
  const side = (createHash('sha256').update(file).digest().readUInt8() + round) % 2;
  return share === (side === 0 ? 'oldest' : 'newest');
}
