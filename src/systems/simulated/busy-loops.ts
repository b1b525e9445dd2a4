// Notices a node that repeats the same work without a pause while linlab waits, and slows that loop down.
// Otherwise it would use up the run's steps long before the end of the wait, and leave no verdict. The rates
// and patterns here only select the loop to slow. Further runs decide the verdict.

import type { BusyLoop } from '../server/dead-nodes.ts';
import { LoopSampler } from './loop-sampler.ts';
import type { Environment, LoopWatcher, Machine } from './process.ts';

/** A loop is judged after each window of this many iterations or messages. */
const WINDOW = 400;

/** A window is fast if its iterations are at most this far apart, on average. */
const GAP_MS_MAX = 2;

/** A window shows work if a larger share of its messages is new. */
const NEW_SHARE_MAX = 0.1;

/** The delay of each slowed iteration, which is below common timeouts. */
const DELAY_MS = 200;

const GROWTH_MAX = 2;

const KNOWN_MESSAGES_MAX = 2000;

/** Polls usually differ only in the current time, or in a random token. */
const VOLATILE =
  /\r\ndate: [^\r]*|(?<!\d)1\d{9}(?:\d{3})?(?:\.\d+)?(?!\d)|\d{4}-\d\d-\d\d[T ][\d:.]+|[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}/gi;

export interface LoopSettings {
  /** Whether linlab only waits, so that neither a client nor a fault explains the work. */
  readonly isWaiting: () => boolean;
  /** A loop is slowed once it has used this many steps. */
  readonly stepsMin: number;
}

interface Loop {
  /** The node that sends the requests, or yields to its event loop. */
  machine: Machine;
  peer: Machine | null;
  /** The current window. */
  count: number;
  newCount: number;
  sinceMs: number;
  /** The iterations of `machine` in the current window, and per second in the latest fast one. */
  iterations: number;
  rate: number;
  /** Null unless the previous window was fast or slowed. */
  known: Set<string> | null;
  /** The world's steps and the loop's rate when the unbroken repetition began, or null. */
  start: { readonly steps: number; readonly rate: number } | null;
  isSlowed: boolean;
  sampler: LoopSampler | null;
}

export class BusyLoops implements LoopWatcher {
  hasSlowed = false;
  readonly #environment: Environment;
  readonly #settings: LoopSettings;
  /** The loops by their pair of nodes. A loop without messages has one node twice. */
  readonly #loops = new Map<number, Loop>();

  constructor(environment: Environment, settings: LoopSettings) {
    this.#environment = environment;
    this.#settings = settings;
  }

  /** Describes the loop that is running now. A slowed one comes first. */
  get current(): BusyLoop | undefined {
    const { nowMs } = this.#environment.world;
    const [loop] = [...this.#loops.values()]
      .filter(
        ({ known, sinceMs, isSlowed }) => known && nowMs - sinceMs <= this.#windowMs(isSlowed),
      )
      .sort(
        (left, right) => Number(right.isSlowed) - Number(left.isSlowed) || right.rate - left.rate,
      );
    if (loop === undefined) return undefined;
    return {
      node: loop.machine.name,
      peer: loop.peer?.name ?? null,
      rate: loop.rate,
      place: loop.sampler?.place ?? null,
      isRepeating: loop.start !== null,
    };
  }

  onSend(from: Machine, to: number, isRequest: boolean, parts: readonly Buffer[]): number {
    const peer = from.id < 0 || to < 0 ? undefined : this.#environment.machines[to];
    if (peer === undefined || !this.#settings.isWaiting()) return 0;
    const loop = isRequest ? this.#loopOf(from, peer) : this.#loopOf(peer, from);
    const { known } = loop;
    const message = known && Buffer.concat(parts).toString('latin1').replace(VOLATILE, '');
    const isNew = message !== null && !known?.has(message);
    if (isNew && known && known.size < KNOWN_MESSAGES_MAX) known.add(message);
    this.#count(loop, isNew, isRequest && from === loop.machine);
    return loop.isSlowed && isRequest && !isNew ? DELAY_MS : 0;
  }

  onYield(machine: Machine): number {
    if (machine.id < 0 || !this.#settings.isWaiting()) return 0;
    const loop = this.#loopOf(machine, null);
    this.#count(loop, false, true);
    return loop.isSlowed ? DELAY_MS : 0;
  }

  onFileChange(machine: Machine): void {
    for (const loop of this.#loops.values())
      if (loop.machine === machine || loop.peer === machine) loop.newCount++;
  }

  #windowMs(isSlowed: boolean): number {
    return WINDOW * (isSlowed ? 2 * DELAY_MS : GAP_MS_MAX);
  }

  #loopOf(machine: Machine, peer: Machine | null): Loop {
    const { machines, world } = this.#environment;
    const other = (peer ?? machine).id;
    const key = Math.min(machine.id, other) * machines.length + Math.max(machine.id, other);
    const signed = peer === null ? -key - 1 : key;
    let loop = this.#loops.get(signed);
    if (loop === undefined) {
      const window = { count: 0, newCount: 0, iterations: 0, sinceMs: world.nowMs };
      const state = { rate: 0, known: null, start: null, isSlowed: false, sampler: null };
      loop = { machine, peer, ...window, ...state };
      this.#loops.set(signed, loop);
    }
    return loop;
  }

  #count(loop: Loop, isNew: boolean, isIteration: boolean): void {
    loop.newCount += Number(isNew);
    loop.iterations += Number(isIteration);
    if (isIteration) loop.sampler?.onIteration();
    if (++loop.count >= WINDOW) this.#endWindow(loop);
  }

  #endWindow(loop: Loop): void {
    const { world } = this.#environment;
    const { stepsMin } = this.#settings;
    const elapsedMs = world.nowMs - loop.sinceMs;
    const isFast = elapsedMs <= this.#windowMs(loop.isSlowed);
    const isRepeating = isFast && loop.known !== null && loop.newCount <= NEW_SHARE_MAX * WINDOW;
    if (isFast && !loop.isSlowed) loop.rate = (1000 * loop.iterations) / Math.max(1, elapsedMs);
    // Most bursts end within two windows, and need no stacks.
    if (isFast && loop.known !== null)
      loop.sampler ??= new LoopSampler(this.#environment, loop.machine);
    if (!isFast) loop.known = null;
    else if (loop.known === null || loop.known.size >= KNOWN_MESSAGES_MAX) loop.known = new Set();
    // Traffic that keeps growing may be a message storm, which slowing would hide.
    const isSteady = loop.start !== null && loop.rate <= GROWTH_MAX * loop.start.rate;
    if (!isRepeating) loop.start = null;
    else if (!isSteady) loop.start = { steps: world.steps, rate: loop.rate };
    loop.isSlowed = world.steps - (loop.start?.steps ?? Infinity) >= stepsMin;
    this.hasSlowed ||= loop.isSlowed;
    Object.assign(loop, { count: 0, newCount: 0, iterations: 0, sinceMs: world.nowMs });
  }
}
