/**
 * Relates the application's clock to the servers'. A virtual timer skips time, which gives the
 * application a lead. Before a request that could notice the lead, real time catches up.
 */

import { sleepRealTime } from '../engine/event-loop.ts';
import { realNow } from '../engine/real-calls.ts';
import type { World } from '../engine/world.ts';
import { SETUP_OWNER, outsideSimulation } from '../engine/world.ts';
import type { Effects } from './effects.ts';
import { REDIS_SCRIPT } from './effects.ts';
import type { Message } from './host.ts';
import type { Server } from './server.ts';

/** The application may compare a time that it has read with a column's default. Such a lead is waited for. */
const SMALL_LEAD_MS = 500;
/** In real time, background timers are awaited for this long. Later ones are mostly unused timeouts. */
export const BACKGROUND_MS = 1_000;
/** A longer timeout that ends an injected fault is never awaited, because a shorter one would do the same. */
const FAULT_TIMEOUT_MS = 1_000;
/** Two measurements of one expiry time differ by up to a round trip. */
const EXPIRY_SLACK_MS = 25;
/** After this much waiting, a warning explains why the test may time out. */
const WARNING_MS = 4_000;

const ABSOLUTE_EXPIRY = /^([ep]x|p?expire)at$/i;

const unixNow = (): number => outsideSimulation(() => Date.now());

interface KeyState {
  /** The real time at which the key expires, and the lead with which that time was set. */
  readonly expiryMs: number;
  readonly baseLeadMs: number;
  /** The lead at the latest request for the key. */
  readonly leadMs: number;
}

/** The clock of one run. Its times are milliseconds since the start of the run. */
class RunClock {
  readonly epochMs = unixNow();
  readonly #startMs = realNow();
  readonly world: World;
  /** The application's clock shows at least this time. */
  floorMs = 0;
  /** The part of the world's virtual time that has been accounted for. */
  virtualMs = 0;
  /** The time that timeouts skipped after an injected fault. */
  faultMs = 0;
  /** The latest time with a small lead that the application has read. */
  readMs = 0;
  waitedMs = 0;
  hasGivenUp = false;
  isOver = false;
  /** While background work runs: its start, and the state at the latest request of a call. */
  background: { readonly startMs: number; floorMs: number; skippedMs: number } | null = null;
  readonly keys = new Map<string, KeyState>();
  readonly expiries = new Map<string, { readonly realMs: number; readonly virtualMs: number }>();

  constructor(world: World) {
    this.world = world;
  }

