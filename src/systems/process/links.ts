// The connections between nodes, all of which pass through here: a proxy stands before every port. They
// are streams, so nothing is lost, doubled or overtaken in them; what a network loses, TCP sends again.

import { once } from 'node:events';
import type { Server, Socket } from 'node:net';
import { connect, createServer } from 'node:net';
import { setTimeout as wait } from 'node:timers/promises';
import { mixInt, saltedUnit } from '../../base/hash.ts';
import type { Caller } from './callers.ts';
import { callOf, callsOf } from './callers.ts';
import type { NodeAddress } from './definition.ts';
import type { Cut, Hurting, Layout, Network } from './network.ts';
import { addressesOf, isOn } from './network.ts';
import { accepts, HOST } from './ports.ts';

/** Where nodes reach a node, and where it listens. */
interface Door {
  readonly node: number;
  readonly port: number;
  readonly leadsTo: number;
}

/** From whom to whom; null for somebody who is no node. */
type Ends = readonly [number | null, number | null];

/** A fault on links, the node that it aims at, and how many pieces it may still hit. */
interface Hurt {
  readonly fault: Hurting;
  readonly hit: number;
  /** A number below 1 for the next piece from one node to another. */
  readonly draw: (from: number, to: number) => number;
  left: number;
}

/** Linux sends again what is not confirmed after this, then after twice as long, and so on. */
const AGAIN_MS = 200;
const AGAIN_MAX = 3;

/** Who is cut off connects again and again, and to look who calls takes milliseconds: so long nobody is looked up. */
const REST_MS = 50;

/** Bytes of one direction that may wait; then its sender is not read any more. */
const WAITING_BYTES_MAX = 8 << 20;

/** The same numbers for each link in every run, whatever happens on the others. */
function drawsFor(seed: number): Hurt['draw'] {
  const drawn = new Map<number, number>();
  return (from, to) => {
    const link = mixInt(mixInt(seed, from), to);
    const nth = drawn.get(link) ?? 0;
    drawn.set(link, nth + 1);
    return saltedUnit(link, nth);
  };
}

/** One direction of one connection. */
class Stream {
  readonly #source: Socket;
  readonly #sink: Socket;
  readonly #isCut: () => boolean;
  readonly #waiting: { readonly bytes: Buffer; readonly dueMs: number }[] = [];
  #waitingBytes = 0;
  #timer: NodeJS.Timeout | undefined;

  constructor(source: Socket, sink: Socket, isCut: () => boolean, delayMs: () => number) {
    this.#source = source;
    this.#sink = sink;
    this.#isCut = isCut;
    source.on('data', (bytes: Buffer) => {
      this.#waiting.push({ bytes, dueMs: performance.now() + delayMs() });
      this.#waitingBytes += bytes.length;
      this.flow();
    });
    sink.on('drain', () => this.flow());
    source.once('end', () => this.flow());
  }

