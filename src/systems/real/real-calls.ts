// Watches the system calls of a real server, through `call-hooks.cjs` if it runs on Node.js and otherwise
// through its disk. Both sides share a folder, which outlives the server's restarts:
//
//   seen          One line for each distinct call.
//   armed/ID.N    A crash point that is N matching calls away. Whoever removes it decides its outcome.
//   stopped.ID    The call at which the server has stopped.
//   counted.ID    The calls that a point with `distinct` has counted.
//   blocked/ID    The hosts and ports of a slow reader.
//   crashed       The stack of an uncaught exception.
//   outside       The files that the server has changed outside its disk.
//   on-disk       Tells the disk to report the calls.

import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  realpathSync,
  renameSync,
  unlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { CrashPoint } from '../../lab/faults/fault.ts';
import { SITE_FRAMES } from '../../lab/run/activity.ts';
import type { CallSite, Activity } from '../../lab/run/activity.ts';
import type { ProxiedPort } from './proxy-network.ts';
import type { ProcessDefinition } from '../server/definition.ts';
import { OutsideFiles } from '../server/outside-files.ts';
import type { CallWatcher, NodeProgram } from '../server/platform.ts';
import { OutsideWrites } from './outside-writes.ts';
import { sleep } from '../server/timeouts.ts';
import type { SlowPeers } from '../server/network.ts';
import { createRequire } from 'node:module';
import type { CountCall } from './fuse/disk-calls.ts';

/** The script is not built, so it stays in the source directory. */
const HOOKS = fileURLToPath(new URL('../../../src/systems/real/call-hooks.cjs', import.meta.url));

const STARTS_NODE = /(?:^|[\s\\/'"])(?:node|tsx|npm|npx|pnpm|yarn)(?:\.exe|\.cmd)?['"]?\s/;
/** Such a process may be unable to read the script, and would then fail to start. */
const IS_CONFINED = /-permission\b|(?:^|\s)(?:su|sudo|runuser|setpriv|chroot|bwrap)\s/;

const POLL_MS = 3;
/** A server that has claimed a crash point reports it within this time, unless another fault stops it. */
const REPORT_WITHIN_MS = 2000;

export class RealCalls implements CallWatcher {
  readonly #folder: string;
  readonly #cwd: string;
  readonly #outside: OutsideWrites | null;
  #points = 0;
  #isOnDisk = false;

  /** `disk` is the directory that the node's disk faults affect, or null if it gets none. */
  constructor(
    folder: string,
    { cwd = '.', disposableFiles }: ProcessDefinition,
    disk: string | null,
  ) {
    this.#folder = folder;
    this.#cwd = realpathSync(cwd);
    const files = new OutsideFiles(this.#cwd, disposableFiles);
    for (const name of ['armed', 'blocked']) mkdirSync(join(folder, name), { recursive: true });
    const list = join(realpathSync(folder), 'outside');
    this.#outside = disk === null ? null : new OutsideWrites(files, { list, disk });
  }

  /** Lets a FUSE disk report the calls of a server that has started without the hooks. */
  watchDisk(): void {
    if (this.isWatching) return;
    this.#isOnDisk = true;
    this.startWatching();
    writeFileSync(join(this.#folder, 'on-disk'), '');
  }

  startWatching(): void {
    writeFileSync(join(this.#folder, 'seen'), '');
  }

  /** Counts a statement or its result, and calls `stop` if a fault waits for it. */
  countStatement(site: string, stop: () => void, reply?: true): void {
    const { countCall } = createRequire(HOOKS)('./call-points.cjs') as { countCall: CountCall };
    try {
      countCall(this.#folder, { call: 'send', stack: [site], ...(reply && { reply }) }, stop);
    } catch {
      // The server has counted a call of its own at the same moment.
    }
  }

  #publish(name: string, value: unknown): void {
    writeFileSync(join(this.#folder, 'next'), JSON.stringify(value));
    renameSync(join(this.#folder, 'next'), join(this.#folder, name));
  }

  blockWrites(peers: SlowPeers): () => void {
    const name = `blocked/${String(this.#points++)}`;
    this.#publish(name, peers);
    return () => unlinkSync(join(this.#folder, name));
  }

  noteReady(program: NodeProgram): void {
    this.#outside?.noteReady(program);
  }

  /** Call it at each start. Returns the variables that load the hooks, if the command starts Node.js. */
  environmentFor(commandLine: string, proxiedPorts: readonly ProxiedPort[]): NodeJS.ProcessEnv {
    this.#outside?.noteStart();
    if (!STARTS_NODE.test(commandLine) || IS_CONFINED.test(commandLine)) return {};
    return {
      NODE_OPTIONS: `--require ${JSON.stringify(HOOKS)} ${process.env['NODE_OPTIONS'] ?? ''}`,
      LINLAB_CALLS: JSON.stringify({
        folder: this.#folder,
        cwd: this.#cwd,
        framesMax: SITE_FRAMES,
        proxiedPorts,
        outside: this.#outside?.hooks,
      }),
    };
  }

  get isWatching(): boolean {
    return existsSync(join(this.#folder, 'seen'));
  }

  takeCrashStack(): string | null {
    const file = join(this.#folder, 'crashed');
    if (!existsSync(file)) return null;
    const stack = readFileSync(file, 'utf8');
    unlinkSync(file);
    return stack;
  }

  #sitesIn(name: string): CallSite[] {
    const file = join(this.#folder, name);
    const lines = existsSync(file) ? readFileSync(file, 'utf8').split('\n').slice(0, -1) : [];
    return [...new Set(lines)].map((line) => JSON.parse(line) as CallSite);
  }

  /** Returns false if the server has claimed the point, or has just renamed its file. */
  #withdraw(id: string): boolean {
    const armed = join(this.#folder, 'armed');
    const name = readdirSync(armed).find((entry) => entry.startsWith(`${id}.`));
    try {
      if (name !== undefined) unlinkSync(join(armed, name));
      return name !== undefined;
    } catch {
      return false;
    }
  }

  async stopAt({ nth = 1, ...site }: CrashPoint, signal: AbortSignal): Promise<CallSite | null> {
    const id = String(this.#points++);
    this.#publish(`armed/${id}.${String(nth)}`, site);
    for (let waitedMs = 0; waitedMs < REPORT_WITHIN_MS; waitedMs += signal.aborted ? POLL_MS : 0) {
      const [stopped] = this.#sitesIn(`stopped.${id}`);
      if (stopped !== undefined) return stopped;
      if (signal.aborted && this.#withdraw(id)) break;
      await sleep(POLL_MS);
    }
    return null;
  }

  activity(replica: number): Activity {
    return {
      calls: this.#sitesIn('seen').map((site) => ({ ...site, replica, timesMs: [] })),
      timers: [],
      outsideFiles: this.#outside?.list() ?? [],
      unobserved: [
        'timers of real processes that outlast a case',
        this.#isOnDisk
          ? 'crash points at sends and in the first start of programs other than Node.js'
          : 'crash points outside JavaScript code that runs on Node.js',
      ],
    };
  }
}
