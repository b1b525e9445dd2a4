// One replica in the soak test: a network namespace, a data directory and a `kvpaxos serve` process
// that is restarted whenever it exits.

import type { ChildProcess } from 'node:child_process';
import { execFileSync, spawn } from 'node:child_process';
import {
  closeSync,
  mkdirSync,
  openSync,
  readFileSync,
  rmSync,
  writeFileSync,
  writeSync,
} from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { ReplicaAddress, ReplicaConfig } from '../../src/kvpaxos/runtime/config.ts';
import { heapEnvironment, heapFlags } from '../../src/cli/store/heap-flags.ts';
import { formatConfig } from '../../src/kvpaxos/schemas/config.ts';
import { ownProgram } from '../../test/setup/own-program.ts';
import { addressOf, onHost, silence } from './network.ts';

const RESTART_MS = 500;

/** The tmpfs size: enough for a replica's data, but quick to fill. */
const SMALL_DISK = '256m';

const CLUSTER = '50a450a450a450a4';

const replicasOf = (count: number): ReplicaAddress[] =>
  Array.from({ length: count }, (_, id) => ({
    id,
    peer: `tcp://${addressOf(id)}:7500`,
    client: `tcp://${addressOf(id)}:7400`,
  }));

export const endpointsOf = (count: number): string[] =>
  replicasOf(count).map(({ client }) => client);

export class Machine {
  readonly id: number;
  /** The number of process exits that no injected kill or full disk explains. */
  failures = 0;
  readonly #directory: string;
  readonly #hasSmallDisk: boolean;
  readonly #log: (line: string) => void;
  #child: ChildProcess | null = null;
  #restart: NodeJS.Timeout | undefined;
  #shouldRun = false;
  #isFirstStart = true;
  #isFull = false;
  #isExitExpected = false;

  /** With `hasSmallDisk`, the data directory is a separate tmpfs that `fill()` can exhaust. */
  constructor(
    id: number,
    {
      count,
      directory,
      hasSmallDisk,
      log,
    }: {
      readonly count: number;
      readonly directory: string;
      readonly hasSmallDisk: boolean;
      readonly log: (line: string) => void;
    },
  ) {
    this.id = id;
    this.#directory = join(directory, `r${String(id)}`);
    this.#log = (line) => log(`r${String(id)}: ${line}`);
    this.#hasSmallDisk = hasSmallDisk;
    mkdirSync(this.#directory);
    if (hasSmallDisk) {
      execFileSync('mount', ['-t', 'tmpfs', '-o', `size=${SMALL_DISK}`, 'none', this.#directory]);
    }
    const replicas = replicasOf(count);
    const voters = replicas.map((replica) => replica.id);
    const config: ReplicaConfig = {
      cluster: CLUSTER,
      replica: id,
      dir: 'data',
      replicas,
      voters,
      trustedNetwork: true,
    };
    writeFileSync(join(this.#directory, 'config.yaml'), formatConfig(config));
  }

  /** Null while the process is not running. */
  get pid(): number | null {
    return this.#child?.pid ?? null;
  }

  /** Starts the replica and resolves when it is serving. */
  start(): Promise<void> {
    this.#shouldRun = true;
    this.#isExitExpected = this.#isFull;
    const { flags, file } = ownProgram('kvpaxos');
    const argv = ['serve', '--config', join(this.#directory, 'config.yaml'), '--with-parent'];
    if (this.#isFirstStart) argv.push('--bootstrap');
    this.#isFirstStart = false;
    const [command = '', ...prefixArgs] = onHost(this.id);
    const node = [process.execPath, ...heapFlags(process.env), ...flags];
    const child = spawn(command, [...prefixArgs, ...node, file, ...argv], {
      stdio: ['pipe', 'pipe', 'pipe'],
      env: heapEnvironment(process.env),
    });
    this.#child = child;
    createInterface(child.stderr).on('line', this.#log);
    child.once('close', () => {
      this.#child = null;
      if (!this.#shouldRun) return;
      if (!this.#isExitExpected) this.failures++;
      this.#restart = setTimeout(() => void this.start(), RESTART_MS);
    });
    return new Promise((resolve) => child.stdout.once('data', () => resolve()));
  }

  kill(): void {
    this.#isExitExpected = true;
    this.#child?.kill('SIGKILL');
  }

  pause(isPaused: boolean): void {
    this.#child?.kill(isPaused ? 'SIGSTOP' : 'SIGCONT');
  }

  silence(isSilent: boolean): void {
    silence(this.id, isSilent);
  }

  /** Fills the small disk completely, or frees that space again. */
  fill(isFull: boolean): void {
    this.#isFull = isFull;
    this.#isExitExpected ||= isFull;
    const ballast = join(this.#directory, 'ballast');
    if (!isFull) {
      rmSync(ballast);
      return;
    }
    const file = openSync(ballast, 'w');
    // Halve the write size until not even a 4 KiB page fits.
    for (let bytes = 1 << 20; bytes >= 4096;) {
      try {
        if (writeSync(file, Buffer.alloc(bytes)) < bytes) bytes /= 2;
      } catch {
        bytes /= 2;
      }
    }
    closeSync(file);
  }

  /** Returns the resident memory in MiB, or null if the process is not running. */
  memory(): number | null {
    const { pid } = this;
    if (pid === null) return null;
    try {
      const status = readFileSync(`/proc/${String(pid)}/status`, 'utf8');
      const kib = /^VmRSS:\s+(\d+)/m.exec(status)?.[1];
      return kib === undefined ? null : Number(kib) / 1024;
    } catch {
      return null;
    }
  }

  /** Stops the replica without restarting it. */
  async stop(): Promise<void> {
    this.#shouldRun = false;
    clearTimeout(this.#restart);
    const child = this.#child;
    if (child !== null) {
      const exit = new Promise((resolve) => child.once('close', resolve));
      child.kill('SIGKILL');
      await exit;
    }
    if (this.#hasSmallDisk) execFileSync('umount', ['--lazy', this.#directory]);
  }
}
