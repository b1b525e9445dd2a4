// Entry point of the replica processes that linlab starts; the generated bundle calls
// `serveForLab`. Each process runs the code under test and reports its endpoints and leadership
// changes on standard output.

import { readFileSync } from 'node:fs';
import { createInterface } from 'node:readline';
import type { Ballot } from '../../protocol/ballot.ts';
import type { ProtocolRules } from '../protocol-rules.ts';
import type { ReplicaConfig } from '../../runtime/config.ts';
import type { BoundEndpoints } from '../../runtime/replica-server.ts';
import { describeStopReason, serve, watchParent } from '../../runtime/serve.ts';

/** Test runs write little data, so small segments save preallocation time. */
export const LAB_FILE_OPTIONS = { segmentBytes: 1 << 17 };

/** A status report to the parent process, written as one line of JSON. */
export type ReplicaReport =
  | ({ readonly kind: 'listening' } & BoundEndpoints)
  | { readonly kind: 'lead'; readonly ballot: Ballot | null };

function report(line: ReplicaReport): void {
  process.stdout.write(`${JSON.stringify(line)}\n`);
}

async function serveConfig(file: string, { rules }: ProtocolRules): Promise<void> {
  const config = JSON.parse(readFileSync(file, 'utf8')) as ReplicaConfig;
  const stopReason = await serve(config, {
    rules,
    logger: (line, level) => {
      if (level === 'warn' || level === 'error') console.error(line);
    },
    onLead: (ballot) => report({ kind: 'lead', ballot }),
    files: LAB_FILE_OPTIONS,
    onListening: (listening) => report({ kind: 'listening', ...listening }),
    // This signal never aborts. linlab stops the process by killing it.
    signal: new AbortController().signal,
  });
  throw new Error(describeStopReason(stopReason, config.replica) ?? 'the replica stopped');
}

/**
 * Reads the path of a configuration file from the first line of standard input and runs that
 * replica.
 */
export function serveForLab(code: ProtocolRules): void {
  // Ignore Ctrl-C, which reaches the whole process group. This process exits when linlab kills it
  // or exits.
  process.on('SIGINT', () => undefined);
  watchParent(() => process.exit(0));
  createInterface(process.stdin).once('line', (file) => {
    serveConfig(file, code).catch((error: unknown) => {
      console.error(error instanceof Error ? error.message : error);
      process.exit(1);
    });
  });
}
