// `linlab maelstrom` translates Maelstrom's flags into a campaign against nodes that implement its
// protocol.

import { randomInt } from 'node:crypto';
import type { MaelstromOptions } from '../../systems/maelstrom/command-line.ts';
import { formatMaelstromCommand } from '../../systems/maelstrom/command-line.ts';
import { DEFAULT_CONSISTENCY } from '../../systems/maelstrom/workloads.ts';
import { DELAY_MS_MAX } from '../../lab/generate/interpret.ts';
import { PORTFOLIO } from '../../lab/generate/strategies.ts';
import type { Context } from '../io/context.ts';
import type { Io } from '../io/io.ts';
import { warnNoEffect } from '../io/io.ts';
import type { RunFlags } from './run.ts';
import { runCommand } from './run.ts';

export interface MaelstromFlags extends Pick<
  RunFlags,
  'cases' | 'seed' | 'findings' | 'workers' | 'out' | 'json' | 'allowInconclusive'
> {
  readonly workload: string;
  readonly bin: string;
  readonly nodeCount?: number;
  readonly nodes?: readonly string[];
  readonly nemesis?: readonly string[];
  readonly latency?: number;
  readonly consistencyModels?: string;
  readonly timeLimit?: number;
}

const DEFAULT_NODE_COUNT = 3;

/** Keeps random seeds short enough to type. */
const SEED_LIMIT = 2 ** 32;

function warnAboutFlags(io: Io, flags: MaelstromFlags): void {
  const { workload, nodes, nodeCount, latency = 0, consistencyModels } = flags;
  if (nodes !== undefined && nodeCount !== undefined) {
    warnNoEffect(io, '--nodes', '--node-count overrides it');
  }
  if (latency > DELAY_MS_MAX) {
    warnNoEffect(
      io,
      `--latency above ${String(DELAY_MS_MAX)}`,
      'that is the longest delay that linlab generates',
    );
  }
  if (consistencyModels === DEFAULT_CONSISTENCY && !workload.startsWith('txn-')) {
    warnNoEffect(io, '--consistency-models', `the workload ${workload} has no transactions`);
  }
}

export async function maelstromCommand(
  context: Context,
  args: readonly string[],
  allFlags: MaelstromFlags,
): Promise<void> {
  const { workload, bin, nodeCount, nodes, nemesis = [], latency, timeLimit, ...flags } = allFlags;
  const { consistencyModels: consistency } = allFlags;
  warnAboutFlags(context.io, allFlags);
  const cluster: MaelstromOptions = {
    workload,
    bin,
    nemesis,
    args,
    nodeCount: nodeCount ?? nodes?.length ?? DEFAULT_NODE_COUNT,
    latency: latency ?? null,
    ...(consistency === undefined ? {} : { consistency }),
  };
  const { cases, seed = randomInt(SEED_LIMIT), findings = 1, json } = flags;
  // Default to one worker, because nodes that open a port would conflict with the nodes of another
  // worker.
  const { workers = 1 } = flags;
  const { out = `reports/${workload}-${String(seed)}` } = flags;
  await runCommand(context, {
    system: formatMaelstromCommand(cluster),
    replicas: cluster.nodeCount,
    strategy: PORTFOLIO,
    workers,
    findings,
    seed,
    out,
    allowInconclusive: flags.allowInconclusive,
    ...(timeLimit === undefined ? {} : { time: timeLimit }),
    ...(cases === undefined ? {} : { cases }),
    ...(json === undefined ? {} : { json }),
  });
}
