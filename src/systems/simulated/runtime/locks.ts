// Simulates the Web Locks of `navigator.locks`. The threads of a process share them, and they end with it.

import { AsyncResource } from 'node:async_hooks';
import type { SimulatedProcess } from '../process.ts';
import { currentProcess } from '../process.ts';
import { ORIGINAL, patch } from './patch.ts';

interface LockOptions {
  readonly mode?: 'exclusive' | 'shared';
  readonly ifAvailable?: boolean;
  readonly steal?: boolean;
  readonly signal?: AbortSignal;
}

type Callback = (lock: object | null) => unknown;

interface LockManager {
  request(name: unknown, options: unknown, callback: unknown): Promise<unknown>;
}

interface LockRequest {
  readonly name: string;
  readonly mode: string;
  readonly clientId: string;
  readonly grant: () => void;
  readonly onStolen: () => void;
}

/** The locks of one process. */
class Locks {
  readonly held = new Set<LockRequest>();
  readonly pending = new Set<LockRequest>();

  /** A request may not overtake an earlier one for the same name. */
  isAvailable(request: LockRequest): boolean {
    for (const other of this.held)
      if (other.name === request.name && [other.mode, request.mode].includes('exclusive'))
        return false;
    return ([...this.pending].find(({ name }) => name === request.name) ?? request) === request;
  }

  grant(request: LockRequest): void {
    this.pending.delete(request);
    this.held.add(request);
    request.grant();
  }

  steal(name: string): void {
    for (const other of this.held)
      if (other.name === name && this.held.delete(other)) other.onStolen();
  }

  remove(request: LockRequest): void {
    this.held.delete(request);
    this.pending.delete(request);
    for (const next of this.pending)
      if (next.name === request.name && this.isAvailable(next)) this.grant(next);
  }
}

const locksByProcess = new WeakMap<SimulatedProcess, Locks>();

function locksOf({ main }: SimulatedProcess): Locks {
  const locks = locksByProcess.get(main) ?? new Locks();
  locksByProcess.set(main, locks);
  return locks;
}

/** Returns a function that calls `action` in the thread and the context of the current code. */
function boundTo(owner: SimulatedProcess, action: () => void): () => void {
  const run = AsyncResource.bind(action);
  return () =>
    currentProcess() === owner ? run() : void owner.world.schedule(owner.world.nowMs, owner, run);
}

function request(
  owner: SimulatedProcess,
  name: string,
  { mode = 'exclusive', ifAvailable, steal, signal }: LockOptions,
  callback: Callback,
): Promise<unknown> {
  const locks = locksOf(owner);
  return new Promise((resolve, reject) => {
    const resource = { hasRef: false, abandon: (): void => locks.remove(own) };
    const release = (): void => {
      owner.resources.delete(resource);
      locks.remove(own);
    };
    const onAbort = (): void => {
      reject(signal?.reason as Error);
      release();
    };
    const use = async (): Promise<unknown> => {
      // With a signal, Node.js calls back in a microtask, and an abort can still come first.
      if (signal) await Promise.resolve();
      signal?.removeEventListener('abort', onAbort);
      return signal?.aborted === true ? undefined : callback({ name, mode });
    };
    const own: LockRequest = {
      name,
      mode,
      clientId: `node-${String(owner.main.pid)}-${String(owner.pid - owner.main.pid)}`,
      grant: boundTo(owner, () => void use().finally(release).then(resolve, reject)),
      onStolen: boundTo(owner, () =>
        reject(new DOMException('The operation was aborted', 'AbortError')),
      ),
    };
    if (ifAvailable && !locks.isAvailable(own)) return resolve(callback(null));
    // The end of a worker thread frees its locks for the other threads.
    if (owner !== owner.main) owner.resources.add(resource);
    signal?.addEventListener('abort', onAbort);
    if (steal) locks.steal(name);
    if (steal || locks.isAvailable(own)) locks.grant(own);
    else locks.pending.add(own);
  });
}

function isValid(
  name: string,
  { mode = 'exclusive', ifAvailable, steal, signal }: LockOptions,
): boolean {
  if (name.startsWith('-') || (mode !== 'exclusive' && (mode !== 'shared' || steal))) return false;
  if (signal === undefined) return !(steal && ifAvailable);
  return signal instanceof AbortSignal && !(signal.aborted || steal || ifAvailable);
}

const describeAll = (requests: ReadonlySet<LockRequest>): object[] =>
  [...requests].map(({ name, mode, clientId }) => ({ name, mode, clientId }));

export function replaceLocks(): void {
  const manager = Reflect.get(Object(Reflect.get(globalThis, 'navigator')), 'locks') as
    | LockManager
    | undefined;
  if (manager === undefined) return;
  patch(Object.getPrototypeOf(manager) as object, {
    request(owner, name: unknown, ...rest: unknown[]) {
      const [given, callback] = rest[1] === undefined ? [{}, rest[0]] : rest;
      const options = Object(given) as LockOptions;
      // Node.js rejects invalid arguments before it looks at any lock.
      return typeof callback === 'function' && isValid(String(name), options)
        ? request(owner, String(name), options, callback as Callback)
        : ORIGINAL;
    },
    query(owner) {
      const { held, pending } = locksOf(owner);
      return Promise.resolve({ held: describeAll(held), pending: describeAll(pending) });
    },
  });
}
