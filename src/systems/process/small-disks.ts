// Small disks for the folders of nodes, without root: file systems in memory that a helper mounts where it alone
// sees them. Everybody else gets there through the helper's place in /proc, and nothing is left when it ends.
// A disk that is made as small as what lies on it is full.

import { spawn } from 'node:child_process';
import { mkdirSync, realpathSync } from 'node:fs';
import { statfs } from 'node:fs/promises';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { Disks } from './disks.ts';

/** Nodes of short runs need less; what they do not use costs nothing. */
const BYTES = 2 ** 30;

/** A disk may grow while it is made smaller. */
const TRIES = 100;

/**
 * `$1`: a folder for each of `$2` disks is in there. Each line names a disk and its new size. A size of nothing
 * would be no limit, so something lies on every disk.
 */
const SCRIPT = `
cd "$1" || exit
node=0
while [ "$node" -lt "$2" ]; do
  mount -t tmpfs -o size=${String(BYTES)} linlab "disk$node" || exit
  mkdir "disk$node/node" && echo ballast > "disk$node/ballast" || exit
  node=$((node + 1))
done
echo mounted
while read -r node size; do
  if mount -o "remount,size=$size" linlab "$PWD/disk$node" 2> /dev/null; then echo done; else echo refused; fi
done`;

function spawnHelper(folder: string, count: number) {
  const script = ['/bin/sh', '-c', SCRIPT, 'linlab-disks', folder, String(count)];
  return spawn('unshare', ['--user', '--map-root-user', '--mount', ...script], {
    stdio: ['pipe', 'pipe', 'pipe'],
    // Ctrl-C reaches the lab's group alone; the helper ends when nobody can ask it any more.
    detached: true,
  });
}

export class SmallDisks implements Disks {
  readonly #helper: ReturnType<typeof spawnHelper>;
  readonly #folder: string;
  readonly #answers: AsyncIterator<string, undefined>;
  readonly #ended: Promise<void>;
  #complaint = '';
  /** One question after the other. */
  #last: Promise<unknown> = Promise.resolve();

  private constructor(folder: string, count: number) {
    this.#helper = spawnHelper(folder, count);
    // A link on the way there would lead back to where nothing is mounted.
    this.#folder = `/proc/${String(this.#helper.pid)}/root${realpathSync(folder)}`;
    this.#answers = createInterface(this.#helper.stdout)[Symbol.asyncIterator]();
    this.#ended = new Promise((ended) => {
      this.#helper.once('close', () => ended());
      this.#helper.once('error', ({ message }) => {
        this.#complaint = message;
        ended();
      });
    });
    this.#helper.stderr.on('data', (text: Buffer) => (this.#complaint += text.toString()));
    this.#helper.stdin.on('error', () => undefined);
  }

  /** Rejects with what stands in the way. */
  static async mount(folder: string, count: number): Promise<SmallDisks> {
    for (let id = 0; id < count; id++)
      mkdirSync(join(folder, `disk${String(id)}`), { recursive: true });
    const disks = new SmallDisks(folder, count);
    const { value } = await disks.#answers.next();
    if (value === 'mounted') return disks;
    await disks.unmount();
    throw new Error(disks.#complaint.trim().split('\n')[0]);
  }

  get pid(): number {
    return this.#helper.pid ?? 0;
  }

  folderOf(id: number): string {
    return join(this.#folder, `disk${String(id)}`, 'node');
  }

  async #resize(id: number, bytes: number): Promise<boolean> {
    const resized = this.#last.then(async () => {
      this.#helper.stdin.write(`${String(id)} ${String(bytes)}\n`);
      return (await this.#answers.next()).value === 'done';
    });
    this.#last = resized;
    return resized;
  }

  async fill(id: number): Promise<void> {
    for (let nth = 0; nth < TRIES; nth++) {
      const { blocks, bfree, bsize } = await statfs(this.folderOf(id));
      // More may have been written meanwhile.
      if (await this.#resize(id, (blocks - bfree) * bsize)) return;
    }
    throw new Error(`the disk of node ${String(id)} could not be filled`);
  }

  async free(id: number): Promise<void> {
    await this.#resize(id, BYTES);
  }

  async unmount(): Promise<void> {
    this.#helper.stdin.end();
    await this.#ended;
  }
}
