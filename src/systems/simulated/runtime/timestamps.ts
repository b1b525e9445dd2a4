// Node.js stamps events and files with its internal clocks, which virtual time does not replace.

import buffer from 'node:buffer';
import { currentProcess } from '../process.ts';

/** An event gets the time at which its `timeStamp` is first read. */
export function replaceTimestamps(): void {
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
