/**
 * Connects the runs of one race to real services. Before each step it waits until all real work has
 * finished or is blocked by a lock, so that the timing of the machine does not affect a run.
 */

import type { Socket } from 'node:net';
import type { Change } from '../engine/changes.ts';
import type { Conditions } from '../engine/conditions.ts';
import { SERVICE_BATCH_SIZE, drainMicrotasks } from '../engine/event-loop.ts';
import { instanceStorage } from '../engine/instance.ts';
import type { PendingEvent, RequestFault } from '../engine/pending-event.ts';
import { defaultSchedule } from '../engine/pending-event.ts';
import { realNow } from '../engine/real-calls.ts';
import type { RealServices } from '../engine/real-services.ts';
import { Replacements } from '../engine/replacements.ts';
import { STEPS_MAX, drain, settle } from '../engine/settle.ts';
import type { Slow } from '../engine/slow.ts';
import type { World } from '../engine/world.ts';
import { SETUP_OWNER, outsideSimulation } from '../engine/world.ts';
import { Background } from './background.ts';
import { SourceTracer, usesRealTimers } from './callers.ts';
import type { DeploymentOptions } from './deployment.ts';
import { Deployment, isDeployed } from './deployment.ts';
import { Embedded } from './embedded.ts';
import { Faults } from './faults.ts';
import { Files } from './files.ts';
import { Gate } from './gate.ts';
import type { Host, Message, Origin, ServiceLimit } from './host.ts';
import { describeMessage, eventMessages } from './message-text.ts';
import type { ServiceSettings } from './options.ts';
import { DEFAULT_TIMEOUT_MS } from './options.ts';
import { Parties } from './parties.ts';
import { patienceMs } from './patience.ts';
import { Resetter } from './resetter.ts';
import { Server } from './server.ts';
import { SharedClock } from './shared-clock.ts';
import { Sockets } from './sockets.ts';
import { rememberSecrets } from '../../secrets/known.ts';
import { UnrecoverableError } from './unrecoverable-error.ts';
import { Alarm, StalledError, nextLoopIteration, withinTime } from '../../wire/wait.ts';

interface Offer {
  readonly message: Message;
  event?: PendingEvent;
  isWithdrawn?: boolean;
}

/** The number of event loop iterations before a wait starts to sleep. */
const SPINS_MAX = 50;
const SLEEP_MS_MAX = 20;
/** Bounds the retries of an application whose blocked requests are canceled at the end of a run. */
const CANCEL_ROUNDS = 10;
const DRAIN_STEPS_MAX = 5_000;
const DRIVER_TIMERS_MAX = 100;
const RESET_AFTER_HANG_MS = 5_000;
const CLOSE_TIMEOUT_MS = 2_000;

export class Services implements Host, RealServices<World> {
  world: World | null = null;
  /** The names of the services that have received neither a call's request nor an HTTP request. */
  readonly unused: Set<string>;
  readonly settings: readonly ServiceSettings[];
  readonly usesRealTimers = usesRealTimers;
  readonly clock: SharedClock;
  readonly gate: Gate;
  readonly deployment: Deployment | null;
  /** Whether a call that seemed to hang has been completed by work outside the scheduler's control. */
  hasLateWork = false;
  readonly #lateMs: number;
  readonly #servers: readonly Server[];
  readonly #embedded: readonly Embedded[];
  readonly #resetter: Resetter;
  readonly #sockets: Sockets;
  readonly #files: Files;
  readonly #background = new Background(this);
  readonly #parties = new Parties(this);
  readonly #replacements = new Replacements();
  readonly #alarm = new Alarm();
  readonly #allowsHangs: boolean;
  #timeoutMs: number;
  readonly #offers = new Set<Offer>();
  readonly #faults = new Faults();
  #patience: Conditions['patience'] | 'last';
  #firedDriverTimers = 0;
  tracer: SourceTracer | null = null;
  #failure: { readonly error: unknown } | null = null;
  #hasHungCalls = false;
  #wakeCount = 0;
  /** The real and the virtual time at which no real work was last in progress. */
  #quiet = { realMs: 0, virtualMs: 0 };

