// The program of a replica on the `live` host. The generated bundle calls `serveForLab`, because
// `startReplica` accepts no changed rules.
// Usage: BUNDLE CONFIG_JSON [--init]

import { formatLearner, formatReplica } from '../../runtime/bootstrap.ts';
import type { ReplicaConfig } from '../../runtime/config.ts';
import { describeStopReason, serve } from '../../runtime/serve.ts';
import type { ProtocolRules } from '../protocol-rules.ts';
import { describeLead } from './leaders.ts';

/** Test runs write little data, so small segments save preallocation time. */
export const LAB_FILE_OPTIONS = { segmentBytes: 1 << 17 };

async function main({ rules }: ProtocolRules, [json = '', flag]: readonly string[]): Promise<void> {
  const config = JSON.parse(json) as ReplicaConfig;
  const format = config.voters.includes(config.replica) ? formatReplica : formatLearner;
  if (flag === '--init') await format(config, LAB_FILE_OPTIONS);
  const stopReason = await serve(config, {
    rules,
    logger: (line, level) => {
      if (level === 'warn' || level === 'error') console.error(line);
    },
    onLead: (ballot) => console.log(describeLead(ballot)),
    files: LAB_FILE_OPTIONS,
    onListening: () => console.log('listens'),
    // This signal never aborts. linlab stops the process by killing it.
    signal: new AbortController().signal,
  });
  throw new Error(describeStopReason(stopReason, config.replica) ?? 'the replica stopped');
}

/** Runs until the process is killed. Any other end is an uncaught exception. */
export function serveForLab(code: ProtocolRules): void {
  void main(code, process.argv.slice(2));
}
