/** Suspends a test runner's fake timers, on which the scheduler and drivers would wait forever. */

import { runInThisContext } from 'node:vm';
import type { Replacements } from './replacements.ts';

const TIMER_NAMES = ['Timeout', 'Interval', 'Immediate'].flatMap((kind) => [
  `set${kind}`,
  `clear${kind}`,
]);

/** Jest's and Vitest's fakes keep the originals on `clock`. Jest's legacy fakes are mock functions. */
interface Fake {
  readonly clock?: Readonly<Record<string, unknown>>;
  readonly _isMockFunction?: boolean;
}

export function suspendFakeTimers(replacements: Replacements): void {
  // Jest runs tests in a context of their own, and leaves the main context unchanged.
  const main = runInThisContext('globalThis') as typeof globalThis;
  const suspend = (owner: object, mainOwner: object, name: string): void => {
    const fake = Reflect.get(owner, name) as Fake | undefined;
    const real: unknown =
      fake?.clock?.[`_${name}`] ?? (fake?._isMockFunction && Reflect.get(mainOwner, name));
    if (typeof real !== 'function') return;
    // The proxy's identity shows whether the test has removed its fakes in the meantime.
    const proxy = new Proxy(real, {});
    Reflect.set(owner, name, proxy);
    replacements.onUndo(() => Reflect.get(owner, name) === proxy && Reflect.set(owner, name, fake));
  };
  for (const name of [...TIMER_NAMES, 'queueMicrotask']) suspend(globalThis, main, name);
  suspend(process, main.process, 'nextTick');
}