  /** `allowsHangs` tells whether the test has a specification that lets a call wait forever. */
  constructor(
    settings: readonly ServiceSettings[],
    allowsHangs: boolean,
    lateMs: number,
    options: DeploymentOptions & { readonly compareData?: boolean },
  ) {
    this.deployment = isDeployed(options) ? new Deployment(options) : null;
    this.#lateMs = lateMs;
    this.#allowsHangs = allowsHangs;
    this.settings = settings;
    for (const each of settings) if (each.kind === 'server') rememberSecrets(each.url.href);
    this.unused = new Set(
      settings.filter(({ kind }) => kind !== 'embedded').map(({ name }) => name),
    );
    this.#servers = settings
      .filter((each) => each.kind === 'server')
      .map((each) => new Server(this, each));
    this.#embedded = settings
      .filter((each) => each.kind === 'embedded')
      .map((each) => new Embedded(each));
    this.#resetter = new Resetter(this.#servers);
    this.#sockets = new Sockets(this, this.#servers);
    this.#files = new Files(
      this,
      settings.filter((each) => each.kind === 'directory'),
    );
    this.#timeoutMs =
      Math.max(0, ...settings.map(({ timeoutMs }) => timeoutMs)) || DEFAULT_TIMEOUT_MS;
    this.clock = new SharedClock(this.#servers, this.#timeoutMs);
    this.gate = new Gate(
      settings,
      this.#servers,
      this.#embedded,
      this.clock,
      options.compareData !== false,
    );
  }