  /** Passes on what is due, in its order. */
  flow(): void {
    clearTimeout(this.#timer);
    const isCut = this.#isCut();
    while (!isCut && !this.#sink.writableNeedDrain) {
      const [next] = this.#waiting;
      if (next === undefined) break;
      const earlyMs = next.dueMs - performance.now();
      if (earlyMs > 0) {
        this.#timer = setTimeout(() => this.flow(), earlyMs);
        break;
      }
      this.#waiting.shift();
      this.#waitingBytes -= next.bytes.length;
      if (this.#sink.writable) this.#sink.write(next.bytes);
    }
    // The end of a stream follows its data, and does not cross a partition either.
    if (this.#waiting.length === 0 && !isCut) {
      if (this.#source.destroyed) this.#sink.destroySoon();
      else if (this.#source.readableEnded) this.#sink.end();
    }
    if (this.#waitingBytes > WAITING_BYTES_MAX) this.#source.pause();
    else this.#source.resume();
  }

  end(): void {
    clearTimeout(this.#timer);
    this.#waiting.length = 0;
  }
}

/** A connection to a node, in two halves. */
interface Passage {
  readonly door: Door;
  readonly near: Socket;
  readonly far: Socket;
  /** The node that opened it; null while nobody has asked, and for who is none. */
  caller: number | null;
  isLookedUp: boolean;
  streams: readonly Stream[];
}

export class Links implements Network {
  readonly addresses: readonly NodeAddress[];
  readonly doors: readonly NodeAddress[];
  readonly #layout: Layout;
  readonly #callers: () => readonly Caller[];
  readonly #servers = new Map<Door, Server>();
  readonly #passages = new Set<Passage>();
  readonly #cuts = new Map<number, Cut>();
  readonly #hurts = new Map<number, Hurt>();
  /** The active faults that have applied to a connection between two nodes. */
  readonly #effective = new Set<number>();
  #looked: Promise<void> = Promise.resolve();
  /** After a new connection was broken off. */
  #rest: Promise<void> | null = null;

  constructor(layout: Layout, callers: () => readonly Caller[]) {
    const { size, names } = layout;
    this.#layout = layout;
    this.#callers = callers;
    this.addresses = addressesOf(layout, () => HOST);
    this.doors = size === 1 ? this.addresses : addressesOf(layout, () => HOST, size * names.length);
  }

  async open(): Promise<void> {
    const { size, names, ports } = this.#layout;
    for (const [at, port] of ports.slice(size * names.length).entries()) {
      await this.#openDoor({ node: Math.floor(at / names.length), port, leadsTo: ports[at] ?? 0 });
    }
  }

  entrance(): readonly string[] {
    return [];
  }

  accepts(node: number): Promise<boolean> {
    return accepts(this.addresses[node]?.port ?? 0);
  }

  async #openDoor(door: Door): Promise<void> {
    // What one end has finished sending says nothing of the other.
    const server = createServer({ noDelay: true, allowHalfOpen: true, pauseOnConnect: true });
    server.on('connection', (near) => this.#onConnection(door, near));
    this.#servers.set(door, server);
    await once(server.listen(door.port, HOST), 'listening');
    // If reopening fails, the node stays unreachable for its peers until its next restart.
    server.on('error', ({ message }) =>
      process.emitWarning(`proxy of node ${String(door.node)}: ${message}`),
    );
  }

  started(node: number): void {
    for (const [door, server] of this.#servers) {
      if (door.node === node && !server.listening) server.listen(door.port, HOST);
    }
  }

  /** Peers of a node that is down get ECONNREFUSED, as they would without a proxy. */
  ended(node: number): void {
    for (const [door, server] of this.#servers) if (door.node === node) server.close();
  }

  #onConnection(door: Door, near: Socket): void {
    const far = connect({ port: door.leadsTo, host: HOST, noDelay: true, allowHalfOpen: true });
    const passage: Passage = { door, near, far, caller: null, isLookedUp: false, streams: [] };
    this.#passages.add(passage);
    for (const socket of [near, far]) {
      socket.on('error', () => undefined).on('close', () => this.#onSocketClose(passage));
    }
    far.once('connect', () => void this.#join(passage));
  }

  /** Data that a closed socket has already sent is still delivered. */
  #onSocketClose(passage: Passage): void {
    const { near, far, streams } = passage;
    if (near.destroyed && far.destroyed) this.#close(passage);
    else if (streams.length === 0) this.#reset(passage);
    else for (const stream of streams) stream.flow();
  }

  /** A reset leaves no entry in the kernel's connection table, which would take ever longer to read. */
  #reset(passage: Passage): void {
    for (const socket of [passage.near, passage.far]) {
      if (socket.readyState === 'open') socket.resetAndDestroy();
    }
    this.#close(passage);
  }

  async #join(passage: Passage): Promise<void> {
    if (this.#rest !== null) await this.#rest;
    if (this.#cuts.size + this.#hurts.size > 0) await this.#identify();
    if (!this.#passages.has(passage)) return;
    const { near, far, door } = passage;
    const streamOf = (source: Socket, sink: Socket, ends: () => Ends): Stream =>
      new Stream(
        source,
        sink,
        () => this.#cutsOn(ends()).length > 0,
        () => this.#delayOn(ends()),
      );
    passage.streams = [
      streamOf(near, far, () => [passage.caller, door.node]),
      streamOf(far, near, () => [door.node, passage.caller]),
    ];
    this.#refresh();
    if (this.#passages.has(passage)) return;
    this.#rest ??= wait(REST_MS).then(() => void (this.#rest = null));
  }

  expectFaults(): Promise<void> {
    // Linux may leave a connection out of its table while others come and go.
    for (const passage of this.#passages) passage.isLookedUp = passage.caller !== null;
    return this.#identify();
  }

  /** Finds out who opened the connections that are new. It takes a while, so only runs with faults ask for it. */
  #identify(): Promise<void> {
    // One look serves all who came during the last one: nodes that are cut off connect again and again.
    this.#looked = this.#looked.then(() => this.#lookUpCallers());
    return this.#looked;
  }

  async #lookUpCallers(): Promise<void> {
    const unknown = [...this.#passages].filter(({ isLookedUp }) => !isLookedUp);
    if (unknown.length === 0) return;
    const callIn = ({ near, door }: Passage): string => callOf(near.remotePort ?? 0, door.port);
    const calls = await callsOf(this.#callers(), unknown.map(callIn));
    for (const passage of unknown) {
      passage.caller = calls.get(callIn(passage)) ?? null;
      passage.isLookedUp = true;
    }
  }

  #close(passage: Passage): void {
    this.#passages.delete(passage);
    for (const stream of passage.streams) stream.end();
    passage.near.destroy();
    passage.far.destroy();
  }

  /** Nobody is cut off who is no node. */
  #cutsOn([from, to]: Ends): Cut[] {
    if (from === null || to === null) return [];
    const [near, far] = [this.#layout.placeOf(from), this.#layout.placeOf(to)];
    return [...this.#cuts.values()].filter(({ isCut }) => isCut(near, far));
  }

  /** How much longer a piece of a stream takes than it would. */
  #delayOn([caller, called]: Ends): number {
    if (caller === null || called === null) return 0;
    const [from, to] = [this.#layout.placeOf(caller), this.#layout.placeOf(called)];
    let delayMs = 0;
    for (const hurt of this.#hurts.values()) {
      const { fault } = hurt;
      const draw = (): number => hurt.draw(from, to);
      const isHit = (): boolean => draw() * 1000 < fault.perMille;
      if (hurt.left === 0 || !isOn(fault, hurt.hit, from, to) || !isHit()) continue;
      hurt.left--;
      if (fault.kind === 'delay') delayMs += fault.maxMs * (fault.steady === true ? 1 : draw());
      else {
        delayMs += AGAIN_MS;
        for (let nth = 1; nth < AGAIN_MAX && isHit(); nth++) delayMs += AGAIN_MS * 2 ** nth;
      }
    }
    return delayMs;
  }

  async cut(fault: number, cut: Cut): Promise<void> {
    this.#cuts.set(fault, cut);
    await this.#identify();
    this.#refresh();
  }

  async hurt(index: number, fault: Hurting, hit: number, seed: number): Promise<void> {
    const draw = drawsFor(mixInt(seed, index));
    this.#hurts.set(index, { fault, hit, draw, left: fault.most ?? Infinity });
    await this.#identify();
    this.#refresh();
  }

  sawTraffic(fault: number): boolean {
    return this.#effective.has(fault);
  }

  #recordEffects({ caller, door }: Passage): void {
    if (caller === null || caller === door.node) return;
    const [from, to] = [this.#layout.placeOf(caller), this.#layout.placeOf(door.node)];
    for (const [index, { isCut }] of this.#cuts) {
      if (isCut(from, to) || isCut(to, from)) this.#effective.add(index);
    }
    for (const [index, { fault, hit }] of this.#hurts) {
      if (isOn(fault, hit, from, to) || isOn(fault, hit, to, from)) this.#effective.add(index);
    }
  }

  /** A fault is over. */
  heal(fault: number): void {
    this.#effective.delete(fault);
    this.#hurts.delete(fault);
    if (this.#cuts.delete(fault)) this.#refresh();
  }

  #refresh(): void {
    for (const passage of this.#passages) {
      const { caller, door } = passage;
      const cuts = [...this.#cutsOn([caller, door.node]), ...this.#cutsOn([door.node, caller])];
      this.#recordEffects(passage);
      if (cuts.some(({ breaksOff }) => breaksOff)) this.#reset(passage);
      else for (const stream of passage.streams) stream.flow();
    }
  }

  async close(): Promise<void> {
    for (const passage of this.#passages) this.#close(passage);
    await Promise.all(
      [...this.#servers.values()].map((server) => new Promise((closed) => server.close(closed))),
    );
  }
}
