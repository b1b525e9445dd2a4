// Node's file streams call the functions of `node:fs`, and therefore the wrappers that a program has put
// there. Each simulated process has a copy of that module, which its streams must use.

import fs from 'node:fs';
import type { SimulatedProcess } from '../process.ts';
import { currentProcess } from '../process.ts';
import { symbolOf } from '../runtime/bindings.ts';

const copies = new WeakMap<SimulatedProcess, object>();

export function useForStreams(owner: SimulatedProcess, copy: object): void {
  copies.set(owner, copy);
}

/** A stream stores the module in a private property. */
export function redirectStreams(): void {
  const key = symbolOf(
    new (fs.ReadStream as new (...args: unknown[]) => object)(null, { fd: 0, autoClose: false }),
    'kFs',
  );
  for (const { prototype } of [fs.ReadStream, fs.WriteStream])
    Object.defineProperty(prototype, key, {
      set(this: object, given: object) {
        const owner = currentProcess();
        const value = (given === fs && owner !== null && copies.get(owner)) || given;
        Object.defineProperty(this, key, {
          value,
          writable: true,
          enumerable: true,
          configurable: true,
        });
      },
    });
}
