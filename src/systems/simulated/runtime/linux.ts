// Shows Linux to simulated programs on macOS and Windows. Libraries choose their system calls by the
// platform, so a seed would otherwise give another run, and might lose data that Windows would keep.

import fs from 'node:fs';
import { posix, win32 } from 'node:path';
import process from 'node:process';
import { isLinux, isWindows } from '../../../platform/host.ts';
import { convertIfPath, toPath, toSimulatedPath, urlOf } from '../fs/host-paths.ts';
import { patch } from './patch.ts';

/** Adds the constants that Windows lacks, with values that it does not use. */
export const FILE_CONSTANTS: typeof fs.constants = isWindows
  ? {
      ...fs.constants,
      ...{ O_DSYNC: 2 ** 26, O_SYNC: 2 ** 27, O_DIRECTORY: 2 ** 16, O_NOFOLLOW: 2 ** 17 },
      ...{ S_IFIFO: 0o010000, S_IFBLK: 0o060000, S_IFSOCK: 0o140000 },
    }
  : fs.constants;

/** Replaces members of a program's `process`. */
export const LINUX_PROCESS: object = {
  platform: 'linux',
  ...(isWindows && { getuid: () => 0, geteuid: () => 0, getgid: () => 0, getegid: () => 0 }),
};

/** Package code that reads the processor type selects a native binary, so it must see the real platform. */
export const selectsBinary = (file: string, source: string): boolean =>
  !isLinux && file.includes('node_modules') && /\barch\b/.test(source);

export const withRealPlatform = (own: NodeJS.Process): NodeJS.Process =>
  new Proxy(own, {
    get: (_, name): unknown => Reflect.get(name === 'platform' ? process : own, name),
  });

function posixPath(): object {
  const apply = (call: () => unknown, self: unknown, args: unknown[]): unknown =>
    Reflect.apply(call, self, args.map(convertIfPath));
  return Object.fromEntries(
    Object.entries(posix).map(([name, value]) => [
      name,
      typeof value === 'function' ? new Proxy(value, { apply }) : value,
    ]),
  );
}

const CHANGES: Readonly<Record<string, object>> = {
  os: {
    platform: () => 'linux',
    type: () => 'Linux',
    tmpdir: () => '/tmp',
    EOL: '\n',
    devNull: '/dev/null',
  },
  ...(isWindows && {
    path: posixPath(),
    url: {
      fileURLToPath: toPath,
      pathToFileURL: (path: string) =>
        urlOf(posix.resolve(convertIfPath(path)) + (/.\/$/.test(path) ? '/' : '')),
    },
    constants: FILE_CONSTANTS,
    fs: { constants: FILE_CONSTANTS },
    'fs/promises': { constants: FILE_CONSTANTS },
  }),
};

/** Returns the exports of a built-in module as they are on Linux. */
export const asOnLinux = (name: string, exports: object): object =>
  isLinux || !(name in CHANGES) ? exports : { ...exports, ...CHANGES[name] };

/** Node.js ignores the `s` in flags such as `as` on Windows. */
function withSync(flags: unknown): unknown {
  if (typeof flags !== 'string' || !/^(?:[ar]s|s[ar])\+?$/.test(flags)) return flags;
  const { O_SYNC, O_APPEND, O_CREAT, O_RDWR, O_WRONLY } = FILE_CONSTANTS;
  const access = flags.includes('+') ? O_RDWR : flags.includes('a') ? O_WRONLY : 0;
  return O_SYNC | access | (flags.includes('a') ? O_APPEND | O_CREAT : 0);
}

function withSimulatedPaths(entry: unknown): unknown {
  if (!(entry instanceof fs.Dirent))
    return typeof entry === 'string' ? toSimulatedPath(entry) : entry;
  for (const [name, value] of Object.entries(entry))
    Reflect.set(entry, name, withSimulatedPaths(value));
  return entry;
}

/** Corrects the functions of `node:fs` whose JavaScript differs on Windows. */
export function replaceWindowsFiles(): void {
  if (!isWindows) return;
  const { openSync, readdirSync, realpathSync, writeFileSync } = fs;
  const { open } = fs.promises;
  // Node.js 20 passes every path through this function.
  patch(win32, { toNamespacedPath: (_, path: unknown) => path });
  patch(fs, {
    realpathSync: (_, path: string, options: never) => {
      // On Linux, this function gives each entry on the way its inode number.
      const names = posix.resolve(toPath(path)).split('/');
      for (let depth = 2; depth <= names.length; depth++)
        fs.lstatSync(names.slice(0, depth).join('/'));
      return realpathSync.native(path || '.', options);
    },
    readdirSync: (_, path: string, options: never) =>
      readdirSync(path, options).map(withSimulatedPaths),
    openSync: (_, path: string, flags: unknown, mode: never) =>
      openSync(path, withSync(flags) as number, mode),
    writeFileSync: (_, path: string, data: string, options?: { flag?: string }) =>
      writeFileSync(
        path,
        data,
        options?.flag ? { ...options, flag: withSync(options.flag) as string } : options,
      ),
  });
  patch(fs.promises, {
    open: (_, path: string, flags: unknown, mode: never) =>
      open(path, withSync(flags) as number, mode),
  });
}