  get unchecked(): ServiceLimit[] {
    return [this.gate.data, this.#faults, ...this.#servers].flatMap(({ unchecked }) => unchecked);
  }

  get names(): string[] {
    return this.settings.map(({ name }) => name);
  }

  get hasEmbedded(): boolean {
    return this.#embedded.length > 0;
  }

  get hasOnlyFiles(): boolean {
    return this.settings.every(({ kind }) => kind === 'directory');
  }

  /** Whether code that is not part of the test, such as a worker, has used a service. */
  get hasOtherUsers(): boolean {
    return this.#servers.some(({ otherRequests }) => otherRequests > 0);
  }

  async open(): Promise<void> {
    for (const server of this.#servers) await server.open();
    for (const part of [
      this.#parties,
      this.#sockets,
      this.#files,
      this.#background,
      ...this.#embedded,
    ])
      part.install(this.#replacements);
    await this.#sockets.adoptSubscribers();
  }

  /** Ends the last run and removes every interception. */
  async close(): Promise<void> {
    this.#failure = null;
    this.#timeoutMs = CLOSE_TIMEOUT_MS;
    await this.finishRun().catch(() => undefined);
    this.world = null;
    this.#flush();
    await this.#waitUntilQuiet().catch(() => undefined);
    const closed = Promise.all(this.#servers.map((server) => server.close()));
    await withinTime(closed, this.#timeoutMs, () => new Error()).catch(() => undefined);
    this.#replacements.undo();
    // An enabled storage slows down every promise.
    instanceStorage.disable();
  }

  /** Ends the previous run, calls `reset` in real time, and gives the services to `world`. */
  async beginRun(
    world: World,
    slow: Slow,
    reset: () => unknown,
    conditions: Conditions,
  ): Promise<void> {
    await this.finishRun();
    const runReset = (): Promise<void> => this.#parties.runReset(reset);
    if (this.#hasHungCalls)
      await withinTime(runReset(), RESET_AFTER_HANG_MS, () => new UnrecoverableError());
    else await this.#resetter.run(runReset, this.#timeoutMs, this.#faults.hasOccurred);
    await this.#waitUntilQuiet();
    await this.gate.beginRun(world, conditions);
    this.#patience = conditions.patience;
    if (conditions.tracesSources) this.tracer = new SourceTracer();
    this.world = world;
    world.isRealTime = conditions.isRealTime === true;
    world.overlapsStartup = conditions.overlapsStartup === true && this.deployment !== null;
    world.services = this;
    world.isReal = true;
    this.#firedDriverTimers = 0;
    world.hasWritten = world.ids.isOpaque = this.hasEmbedded;
    this.#faults.beginRun(world, this.settings, this.deployment?.options.crashes === true);
    // The time to recover from a fault depends on timers that the workers have yet to set.
    if (world.overlapsStartup) this.#faults.end('crash');
    if (world.overlapsStartup) this.#faults.end('network');
    for (const embedded of this.#embedded) embedded.beginRun(slow);
  }

  async beginCalls(knownFacts: Set<string>): Promise<void> {
    await this.gate.beginCalls(this.world, knownFacts);
    if (this.world !== null) this.deployment?.beginCalls(this.world);
    this.#quiet = { realMs: realNow(), virtualMs: this.world?.nowMs ?? 0 };
  }

  readClock(epochMs: number): number {
    return this.clock.read() - epochMs;
  }

  beginBackground(): () => void {
    return this.clock.beginBackground();
  }

  readChanges(): Promise<readonly Change[] | null> {
    return this.gate.readChanges();
  }

  /** Lets the remaining work of the current run finish, and releases its locks. */
  async finishRun(): Promise<void> {
    const { world } = this;
    if (world === null) return;
    this.tracer?.stop();
    this.tracer = null;
    this.heal();
    this.#faults.end('crash');
    this.gate.finishRun();
    world.isConcurrent = false;
    await this.deployment?.finishRun(world);
    // The object is about to be discarded, so its intervals need not run.
    const isIdle = (): boolean =>
      world.activeCalls === 0 &&
      world.pending.every(({ owner, label }) => owner === SETUP_OWNER && label === 'interval');
    let isDrained = false;
    for (let round = 0; round < CANCEL_ROUNDS; round++) {
      if (!isIdle()) await settle(world);
      isDrained = await drain(world, DRAIN_STEPS_MAX);
      const servers = this.#servers.filter(({ blocked }) => blocked.length > 0);
      // Without an unfinished call, a blocked request belongs to a background worker.
      if (world.activeCalls === 0 || servers.length === 0) break;
      for (const server of servers) await server.cancelBlockedCalls();
    }
    const isStuck = (): boolean =>
      world.activeCalls > 0 && world.pending.length === 0 && !this.#allowsHangs;
    if (isStuck()) {
      this.#patience = 'last';
      await world.run(
        defaultSchedule,
        () => world.activeCalls === 0,
        world.trace.length + STEPS_MAX,
      );
      this.hasLateWork ||= world.activeCalls === 0;
    }
    const isRecovered = isDrained && !isStuck();
    this.#hasHungCalls = world.activeCalls > 0;
    const finished = Promise.all(this.#servers.map((server) => server.finishRun()));
    await withinTime(
      finished,
      this.#timeoutMs,
      () => new StalledError('a rollback', this.#timeoutMs),
    );
    this.#background.finishRun();
    this.world = null;
    this.#flush();
    // The call would disturb every later run, or make the object's own model block as well.
    if (isRecovered) return;
    const hasRequest = world.trace.some(
      ({ turn }) => turn.owner !== SETUP_OWNER && this.names.includes(turn.of),
    );
    const methods = [...world.requests.values()].map(({ method }) => method);
    throw new UnrecoverableError(hasRequest ? [] : methods);
  }

  /** Ends the network faults of this run. Background work may still crash. */
  heal(): void {
    this.#faults.end('network');
    for (const { connections } of this.#servers)
      for (const { outbox } of connections) outbox.release?.();
  }

  async settle(world: World, isWaiting: () => boolean): Promise<void> {
    this.#background.beginStep();
    this.clock.advance();
    world.hasLedServer ||= this.hasEmbedded && world.skippedMs > 0;
    for (const delivery of this.gate.takeDelayed()) await delivery;
    const hasMessage = (): boolean => world.pending.some(({ dueMs }) => dueMs === null);
    const isReady = (): boolean => {
      if (!world.isConcurrent) return false;
      const busyMs = Math.min(this.#lateMs, realNow() - this.#quiet.realMs);
      const isTimerDue =
        world.firstTimerMs <= Math.max(world.nowMs, this.#quiet.virtualMs + busyMs);
      return this.#offers.size > 0 || hasMessage() || isTimerDue;
    };
    const sleep = (ms: number): Promise<void> => this.#alarm.sleep(Math.min(ms, SLEEP_MS_MAX));
    for (let idleSinceMs = Infinity; ;) {
      await this.#waitUntilQuiet(isReady);
      this.#flush();
      if (hasMessage() || isReady()) return;
      this.#quiet = { realMs: realNow(), virtualMs: world.nowMs };
      // A driver's timeouts matter only after a fault. Otherwise they could only cause false alarms.
      const mayFire =
        isWaiting() && this.#faults.hasOccurred && this.#firedDriverTimers < DRIVER_TIMERS_MAX;
      if (mayFire && this.#background.fireDriverTimer(world.firstTimerMs)) {
        this.clock.advance(true);
        if (++this.#firedDriverTimers === DRIVER_TIMERS_MAX) world.limitsReached.add('real-work');
        continue;
      }
      if (await this.clock.awaitTimer(isWaiting(), sleep)) continue;
      if (!isWaiting()) return;
      idleSinceMs = Math.min(idleSinceMs, realNow());
      const waitMs = patienceMs(this.#patience, this.#servers, this.hasLateWork);
      if (world.pending.length > 0 || realNow() - idleSinceMs >= waitMs) return;
      await this.#alarm.sleep(2);
    }
  }

  async #waitUntilQuiet(canStop = (): boolean => false): Promise<void> {
    const startMs = realNow();
    const isLocal = (socket: Socket): boolean => this.#sockets.local.isLocal(socket);
    for (let round = 0; ; round++) {
      await drainMicrotasks(SERVICE_BATCH_SIZE);
      if (this.#failure === null && canStop()) return;
      const wakes = this.#wakeCount;
      let [cause, needsPolling] = this.#findLocalWork();
      for (const server of this.#servers)
        if (cause === null && !(await server.isQuiet(isLocal)))
          cause = `the service ${server.settings.name}`;
      if (this.#failure !== null) throw this.#failure.error;
      if (wakes !== this.#wakeCount) continue;
      if (cause === null) return;
      const waitedMs = realNow() - startMs;
      if (waitedMs > this.#timeoutMs) throw new StalledError(cause, this.#timeoutMs);
      if (needsPolling && round < SPINS_MAX) await nextLoopIteration();
      else await this.#alarm.sleep(Math.min(SLEEP_MS_MAX, 1 + waitedMs / 8));
    }
  }

  /** Returns the name of unfinished work in this process, and whether it finishes without a call to `wake`. */
  #findLocalWork(): readonly [name: string | null, needsPolling: boolean] {
    if (this.#sockets.isBusy()) return ['a connection', true];
    const type = this.#background.runningType();
    if (type !== null) return [`a background operation (${type})`, type === 'ZLIB'];
    return [this.#files.runningCount > 0 ? 'the file system' : null, false];
  }

  get hasPendingReaction(): boolean {
    return this.#parties.hasPendingReaction;
  }

  captureOrigin(): Origin {
    return this.#parties.captureOrigin(
      this.tracer?.currentPlaces() ?? null,
      this.gate.hasBegunCalls,
    );
  }

  offer(message: Message): () => void {
    const { world } = this;
    const offer: Offer = { message };
    if (world === null) message.fire(null);
    else this.#offers.add(offer);
    this.wake();
    return () => {
      this.#offers.delete(offer);
      offer.isWithdrawn = true;
      if (offer.event !== undefined) world?.remove(offer.event);
    };
  }

  /** Turns new messages into events, in an order that does not depend on their arrival times. */
  #flush(): void {
    const { world } = this;
    const keyOf = ({ message: { origin, service, label } }: Offer): string =>
      `${origin.owner} ${service.name} ${label} ${origin.instance?.index}`;
    const offers = [...this.#offers].filter(({ event }) => event === undefined || world === null);
    for (const offer of offers.sort((a, b) => keyOf(a).localeCompare(keyOf(b), 'en'))) {
      const { kind, label, origin, service } = offer.message;
      const fire = (chosen: RequestFault | null): void => {
        if (!this.#offers.delete(offer)) return;
        const fault = world && chosen && this.#inject(world, chosen, offer.message);
        if (this.deployment?.workers) this.#faults.noteDelivery(origin, this.deployment.workers);
        this.gate.pass(world, offer.message, () => offer.isWithdrawn || offer.message.fire(fault));
      };
      if (world === null) {
        fire(null);
        continue;
      }
      const isFromCall = origin.owner !== SETUP_OWNER || origin.party === 'call';
      // An application may leave all its requests to an HTTP service to workers.
      if (isFromCall || offer.message.http !== undefined) this.unused.delete(service.name);
      offer.event = origin.run(() =>
        world.add({
          kind,
          label: `${service.name}.${label}`,
          of: service.name,
          mishaps: this.#faults.of(offer.message),
          access: kind === 'question' ? () => this.gate.accessOf(offer.message) : undefined,
          tell: () => describeMessage(offer.message),
          fire,
        }),
      );
      eventMessages.set(offer.event, offer.message);
    }
  }

  /** Records a fault, and returns the one that the message itself must suffer. */
  #inject(world: World, fault: RequestFault, message: Message): RequestFault | null {
    if (!this.#faults.take(world, fault, message)) return null;
    this.heal();
    if (fault !== 'crash' || message.origin.instance === undefined) return fault;
    this.deployment?.crash(world, message.origin.instance);
    for (const server of this.#servers)
      this.gate.delay(outsideSimulation(() => server.dropFenced()));
    return null;
  }

  wake(): void {
    this.#wakeCount++;
    this.#alarm.wake();
  }

  readonly fail = (error: unknown): void => {
    this.#failure ??= { error };
    this.wake();
  };
}
