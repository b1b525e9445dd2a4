/**
 * Provides virtual time to the code under test. Each timer becomes a scheduled event of the current
 * `World`. Other code keeps using real time.
 */

import { adoptNativeTimers } from './clock/adopt.ts';
import type { Alarm, CurrentClock, VirtualClock } from './clock/clock.ts';
import { replaceReadings } from './clock/readings.ts';
import { replaceTimers } from './clock/timers.ts';
import type { SimulatedTimeSource } from './external.ts';
import { external } from './external.ts';
import { VIRTUAL_EPOCH_MS } from './provenance.ts';
import { realNow } from './real-calls.ts';
import { Replacements } from './replacements.ts';
import type { PendingEvent } from './pending-event.ts';
import type { World } from './world.ts';
import { currentWorld, outsideSimulation } from './world.ts';

/** A sequence of immediates in which each one scheduled the next. */
interface Chain {
  readonly length: number;
  readonly startMs: number;
}

/**
 * A chain of up to `INSTANT_LENGTH` immediates takes no virtual time. From `POLLING_LENGTH` on, it
 * is treated as a polling loop.
 */
const INSTANT_LENGTH = 8;
const POLLING_LENGTH = 100;
const POLL_MS_MAX = 1_000;

/**
 * A loop that polls with `setImmediate` must let timers expire. Its duration grows slowly at first, so
 * that code which only yields does not time out, and then exponentially, so that long waits take few steps.
 */
const chainDurationMs = (length: number): number =>
  Math.floor(Math.max(0, length - INSTANT_LENGTH) / 2 + 2 ** ((length - POLLING_LENGTH) / 4));

class WorldClock implements VirtualClock {
  readonly epochMs: number = VIRTUAL_EPOCH_MS;
  readonly uptimeMs: number = 60_000;
  readonly timersById: VirtualClock['timersById'] = new Map();
  readonly #world: World;
  readonly #chains = new Map<PendingEvent | undefined, Chain>();
  #nanoReads = 0n;

  constructor(world: World) {
    this.#world = world;
    if (world.services === null) return;
    // Services compare the application's times with their own clocks.
    this.epochMs = outsideSimulation(() => Date.now());
    this.uptimeMs = Math.floor(realNow());
  }

  now(): number {
    return this.#world.nowMs;
  }

  read(): number {
    const virtualMs = this.#world.look();
    if (this.#world.clockMode === 'stopped') return virtualMs;
    return this.#world.services?.readClock(this.epochMs) ?? virtualMs;
  }

  readNanos(): bigint {
    return BigInt(Math.round(this.read() * 1e6)) + this.#nanoReads++;
  }

  schedule(alarm: Alarm): () => void {
    const turn = alarm.kind === 'immediate' ? this.#addImmediate(alarm) : this.#addTimer(alarm);
    return () => void this.#world.remove(turn);
  }

  #addTimer({ kind: label, delayMs, dueMs, fire }: Alarm): PendingEvent {
    this.#world.waited = true;
    const describe = (): string => `${delayMs} ms timer fires`;
    return this.#world.add({ kind: 'timer', label, dueMs, tell: describe, fire });
  }

  #addImmediate({ kind: label, dueMs, fire }: Alarm): PendingEvent {
    const cause = this.#world.trace.findLast(({ ticks }) => ticks === null)?.turn;
    const { length, startMs } = this.#chains.get(cause) ?? { length: 0, startMs: dueMs };
    const turn = this.#world.add({
      kind: 'timer',
      label,
      dueMs,
      tell: () => label,
      fire: () => {
        this.#advanceTowards(startMs + chainDurationMs(length));
        fire();
      },
    });
    this.#chains.set(turn, { length: length + 1, startMs });
    return turn;
  }

  /** Advances the clock toward `targetMs`, but never past a pending timer. */
  #advanceTowards(targetMs: number): void {
    const world = this.#world;
    let limitMs = Math.min(targetMs, world.nowMs + POLL_MS_MAX);
    for (const turn of world.pending) {
      if (turn.dueMs !== null && !this.#chains.has(turn)) limitMs = Math.min(limitMs, turn.dueMs);
    }
    world.nowMs = Math.max(world.nowMs, limitMs);
  }
}

const clocks = new WeakMap<World, WorldClock>();
let isRacing = false;

function currentClock(): VirtualClock | undefined {
  if (external.source !== null) return external.source.clock();
  const world = isRacing ? currentWorld() : undefined;
  if (world === undefined) return undefined;
  if (!clocks.has(world)) clocks.set(world, new WorldClock(world));
  return clocks.get(world);
}

/** A driver's timers outlive a run, so they must not become events of one. */
const currentTimerClock: CurrentClock = (isImmediate = false) =>
  currentWorld()?.services?.usesRealTimers(isImmediate) === true ? undefined : currentClock();

// A saved `Date.now` or a subclass of `Date` cannot be intercepted later, so the functions that read the
// time are wrapped on import. Outside a race they call the originals.
const permanent = new Replacements();
replaceReadings(permanent, currentClock);
permanent.publish();

/** Turns virtual time on until `replacements` is undone. */
export function replaceTime(replacements: Replacements): void {
  replaceTimers(replacements, currentTimerClock);
  // A test runner's fake timers may have displaced the permanent wrappers.
  replaceReadings(replacements, currentClock);
  replacements.onUndo(adoptNativeTimers(currentTimerClock));
  isRacing = true;
  replacements.onUndo(() => (isRacing = false));
}

/** Takes the time from `source` until `replacements` is undone. */
export function replaceTimeWith(replacements: Replacements, source: SimulatedTimeSource): void {
  replaceTimers(replacements, currentClock);
  replaceReadings(replacements, currentClock);
  external.source = source;
  replacements.onUndo(() => (external.source = null));
}
