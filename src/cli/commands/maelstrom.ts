// `linlab maelstrom` translates Maelstrom's flags into a campaign against nodes that implement its
// protocol.

import { defaultSeed } from '../../lab/campaign/default-seed.ts';
import { PORTFOLIO } from '../../lab/generate/strategies.ts';
import type { MaelstromOptions } from '../../systems/maelstrom/command-line.ts';
import { formatMaelstromCommand } from '../../systems/maelstrom/command-line.ts';
import { canDetectIdle } from '../../systems/maelstrom/idle-detector.ts';
import type { SettingFlags } from '../../systems/maelstrom/settings.ts';
import type { Context } from '../io/context.ts';
import type { Io } from '../io/io.ts';
import { printStderr, warnNoEffect } from '../io/io.ts';
import type { RunFlags } from './run-options.ts';
import { runCommand } from './run.ts';

export interface MaelstromFlags extends Pick<
  RunFlags,
  'cases' | 'seed' | 'findings' | 'workers' | 'out' | 'json' | 'allowInconclusive' | 'logStderr'
> {
  readonly workload: string;
  readonly bin: string;
  readonly nodeCount?: number;
  readonly nodes?: readonly string[];
  readonly nemesis?: readonly string[];
  readonly realTime?: true;
}

const DEFAULT_NODE_COUNT = 3;

/** The workloads to which a flag applies, for the flags that do not apply to all. */
const WORKLOADS_BY_FLAG: Readonly<Partial<Record<keyof SettingFlags, RegExp>>> = {
  'consistency-models': /^txn-/,
  'max-txn-length': /^txn-/,
  'max-writes-per-key': /^txn-|^kafka$/,
  'key-count': /^txn-|^kafka$|^lin-kv$/,
  topology: /^broadcast$/,
};

function warnAboutFlags(io: Io, flags: MaelstromFlags, settings: SettingFlags): void {
  const { workload, nodes, nodeCount } = flags;
  if (!canDetectIdle && flags.realTime !== true)
    printStderr(
      io,
      'the nodes run in real time, because virtual time needs Linux. Replays are not exact',
    );
  if (nodes !== undefined && nodeCount !== undefined)
    warnNoEffect(io, '--nodes', '--node-count overrides it');
  for (const [flag, pattern] of Object.entries(WORKLOADS_BY_FLAG)) {
    if (flag in settings && !pattern.test(workload))
      warnNoEffect(io, `--${flag}`, `it does not apply to the workload ${workload}`);
  }
}

/**
 * The published command of Gossip Glomers 6c spells `--nemesis` with an en dash. Passing that word
 * to the node would test it without the intended faults.
 */
function withMistypedNemesis(io: Io, options: MaelstromOptions): MaelstromOptions {
  const at = options.args.findIndex((word) => /^[–—]-?nemesis$/.test(word));
  const [word, value] = at < 0 ? [] : options.args.slice(at);
  if (word === undefined || value === undefined) return options;
  printStderr(io, `reading ${word} as --nemesis`);
  return { ...options, nemesis: value.split(','), args: options.args.toSpliced(at, 2) };
}

export async function maelstromCommand(
  context: Context,
  args: readonly string[],
  flags: MaelstromFlags,
  settings: SettingFlags,
): Promise<void> {
  const {
    workload,
    bin,
    nodeCount,
    nemesis = [],
    cases,
    json,
    allowInconclusive,
    logStderr,
  } = flags;
  warnAboutFlags(context.io, flags, settings);
  const nodes = nodeCount ?? flags.nodes ?? DEFAULT_NODE_COUNT;
  const options = { workload, bin, nemesis, args, nodes, flags: settings };
  // Default to one worker, because nodes that open a port would conflict with the nodes of another
  // worker.
  const { seed = defaultSeed(), findings = 1, workers = 1 } = flags;
  const { out = `reports/${workload}-${String(seed)}` } = flags;
  const { 'time-limit': timeLimit } = settings;
  const isTimed = timeLimit !== undefined || cases === undefined;
  await runCommand(context, {
    system: formatMaelstromCommand(
      withMistypedNemesis(context.io, { ...options, isRealTime: flags.realTime === true }),
    ),
    replicas: typeof nodes === 'number' ? nodes : nodes.length,
    strategy: PORTFOLIO,
    ...{ workers, findings, seed, out, allowInconclusive, logStderr },
    ...(isTimed ? { time: Number(timeLimit ?? 60) } : {}),
    ...(cases === undefined ? {} : { cases }),
    ...(json === undefined ? {} : { json }),
  });
}
