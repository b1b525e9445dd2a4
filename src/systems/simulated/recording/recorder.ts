// Records the steps of a simulated run. It schedules no event, so the run is the same without it.

import type { CallSite } from '../../../lab/run/activity.ts';
import { resultSiteOf } from '../../../lab/run/activity.ts';
import type { RecordedStep, Recording, Transfer } from '../../../lab/run/recording.ts';
import { CLIENTS } from '../../../lab/run/recording.ts';
import { framesOf, originOfStack } from '../../shared/crash-origin.ts';
import type { Actor, World } from '../world.ts';
import { CodeTracker } from './code-tracker.ts';

/** A longer run gets no recording, because a partial one would differ from every other run. */
const STEPS_MAX = 100_000;
const TEXT_MAX = 8192;
/** A fault with an `atMs` of 0 waits for a timer, which takes this long. */
const FIRST_FAULT_MS = 1;

/** An `unsent` message never left the sender's process. */
export type OnArrival = (lost?: 'partition' | 'crash' | 'unsent') => void;

interface Message extends Channel {
  readonly sender: Actor;
  /** The ID of the receiving machine. */
  readonly to: number;
  readonly description: readonly [label: string, text: string];
}

export interface Channel {
  /** The client's end of the connection. */
  readonly link: object;
  readonly isFromServer?: boolean;
  /** The site of a database's statement or result. Null for a login or a notification. */
  readonly site?: string | null | undefined;
}

interface LinkState {
  /** The requests without a reply, each with the site of its result. */
  readonly pending: Map<RecordedStep, string | null>;
  /** The HTTP message that further data in each direction belongs to. */
  readonly open: (Transfer | undefined)[];
}

export class Recorder {
  readonly code: CodeTracker;
  readonly #world: World;
  readonly #machines: readonly Actor['machine'][];
  readonly #steps = new Set<RecordedStep>();
  readonly #links = new WeakMap<object, LinkState>();
  readonly #counts = new Map<string, number>();
  readonly #throws = new Map<string, string>();
  /** The transfer that the next system call completes. */
  #latest: Transfer | null = null;
  #order = 0;
  #startedMs = Infinity;

  constructor(world: World, cwd: string, machines: readonly Actor['machine'][]) {
    this.#world = world;
    this.#machines = machines;
    this.code = new CodeTracker(world, cwd);
  }

  /** Marks the moment at which the clients start. */
  start(): void {
    this.#startedMs = this.#world.nowMs;
  }

  #transfer({ machine }: Actor, label: string, text: string): Transfer {
    const atMs = this.#world.nowMs;
    const places = this.code.origin();
    return {
      atMs,
      order: this.#order++,
      node: machine.name,
      label,
      text: text.slice(0, TEXT_MAX),
      places,
    };
  }

  #add(kind: RecordedStep['kind'], transfer: Transfer, to?: number): RecordedStep {
    const step = {
      ...transfer,
      kind,
      ...(to !== undefined && { peer: this.#machines[to]?.name ?? CLIENTS }),
    };
    if (this.#steps.size <= STEPS_MAX) this.#steps.add(step);
    return step;
  }

  /** Records a change to a file, or a statement of an embedded database. */
  local(actor: Actor, kind: 'file' | 'local', label: string, text: string): void {
    if (actor.isDead) return;
    this.#latest = this.#add(kind, this.#transfer(actor, label, text.trim()));
  }

  /** Records the user's innermost line in the stack of an uncaught exception, outside assertion helpers. */
  crash(stack: string): void {
    const { error, site = '' } = originOfStack(stack);
    const places = framesOf(stack).flatMap(
      ({ file, line }) => this.code.places.known(file, line) ?? [],
    );
    const place = places.find((each) => `/${each}`.endsWith(`/${site}`)) ?? places[0];
    if (place !== undefined && !this.#throws.has(error)) this.#throws.set(error, place);
  }

  /** Records an attempt to connect. The returned function takes its result, and a success removes it. */
  connect(actor: Actor, to: number): (error: string | null) => void {
    const step = this.#add('connect', this.#transfer(actor, 'connect', ''), to);
    if (actor.isDead) this.#steps.delete(step);
    return (error) => {
      step.isRefused = error === 'ECONNREFUSED';
      if (error === null) this.#steps.delete(step);
    };
  }

  /** Records a write to a socket. Returns a function that records its arrival, and then calls `next`. */
  send(message: Message, next: OnArrival | null): OnArrival | null {
    const transfer = (this.#latest = this.#classify(message));
    if (transfer === null) return next;
    return (lost) => {
      transfer.arrivedMs = lost === undefined ? this.#world.nowMs : undefined;
      next?.(lost);
    };
  }

  /** Pairs replies with requests in HTTP and database protocols. Returns null for a handshake. */
  #classify({
    sender,
    to,
    description: [label, text],
    link,
    isFromServer = false,
    site,
  }: Message): Transfer | null {
    const state: LinkState = this.#links.get(link) ?? { pending: new Map(), open: [] };
    this.#links.set(link, state);
    const { pending, open } = state;
    const side = Number(isFromServer);
    const head = open[side];
    if (head !== undefined && !/^(?:[A-Z]+ [/*h]|HTTP \d)/.test(label))
      return Object.assign(head, { text: `${head.text} ${text}`.slice(0, TEXT_MAX) });
    const isHttp = site === undefined && /^(?:[A-Z]+ \/|HTTP \d)/.test(label);
    const transfer = this.#transfer(sender, site ? '' : label, text);
    if (!isHttp && !site) {
      const isHandshake = site === null ? label !== 'notification' : text === '';
      return isHandshake ? null : this.#add('message', transfer, to);
    }
    if (!isFromServer) {
      const step = this.#add('request', transfer, to);
      pending.set(step, resultSiteOf(site ?? null));
      if (isHttp) open[side] = step;
      return step;
    }
    const [request] = [...pending].find(([, result]) => result === (site ?? null)) ?? [];
    if (request === undefined || label === 'HTTP 100') return null;
    pending.delete(request);
    if (isHttp) open[side] = transfer;
    if (label !== 'HTTP 101') return (request.reply = transfer);
    open.length = 0;
    this.#steps.delete(request);
    return null;
  }

  /** Counts a system call in the same way as a fault that waits for it. */
  afterCall({ machine }: Actor, site: CallSite): void {
    if (this.#world.nowMs < this.#startedMs + FIRST_FAULT_MS) return void (this.#latest = null);
    const key = [machine.name, site.call, ...site.stack].join();
    const nth = (this.#counts.get(key) ?? 0) + 1;
    this.#counts.set(key, nth);
    if (this.#latest?.node === machine.name) this.#latest.point = { ...site, nth };
    this.#latest = null;
  }

  finish(): Recording | undefined {
    if (this.#steps.size > STEPS_MAX || this.#startedMs === Infinity) return undefined;
    const since = (ms: number): number => Math.round((ms - this.#startedMs) * 1000) / 1000;
    const shift = <T extends Pick<Transfer, 'atMs' | 'arrivedMs'>>(item: T): T => ({
      ...item,
      atMs: since(item.atMs),
      ...(item.arrivedMs !== undefined && { arrivedMs: since(item.arrivedMs) }),
    });
    return {
      steps: [...this.#steps].map((step) => ({
        ...shift(step),
        ...(step.reply && { reply: shift(step.reply) }),
      })),
      statements: new Map([...this.code.statements].map(([key, first]) => [key, shift(first)])),
      throws: this.#throws,
      sources: this.code.places.sources,
      digests: this.code.places.digests,
    };
  }
}
