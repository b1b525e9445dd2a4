// The native addons that have a replacement in the simulator. The loader, its refusals and the
// manual's page on addons all read this table.

import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { joinWithAnd } from '../../../lab/faults/describe.ts';
import { tryOr } from '../fs/disk.ts';
import { createClassicLevelAddon, createLeveldownAddon } from '../leveldb/addon.ts';
import type { SimulatedProcess } from '../process.ts';
import { simulatedBetterSqlite } from '../sqlite/better.ts';
import { outside } from '../world.ts';
import { createZeromq5Addon } from '../zeromq/addon-5.ts';
import { createZeromqAddon } from '../zeromq/addon.ts';

export interface Package {
  readonly name: string;
  readonly version: string;
}

export interface ReplacedAddon {
  /** The name in the package's package.json, which an npm alias does not change. */
  readonly name: string;
  readonly majorVersions: readonly number[];
  /** Matches the path of the package's file that is replaced. */
  readonly file: RegExp;
  /** Whether the real addon does the work. Its file name then identifies it, in any package and version. */
  readonly wrapsRealAddon?: true;
  /** A Markdown sentence for the manual. Its links are relative to docs/reference. */
  readonly summary: string;
  /** Returns the exports of the file for one process. */
  create(owner: SimulatedProcess, file: string, version: string): object;
}

export const REPLACED_ADDONS: readonly ReplacedAddon[] = [
  {
    name: 'better-sqlite3',
    majorVersions: [12, 13],
    file: /[\\/](?:better_sqlite3|better-sqlite3[\\/]prebuilds[\\/][\w-]+)\.node$/,
    wrapsRealAddon: true,
    summary: 'The real [SQLite](../guides/sqlite.md) runs, with its files on the simulated disk.',
    create: simulatedBetterSqlite,
  },
  {
    name: 'classic-level',
    majorVersions: [1, 2, 3],
    file: /\.node$/,
    summary: '[LevelDB](../guides/leveldb.md) is simulated. `level` 8 to 10 use this package.',
    create: createClassicLevelAddon,
  },
  {
    name: 'leveldown',
    majorVersions: [5, 6],
    file: /\.node$/,
    summary: '[LevelDB](../guides/leveldb.md) is simulated. `level` 5 to 7 use this package.',
    create: createLeveldownAddon,
  },
  {
    name: 'zeromq',
    majorVersions: [6],
    file: /[\\/]lib[\\/]native\.js$/,
    summary: 'A [model of libzmq](simulated-io.md#http-and-zeromq) runs on the simulated network.',
    create: createZeromqAddon,
  },
  {
    name: 'zeromq',
    majorVersions: [5],
    file: /[\\/]binding\.js$/,
    summary:
      'The same model runs as for version 6, although the real addon may use an older libzmq.',
    create: createZeromq5Addon,
  },
];

/** Returns the package that contains a real file, or undefined if there is none. */
export function packageOf(file: string): Package | undefined {
  const directory = dirname(file);
  if (directory === file || directory.endsWith('node_modules')) return undefined;
  const { name, version = '' } = tryOr<Partial<Package>>({}, () =>
    Object(JSON.parse(outside(() => readFileSync(join(directory, 'package.json'), 'utf8')))),
  );
  return name === undefined ? packageOf(directory) : { name, version };
}

const covers = (addon: ReplacedAddon, name: string, version: string): boolean =>
  name === addon.name && addon.majorVersions.includes(parseInt(version, 10));

export const isListed = (name: string, version: string): boolean =>
  REPLACED_ADDONS.some((addon) => covers(addon, name, version));

export const replacementOf = (file: string): ReplacedAddon | undefined =>
  REPLACED_ADDONS.find((addon) => {
    if (!addon.file.test(file)) return false;
    const { name = '', version = '' } = packageOf(file) ?? {};
    return covers(addon, name, version) || addon.wrapsRealAddon === true;
  });

/** Returns a phrase such as `leveldown 5 and 6`, for one package or for all. */
export function describeReplacements(name?: string): string {
  const addons = REPLACED_ADDONS.filter((addon) => name === undefined || addon.name === name);
  return [...new Set(addons.map((addon) => addon.name))]
    .map((own) => {
      const versions = addons.flatMap((addon) => (addon.name === own ? addon.majorVersions : []));
      return `${own} ${joinWithAnd(versions.toSorted((a, b) => a - b).map(String))}`;
    })
    .join('; ');
}
