// Simulates the communication between threads: message ports, and waiting for shared memory.

import { EventEmitter } from 'node:events';
import workerThreads from 'node:worker_threads';
import { EXIT } from './endings.ts';
import { ORIGINAL, patch } from './patch.ts';
import type { SimulatedProcess } from '../process.ts';
import { refuse } from '../process.ts';
import { outside } from '../world.ts';

const DELIVERY_MS = 0.05;

export type Transfer = readonly unknown[] | { readonly transfer?: readonly unknown[] };
type WebListener = (event: object) => void;

/** Clones a message. The ports in `transfer` move to `receiver`, and keep their identity. */
export function cloneFor(
  receiver: SimulatedProcess,
  value: unknown,
  transfer: Transfer = [],
): { message: unknown; ports: Port[] } {
  const list = 'length' in transfer ? transfer : (transfer.transfer ?? []);
  const ports = list.filter((item) => item instanceof Port);
  const buffers = list.filter((item) => !(item instanceof Port)) as ArrayBuffer[];
  const [clone, ...markers] = outside(() =>
    structuredClone<unknown[]>([value, ...ports], { transfer: buffers }),
  );
  const seen = new Set<unknown>();
  const restore = (item: unknown): unknown => {
    if (markers.includes(item)) return ports[markers.indexOf(item)];
    if (typeof item !== 'object' || item === null || ArrayBuffer.isView(item) || seen.has(item))
      return item;
    seen.add(item);
    if (item instanceof Map) for (const [key, field] of item) item.set(key, restore(field));
    for (const [key, field] of Object.entries(item)) Reflect.set(item, key, restore(field));
    return item;
  };
  for (const port of ports) port.moveTo(receiver);
  return { message: ports.length === 0 ? clone : restore(clone), ports };
}

export class Port extends EventEmitter {
  #owner: SimulatedProcess;
  #peer: Port | null = null;
  #onmessage: WebListener | null = null;
  /** The ports that came with the message that is being delivered. */
  #ports: readonly Port[] = [];
  readonly #queue: ReturnType<typeof cloneFor>[] = [];
  readonly #wrappers = new WeakMap<WebListener, (data: unknown) => void>();
  readonly #resource = { hasRef: false, abandon: (): void => this.close() };

  private constructor(owner: SimulatedProcess) {
    super();
    // A clone of the port must not include its listeners.
    for (const key of Object.keys(this)) Object.defineProperty(this, key, { enumerable: false });
    (this.#owner = owner).resources.add(this.#resource);
    this.on('newListener', (type) => {
      if (type !== 'message' || this.listenerCount(type) > 0) return;
      this.ref();
      this.start();
    });
    this.on('removeListener', () => this.listenerCount('message') === 0 && this.unref());
  }

  static pair(first: SimulatedProcess, second: SimulatedProcess): { port1: Port; port2: Port } {
    const port1 = new Port(first);
    const port2 = new Port(second);
    port1.#peer = port2;
    port2.#peer = port1;
    return { port1, port2 };
  }

  moveTo(owner: SimulatedProcess): void {
    this.removeAllListeners('message').removeAllListeners('close');
    this.#owner.resources.delete(this.#resource);
    (this.#owner = owner).resources.add(this.#resource);
  }

  postMessage(value: unknown, transfer?: Transfer): void {
    const peer = this.#peer;
    if (peer === null || this.#owner.isDead) return;
    peer.#queue.push(cloneFor(peer.#owner, value, transfer));
    peer.#deliverLater();
  }

  #deliverLater(): void {
    const owner = this.#owner;
    owner.after(DELIVERY_MS, () => {
      const next = owner === this.#owner && this.listenerCount('message') > 0 && this.take();
      if (next) this.emit('message', next.message);
    });
  }

  take(): { message: unknown } | undefined {
    const next = this.#queue.shift();
    this.#ports = next?.ports ?? [];
    return next && { message: next.message };
  }

  start(): void {
    this.#queue.forEach(() => this.#deliverLater());
  }

  close(): void {
    for (const port of this.#peer === null ? [] : [this, this.#peer]) {
      port.#peer = null;
      port.unref();
      port.#owner.after(DELIVERY_MS, () => port.emit('close'));
    }
  }

  ref(): void {
    this.#resource.hasRef = this.#peer !== null;
  }

  unref(): void {
    this.#resource.hasRef = false;
  }

  hasRef(): boolean {
    return this.#resource.hasRef;
  }

  addEventListener(type: string, listener: WebListener, options?: { once?: boolean }): void {
    const wrapper = (data: unknown): void =>
      listener.call(this, { type, data, target: this, ports: this.#ports });
    this.#wrappers.set(listener, wrapper);
    this[options?.once === true ? 'once' : 'on'](type, wrapper);
  }

  removeEventListener(type: string, listener: WebListener): void {
    this.off(type, this.#wrappers.get(listener) ?? listener);
  }

  get onmessage(): WebListener | null {
    return this.#onmessage;
  }

  set onmessage(listener: WebListener | null) {
    if (this.#onmessage) this.removeEventListener('message', this.#onmessage);
    this.#onmessage = listener;
    if (listener) this.addEventListener('message', listener);
  }
}

/** The first byte of an element of shared memory. */
const cellOf = ({ buffer, byteOffset, BYTES_PER_ELEMENT }: Int32Array, index: number): Uint8Array =>
  new Uint8Array(buffer, byteOffset + index * BYTES_PER_ELEMENT, 1);

/** Each thread has its own object for shared memory, so only a write shows whether two cells are one. */
function isSameCell(left: Uint8Array, right: Uint8Array): boolean {
  const [before] = right;
  Atomics.xor(left, 0, 1);
  const isSame = right[0] !== before;
  Atomics.xor(left, 0, 1);
  return isSame;
}

function replaceWaits(): void {
  const waiters = new WeakMap<SimulatedProcess, Map<Uint8Array, () => void>>();
  patch(Atomics, {
    wait(owner, array: Int32Array, index: number, value: number, ms: number = Infinity) {
      if (Atomics.load(array, index) !== value) return 'not-equal';
      // A logger waits for its thread when the process exits.
      if (owner.isExiting) throw EXIT;
      if (ms === Infinity || (ms > 0 && owner.main.threads > 0))
        refuse('Atomics.wait to block until another thread acts');
      owner.spend(Math.max(0, ms));
      return 'timed-out';
    },
    waitAsync(owner, array: Int32Array, index: number, value: number, ms: number = Infinity) {
      if (Atomics.load(array, index) !== value || ms <= 0) return ORIGINAL;
      const cell = cellOf(array, index);
      const all = waiters.get(owner.main) ?? new Map();
      waiters.set(owner.main, all);
      const result = new Promise((resolve) => {
        all.set(cell, () => owner.after(DELIVERY_MS, () => resolve('ok')));
        if (ms < Infinity)
          owner.after(ms, () => all.delete(cell) && resolve('timed-out')).hasRef = () => false;
      });
      return { async: true, value: result };
    },
    notify(owner, array: Int32Array, index: number, count: number = Infinity) {
      const all = waiters.get(owner.main);
      const woken = [...(all ?? [])]
        .filter(([cell]) => isSameCell(cell, cellOf(array, index)))
        .slice(0, count);
      for (const [cell, wake] of woken) if (all?.delete(cell)) wake();
      return woken.length;
    },
  });
}

export function replaceMessagePorts(): void {
  for (const owner of [globalThis, workerThreads])
    patch(owner, { MessageChannel: (process) => Port.pair(process, process) });
  patch(workerThreads, { receiveMessageOnPort: (_, port: Port) => port.take() });
  replaceWaits();
}
