// One node of `kvpaxos:deployed`: an application that embeds a replica through `linlab/replica`.
// Usage: replica-main CONFIG_JSON [--init]

import { formatReplica } from '../../kvpaxos/runtime/bootstrap.ts';
import { FilesError } from '../../kvpaxos/runtime/files/error.ts';
import type { ReplicaConfig } from '../../kvpaxos/runtime/start-replica.ts';
import { startReplica } from '../../kvpaxos/runtime/start-replica.ts';

/** Every start scans the whole segment. A small one is quick to scan, and a long case fills it. */
const FIRST_SEGMENT_BYTES = 64 << 10;

/** Does the work of `kvpaxos init`, unless a start that crashed has already finished it. */
async function initialize(config: ReplicaConfig): Promise<void> {
  try {
    await formatReplica(config, { segmentBytes: FIRST_SEGMENT_BYTES });
  } catch (error) {
    if (!(error instanceof FilesError) || error.code !== 'formatted') throw error;
  }
}

async function main([json = '', flag]: readonly string[]): Promise<void> {
  const config = JSON.parse(json) as ReplicaConfig;
  if (flag === '--init') await initialize(config);
  const replica = await startReplica(config, {
    logger: (text, level) => {
      if (level !== 'debug') process.stderr.write(`${text}\n`);
    },
  });
  process.once('SIGTERM', () => void replica.stop());
  const failure = await replica.ended;
  if (failure !== null) throw new Error(failure);
}

void main(process.argv.slice(2));