  /** A test runner may have frozen `Date`. */
  get realMs(): number {
    return Math.max(unixNow() - this.epochMs, Math.floor(realNow() - this.#startMs));
  }

  get leadMs(): number {
    return Math.max(0, this.floorMs - this.realMs);
  }
}

export class SharedClock {
  /** Whether a request has been seen to read a server's clock. */
  isShared = false;
  /** Whether the application has skipped time in any run. */
  hasSkipped = false;
  /** The number of runs that needed to wait for longer than `waitMsMax`, and ran ahead of the server instead. */
  abandonedWaits = 0;
  /** The real time that all runs have spent waiting. */
  waitedMs = 0;
  /** The most virtual time that had passed in any run when the application read its clock. */
  longestRunMs = 0;
  readonly waitMsMax: number;
  readonly #servers: readonly Server[];
  readonly #hasSql: boolean;
  readonly #timeCalls = new Map<Server, string>();
  #hasLockTimeout: boolean;
  #run: RunClock | null = null;

  constructor(servers: readonly Server[], waitMsMax: number) {
    this.#servers = servers;
    this.waitMsMax = waitMsMax;
    this.#hasSql = servers.some(({ settings }) => settings.protocol.hasClock);
    this.#hasLockTimeout = servers.some(({ settings }) => /lock_timeout/.test(settings.url.search));
  }

  get hasGivenUp(): boolean {
    return this.abandonedWaits > 0;
  }

  async beginRun(world: World): Promise<void> {
    for (const server of this.#run === null ? this.#servers : [])
      if (server.settings.protocol.name === 'redis')
        this.#timeCalls.set(server, await countTimeCalls(server));
    this.#run = new RunClock(world);
  }

  /** The remaining work of the run has no effect on its verdict, so nothing waits for it. */
  finishRun(): void {
    if (this.#run !== null) this.#run.isOver = true;
  }

  /** Returns the application's Unix time. Code in the context of an earlier run gets the same time. */
  read(): number {
    const run = this.#run;
    if (run === null) return unixNow();
    this.advance();
    this.longestRunMs = Math.max(this.longestRunMs, run.virtualMs);
    if (!(this.#hasSql || this.isShared || run.world.isRealTime))
      return run.epochMs + run.virtualMs;
    if (run.leadMs <= SMALL_LEAD_MS) run.readMs = run.floorMs;
    return run.epochMs + Math.max(run.floorMs, run.realMs) + run.faultMs;
  }

  /** Accounts for the virtual time that has passed since the last call. */
  advance(isAfterFault = this.#holdsResponse): void {
    const run = this.#run;
    if (run === null) return;
    const { world } = run;
    const stepMs = world.nowMs - run.virtualMs;
    run.virtualMs = world.nowMs;
    if (stepMs <= 0) return;
    if (isAfterFault && stepMs > FAULT_TIMEOUT_MS) {
      if (!this.isShared) run.faultMs += stepMs;
      return;
    }
    run.floorMs = Math.max(run.floorMs, run.realMs) + stepMs;
    world.skippedMs += stepMs;
    // The pauses between the calls of a repeated sequence are not the application's.
    this.hasSkipped ||= !run.isOver && (world.waited || !world.direct);
  }

  /**
   * Returns a function that ends the background work. It takes back the time that was skipped after
   * the last request of a call, such as that of timeouts which were never cleared.
   */
  beginBackground(): () => void {
    const run = this.#run;
    if (run === null) return () => {};
    const { world, floorMs } = run;
    const kept = (run.background = { startMs: world.nowMs, floorMs, skippedMs: world.skippedMs });
    return () => {
      this.advance();
      run.floorMs = kept.floorMs;
      world.skippedMs = kept.skippedMs;
      run.background = null;
    };
  }

  /**
   * In real time, lets time pass toward the next timer until `sleep` resolves. Returns false if the
   * timer may fire now.
   */
  async awaitTimer(isWaiting: boolean, sleep: (ms: number) => Promise<void>): Promise<boolean> {
    const run = this.#run;
    if (run === null || run.isOver || !run.world.isRealTime) return false;
    const { world, background, realMs } = run;
    const dueInMs = world.firstTimerMs - world.nowMs;
    const isNeeded =
      background === null ? isWaiting : world.firstTimerMs <= background.startMs + BACKGROUND_MS;
    if (!isNeeded || dueInMs <= 0 || dueInMs === Infinity) return false;
    if ((this.#holdsResponse && dueInMs > FAULT_TIMEOUT_MS) || !this.#mayWait(run, 0)) return false;
    await sleep(dueInMs);
    const passedMs = Math.min(dueInMs, run.realMs - realMs);
    run.floorMs = Math.max(run.floorMs, realMs) + passedMs;
    run.virtualMs = world.nowMs += passedMs;
    this.#countWait(run, passedMs);
    return true;
  }

  /** Returns a promise if the request must not be sent yet. */
  beforeRequest(message: Message, effects: Effects, server?: Server): Promise<void> | null {
    const run = this.#run;
    if (run === null || run.isOver) return null;
    this.advance();
    const { world, background } = run;
    if (background !== null) {
      // A worker that polls forever would make every run wait for all of its rounds.
      if (message.origin.owner === SETUP_OWNER) return null;
      Object.assign(background, { floorMs: run.floorMs, skippedMs: world.skippedMs });
    }
    this.isShared ||= effects.usesClock;
    this.#hasLockTimeout ||= effects.setsLockTimeout;
    this.#trackExpiries(run, effects);
    return run.leadMs === 0 ? null : this.#catchUp(run, message, effects, server);
  }

  async #catchUp(
    run: RunClock,
    { content }: Message,
    { named }: Effects,
    server: Server | undefined,
  ): Promise<void> {
    let untilMs = run.readMs;
    if (server !== undefined && content !== undefined && 'commands' in content) {
      // A script that is called by its digest has no text, but the server counts its commands.
      if (content.commands.some(([name = '']) => REDIS_SCRIPT.test(name)))
        this.isShared ||= (await countTimeCalls(server)) !== this.#timeCalls.get(server);
      const isAbsolute = content.commands.flat().some((word) => ABSOLUTE_EXPIRY.test(word));
      for (const key of named) {
        // The expiry time of such a key moves with the virtual clock.
        if (server.inspector?.ownsExpiry?.(content.database(), key))
          run.world.lookedAtMs = run.world.nowMs;
        untilMs = Math.max(untilMs, await findSkippedExpiry(run, server, content.database(), key));
        // An absolute time already contains the lead.
        if (isAbsolute) run.keys.delete(key);
      }
    }
    const mayTimeOut =
      this.#hasLockTimeout && this.#servers.some(({ blocked }) => blocked.length > 0);
    if (this.isShared || mayTimeOut || run.world.isRealTime) untilMs = run.floorMs;
    const waitMs = untilMs - run.realMs;
    if (waitMs > 0 && this.#mayWait(run, waitMs)) {
      this.#countWait(run, waitMs);
      await sleepRealTime(waitMs + 1);
    }
    if (run.leadMs > 0 && !run.world.direct) run.world.hasLedServer = true;
  }

  /** Notices a key that has expired in real time before its virtual time was up. */
  #trackExpiries({ world, expiries, realMs }: RunClock, effects: Effects): void {
    for (const key of effects.named) {
      const due = expiries.get(key);
      world.hasLagged ||= due !== undefined && realMs >= due.realMs && world.nowMs < due.virtualMs;
    }
    for (const [key, ms] of effects.expiries)
      if (world.nowMs >= (expiries.get(key)?.virtualMs ?? 0))
        expiries.set(key, { realMs: realMs + ms, virtualMs: world.nowMs + ms });
  }

  get #holdsResponse(): boolean {
    return this.#servers.some(({ connections }) =>
      [...connections].some(({ outbox }) => outbox.release !== null),
    );
  }

  #mayWait(run: RunClock, ms: number): boolean {
    // After one run has given up, only a confirmation in real time is worth a wait.
    if (run.hasGivenUp || this.abandonedWaits > (run.world.isRealTime ? 1 : 0)) return false;
    run.hasGivenUp = run.waitedMs + ms > this.waitMsMax;
    if (run.hasGivenUp) this.abandonedWaits++;
    return !run.hasGivenUp;
  }

  #countWait(run: RunClock, ms: number): void {
    if (this.waitedMs < WARNING_MS && this.waitedMs + ms >= WARNING_MS)
      console.warn(
        "race: this test waits for its timers in real time, because a server's clock or older background work may matter. Shorten its sleeps and expiry times to make it faster.",
      );
    run.waitedMs += ms;
    this.waitedMs += ms;
  }
}

async function countTimeCalls({ inspector }: Server): Promise<string> {
  const rows = await inspector?.read(['info', 'commandstats']).catch(() => []);
  return /cmdstat_time:calls=(\d+)/.exec(String(rows))?.[1] ?? '';
}

/** Returns the real time at which a key expires if the application is past it, and otherwise 0. */
async function findSkippedExpiry(
  run: RunClock,
  { inspector }: Server,
  database: string,
  key: string,
): Promise<number> {
  if (inspector === null || inspector.ownsExpiry?.(database, key) === true) return 0;
  const ttlMs = Number(
    (await inspector.read(['pttl', key], database).catch(() => []))[0]?.[0] ?? -1,
  );
  const expiryMs = ttlMs < 0 ? Infinity : run.realMs + ttlMs + 1;
  const known = run.keys.get(key);
  const isUnchanged = Math.abs(expiryMs - (known?.expiryMs ?? NaN)) <= EXPIRY_SLACK_MS;
  const baseLeadMs = (isUnchanged ? known?.baseLeadMs : known?.leadMs) ?? 0;
  run.keys.set(key, { expiryMs, baseLeadMs, leadMs: run.leadMs });
  return expiryMs + baseLeadMs <= run.floorMs ? expiryMs : 0;
}
