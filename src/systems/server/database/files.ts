// The temporary directory of one private database server, and the user who runs it.

import {
  chownSync,
  copyFileSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  rmSync,
  statSync,
  utimesSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { captureOutput } from '../../../doctor/programs.ts';
import { Watchdog } from '../../../platform/watchdog.ts';
import type { DatabaseKind } from '../definition.ts';
import { fallbackFolder } from '../../../platform/faketime.ts';
import { ENGINES } from './engines.ts';

const NOBODY = 65_534;
const AS_NOBODY = [
  'setpriv',
  `--reuid=${String(NOBODY)}`,
  `--regid=${String(NOBODY)}`,
  '--clear-groups',
];

/** Redis seeds its hash tables from /dev/urandom, and its random commands from its process ID. */
const WITH_FIXED_SEEDS = [
  'unshare',
  '-Urmpf',
  'sh',
  '-c',
  'mount --bind /dev/zero /dev/urandom && exec "$@"',
  'sh',
];

const ifAllowed = ([program = '', ...args]: readonly string[]): Promise<readonly string[] | null> =>
  captureOutput(program, ...args, 'true').then(
    () => [program, ...args],
    () => null,
  );

async function prefixFor(kind: DatabaseKind, isSimulated: boolean): Promise<readonly string[]> {
  if (kind === 'redis') return (isSimulated && (await ifAllowed(WITH_FIXED_SEEDS))) || [];
  // PostgreSQL refuses to run as root.
  if (process.getuid?.() !== 0) return [];
  return (await ifAllowed(['unshare', '--map-user=1000', '--'])) ?? AS_NOBODY;
}

export class DatabaseFiles {
  readonly kind: DatabaseKind;
  /** The command prefix of every program that uses the directory. */
  readonly prefix: readonly string[];
  readonly folder = mkdtempSync(join(tmpdir(), 'linlab-database-'));
  readonly data = join(this.folder, 'data');
  /** Removes the directory, at the latest when linlab exits. */
  readonly watchdog = new Watchdog(this.folder, fallbackFolder(this.folder));

  private constructor(kind: DatabaseKind, prefix: readonly string[]) {
    this.kind = kind;
    this.prefix = prefix;
    mkdirSync(this.data, 0o700);
    for (const path of [this.folder, this.data]) this.#handOver(path);
  }

  static async create(kind: DatabaseKind, isSimulated: boolean): Promise<DatabaseFiles> {
    return new DatabaseFiles(kind, await prefixFor(kind, isSimulated));
  }

  #handOver(path: string): void {
    if (this.prefix === AS_NOBODY) chownSync(path, NOBODY, NOBODY);
  }

  /** `inner` is a further prefix, which applies only to the server itself. */
  command(port: number, inner: readonly string[] = []): readonly string[] {
    return [...this.prefix, ...inner, ...ENGINES[this.kind].command(this.data, port)];
  }

  /** Makes the data equal to `source`. Copies are dated 1970, so that only changed files are copied again. */
  restore(source: string, target = this.data): void {
    const surplus = new Set(readdirSync(target));
    for (const entry of readdirSync(source, { withFileTypes: true })) {
      const from = join(source, entry.name);
      const to = join(target, entry.name);
      const exists = surplus.delete(entry.name);
      if (entry.isDirectory()) {
        if (!exists) mkdirSync(to, 0o700);
        this.restore(from, to);
      } else if (exists && statSync(to).mtimeMs === 0) continue;
      else {
        // ext4 flushes a file that is overwritten, which is much slower.
        if (exists) rmSync(to);
        copyFileSync(from, to);
        utimesSync(to, 0, 0);
      }
      this.#handOver(to);
    }
    for (const name of surplus) rmSync(join(target, name), { recursive: true });
  }
}
