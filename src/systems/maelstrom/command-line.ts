// Converts between Maelstrom options and a command line. The command line also serves as the
// system's name, so a scenario file contains everything needed to replay it.

import { existsSync } from 'node:fs';
import { basename, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { ISOLATION_LEVELS } from 'linlab/porcupine/internal';
import { shellQuote, shellSplit } from '../../base/shell.ts';
import type { SystemUnderTest } from '../../lab/run/system.ts';
import { NODES_MAX } from '../../lab/scenario/cluster-size.ts';
import { missingSignalFor } from '../../platform/host.ts';
import type { MaelstromDefinition } from './definition.ts';
import { NEMESES } from './definition.ts';
import { isClient } from './message.ts';
import type { SettingFlags } from './settings.ts';
import { SETTING_FLAGS, parseSettings, requireKnown } from './settings.ts';
import { maelstromSystem } from './system.ts';
import { WORKLOADS } from './workloads.ts';

/** The command-line options that define a Maelstrom system. */
export interface MaelstromOptions {
  readonly workload: string;
  readonly bin: string;
  /** The number of nodes, which are then named n0, n1 and so on, or the names of the nodes. */
  readonly nodes: number | readonly string[];
  readonly nemesis: readonly string[];
  readonly flags: SettingFlags;
  /** Default: `false`. */
  readonly isRealTime?: boolean;
  readonly args: readonly string[];
}

const FLAG_NAMES = Object.keys(SETTING_FLAGS) as (keyof SettingFlags)[];

export function formatMaelstromCommand(options: MaelstromOptions): string {
  const { workload, bin, nodes, nemesis, flags, isRealTime = false, args } = options;
  const words = [
    ...['maelstrom', '-w', workload, '--bin', bin],
    ...(typeof nodes === 'number' ? ['--node-count', String(nodes)] : ['--nodes', nodes.join(',')]),
    ...(nemesis.length === 0 ? [] : ['--nemesis', nemesis.join(',')]),
    ...FLAG_NAMES.flatMap((flag) => (flags[flag] === undefined ? [] : [`--${flag}`, flags[flag]])),
    ...(isRealTime ? ['--real-time'] : []),
    ...(args.length === 0 ? [] : ['--', ...args]),
  ];
  return words.map(shellQuote).join(' ');
}

const STRING = { type: 'string' } as const;

const OPTIONS = {
  ...Object.fromEntries(FLAG_NAMES.map((flag) => [flag, STRING])),
  workload: { type: 'string', short: 'w' },
  bin: STRING,
  'node-count': STRING,
  nodes: STRING,
  nemesis: STRING,
  'real-time': { type: 'boolean' },
} as const;

/** The inverse of `formatMaelstromCommand`. Throws a TypeError if the command line is invalid. */
function parseMaelstromCommand(name: string): MaelstromOptions {
  const argv = shellSplit(name).slice(1);
  const { values, positionals } = parseArgs({
    args: argv,
    options: OPTIONS,
    allowPositionals: true,
  });
  const { workload = 'lin-kv', bin = '', nemesis, nodes, 'node-count': count } = values;
  return {
    workload,
    bin,
    args: positionals,
    nodes: count === undefined ? (nodes?.split(',') ?? 1) : Number(count),
    nemesis: nemesis?.split(',') ?? [],
    flags: values as SettingFlags,
    isRealTime: values['real-time'] === true,
  };
}

function namesOf(nodes: MaelstromOptions['nodes']): readonly string[] {
  const count = typeof nodes === 'number' ? nodes : nodes.length;
  if (!Number.isInteger(count) || count < 1 || count > NODES_MAX)
    throw new TypeError(
      `a cluster must have 1 to ${String(NODES_MAX)} nodes, but has ${String(count)}`,
    );
  if (typeof nodes === 'number') return Array.from({ length: count }, (_, id) => `n${String(id)}`);
  if (nodes.some(isClient) || new Set(nodes).size < count)
    throw new TypeError(
      `--nodes must be distinct names that do not start with "c", which marks a client, but received ${nodes.join(',')}`,
    );
  return nodes;
}

/** Validates the options, resolving `bin` relative to `cwd`. Throws a TypeError if one is invalid. */
export function definitionOf(options: MaelstromOptions, cwd: string): MaelstromDefinition {
  const { bin, nemesis, flags, isRealTime = false, args } = options;
  const workloadNames = Object.keys(WORKLOADS) as (keyof typeof WORKLOADS)[];
  const createWorkload = WORKLOADS[requireKnown('workload', options.workload, workloadNames)];
  const names = namesOf(options.nodes);
  const settings = parseSettings(flags, names.length, ISOLATION_LEVELS);
  const nemeses = nemesis.map((name) => requireKnown('nemesis', name, NEMESES));
  for (const missing of nemeses.map(missingSignalFor))
    if (missing !== null) throw new TypeError(missing);
  // Shells look up a name without a slash on PATH. Users often omit the "./", so try `cwd` first.
  const path = resolve(cwd, bin);
  const isPath = basename(bin) !== bin || existsSync(path);
  if (isPath && !existsSync(path))
    throw new TypeError(`--bin must name an existing file, but ${bin} was not found`);
  return {
    name: formatMaelstromCommand(options),
    workload: createWorkload(settings),
    names,
    nemeses,
    command: { file: isPath ? path : bin, args, isRealTime },
    settings,
  };
}

/**
 * Creates the system described by a `maelstrom ...` command line. Throws a TypeError if the command
 * line is invalid.
 */
export const systemNamed = (name: string, cwd: string): SystemUnderTest =>
  maelstromSystem(definitionOf(parseMaelstromCommand(name), cwd));
