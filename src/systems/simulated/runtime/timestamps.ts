// Node.js stamps events, files and UUIDs with its internal clocks, which virtual time does not replace.

import buffer from 'node:buffer';
import crypto from 'node:crypto';
import { currentProcess } from '../process.ts';
import { patch } from './patch.ts';

/** Version 7 has the time in its first 48 bits, and otherwise differs from version 4 in one digit. */
function timeOrderedUuid(options?: crypto.RandomUUIDOptions): string {
  const time = Date.now().toString(16).padStart(12, '0');
  return `${time.slice(0, 8)}-${time.slice(8)}-7${crypto.randomUUID(options).slice(15)}`;
}

/** An event gets the time at which its `timeStamp` is first read. */
export function replaceTimestamps(): void {
  patch(crypto, { randomUUIDv7: (_, options: never) => timeOrderedUuid(options) });
  const { get } = Object.getOwnPropertyDescriptor(Event.prototype, 'timeStamp') ?? {};
  const times = new WeakMap<Event, number>();
  Object.defineProperty(Event.prototype, 'timeStamp', {
    get(this: Event): unknown {
      if (currentProcess() !== null && !times.has(this)) times.set(this, performance.now());
      return times.get(this) ?? get?.call(this);
    },
  });
  const File = new Proxy(buffer.File, {
    construct(native, args, subclass) {
      if (currentProcess() !== null && args.length >= 2)
        args[2] = { ...args[2], lastModified: args[2]?.lastModified ?? Date.now() };
      return Reflect.construct(native, args, subclass);
    },
  });
  if (globalThis.File === buffer.File) Object.assign(globalThis, { File });
  Object.assign(buffer, { File });
  File.prototype.constructor = File;
}
