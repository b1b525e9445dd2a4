// Detects a disk that hangs. Such a disk reports no error, and completes nothing that could be timed.

import type { FileLayer, OpenFile } from './files/layer.ts';
import type { Logger } from './logger.ts';

/** An operation counts as stalled after this time. An idle disk is probed at the same interval. */
const STALL_SECONDS = 5;
const REMINDER_SECONDS = 60;

/** It counts timer ticks, so that a paused or busy process does not blame its disk. */
export class DiskWatchdog {
  readonly #log: Logger;
  readonly #probe: () => void;
  /** The unfinished operations, oldest first. */
  readonly #pending = new Set<{ readonly path: string; readonly tick: number }>();
  #timer: NodeJS.Timeout | undefined;
  #tick = 0;
  #lastUseTick = 0;
  #reportTick: number | null = null;

  /** `probe` must start an operation on the watched layer. */
  constructor(log: Logger, probe: () => void) {
    this.#log = log;
    this.#probe = probe;
  }

  /** Starts the watchdog, and returns a layer whose changes to the disk it watches. */
  watch(layer: FileLayer): FileLayer {
    this.#timer ??= setInterval(() => this.#onTick(), 1000).unref();
    return {
      list: (path) => layer.list(path),
      // Reading a whole file may take any time.
      read: (path) => layer.read(path),
      makeDirectory: (path) => this.#track(path, layer.makeDirectory(path)),
      create: (path) => this.#trackFile(path, layer.create(path)),
      open: (path) => this.#trackFile(path, layer.open(path)),
      openSynced: (path) => this.#trackFile(path, layer.openSynced(path)),
      syncDirectory: (path) => this.#track(path, layer.syncDirectory(path)),
      rename: (from, to) => this.#track(to, layer.rename(from, to)),
      remove: (path) => this.#track(path, layer.remove(path)),
    };
  }

  /** The age of the oldest unfinished operation if it has stalled, and otherwise 0. */
  get stalledSeconds(): number {
    const [oldest] = this.#pending;
    const seconds = this.#tick - (oldest?.tick ?? this.#tick);
    return seconds < STALL_SECONDS ? 0 : seconds;
  }

  async #trackFile(path: string, opening: Promise<OpenFile>): Promise<OpenFile> {
    const file = await this.#track(path, opening);
    return {
      write: (bytes, position) => this.#track(path, file.write(bytes, position)),
      datasync: () => this.#track(path, file.datasync()),
      close: () => this.#track(path, file.close()),
    };
  }

  #track<Result>(path: string, result: Promise<Result>): Promise<Result> {
    const operation = { path, tick: this.#tick };
    const finish = (): void => void this.#pending.delete(operation);
    this.#pending.add(operation);
    this.#lastUseTick = this.#tick;
    result.then(finish, finish);
    return result;
  }

  #onTick(): void {
    this.#tick++;
    const [oldest] = this.#pending;
    if (oldest === undefined && this.#tick - this.#lastUseTick >= STALL_SECONDS) this.#probe();
    if (oldest === undefined || this.stalledSeconds === 0) {
      if (this.#reportTick !== null) this.#log('the disk responds again', 'info');
      this.#reportTick = null;
    } else if (this.#tick - (this.#reportTick ?? -Infinity) >= REMINDER_SECONDS) {
      this.#reportTick = this.#tick;
      this.#log(
        `the disk has stalled: an operation on ${oldest.path} has not finished for ${String(this.stalledSeconds)} s; see "Handle a stalled disk" in the runbook`,
        'error',
      );
    }
  }

  close(): void {
    clearInterval(this.#timer);
  }
}
