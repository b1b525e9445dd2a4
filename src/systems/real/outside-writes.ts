// Finds the files that a real node changes outside its disk, among those that it keeps open and those that
// `call-hooks.cjs` reports. Changes before the node is ready do not count, because launchers such as
// npm and tsx write their logs and caches then.

import {
  constants,
  lstatSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { dirname } from 'node:path';
import type { OutsideFiles } from '../server/outside-files.ts';
import type { NodeProgram } from '../server/platform.ts';

/** Devices and the views of the kernel. libfaketime also keeps its state there. */
const SPECIAL = /^\/(?:dev|proc|sys)\//;

const STANDARD_STREAMS = ['0', '1', '2'];

/** A process may exit or close a file at any moment. */
function listOrNone<T>(list: () => T[]): T[] {
  try {
    return list();
  } catch {
    return [];
  }
}

export class OutsideWrites {
  /** The settings of the hooks: where they list the paths, and the directory whose files they omit. */
  readonly hooks: { readonly list: string; readonly disk: string };
  readonly #files: OutsideFiles;
  /** Null while the node is starting. `stamps` describes its open files when it became ready. */
  #ready: { readonly program: NodeProgram; readonly stamps: Map<string, string> } | null = null;

  constructor(files: OutsideFiles, hooks: OutsideWrites['hooks']) {
    this.#files = files;
    this.hooks = hooks;
  }

  /** Returns the size and modification time of each regular file that is open for writing, by its path. */
  #stampsOf({ tree }: NodeProgram): Map<string, string> {
    const links = (tree?.scan() ?? []).flatMap((pid) => {
      const folder = `/proc/${String(pid)}/fd`;
      return listOrNone(() => readdirSync(folder))
        .filter((name) => !STANDARD_STREAMS.includes(name))
        .map((name) => `${folder}/${name}`);
    });
    return new Map(links.flatMap((link) => listOrNone(() => this.#stampOf(link))));
  }

  #stampOf(link: string): [path: string, stamp: string][] {
    const path = readlinkSync(link);
    // Examining a file on the node's disk would block linlab while that disk is slow.
    const isOwn = [this.hooks.disk, dirname(this.hooks.list)].some((own) =>
      path.startsWith(`${own}/`),
    );
    if (isOwn || !path.startsWith('/') || SPECIAL.test(path)) return [];
    if ((lstatSync(link).mode & constants.S_IWUSR) === 0) return [];
    const stats = statSync(link);
    // A file without a name cannot outlive its process.
    if (!stats.isFile() || stats.nlink === 0) return [];
    return [[path, `${String(stats.size)} ${String(stats.mtimeMs)}`]];
  }

  /** Call it before each start of the node. */
  noteStart(): void {
    this.#collectReported();
    this.#ready = null;
  }

  noteReady(program: NodeProgram): void {
    if (this.#ready !== null) return;
    writeFileSync(this.hooks.list, '');
    this.#ready = { program, stamps: this.#stampsOf(program) };
  }

  #collectReported(): void {
    if (this.#ready === null) return;
    const lines = readFileSync(this.hooks.list, 'utf8').split('\n').slice(0, -1);
    for (const line of new Set(lines)) this.#files.add(JSON.parse(line) as string);
  }

  list(): string[] {
    this.#collectReported();
    if (this.#ready !== null) {
      const { program, stamps } = this.#ready;
      for (const [path, stamp] of this.#stampsOf(program))
        if (stamps.get(path) !== stamp) this.#files.add(path);
    }
    return this.#files.list();
  }
}
