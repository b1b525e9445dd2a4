// Pretends that Node.js has gained some globals. They have to exist before the first simulation.
// @module-tag conformance

import crypto from 'node:crypto';
import { chmodSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { programWith } from './programs.ts';
import type { Ending } from './single-process.ts';
import { endSimulated } from './single-process.ts';

for (const [name, value] of Object.entries({
  futureClock: (): number => 1,
  futureStore: new Map(),
  callersPolyfill: (): number => 2,
}))
  Object.defineProperty(globalThis, name, { value, writable: true, configurable: true });
Object.assign(crypto, { randomFuture: () => 3 });
Object.assign(Object.getPrototypeOf(performance), { futureTime: () => 4 });

function run(source: string): Promise<Ending> {
  const { cwd, write } = programWith('');
  write('main.cjs', source);
  // The globals of a new process lack `callersPolyfill`.
  write('node', '#!/bin/sh\ncat > /dev/null; echo Object futureClock futureStore');
  process.execPath = join(cwd, 'node');
  chmodSync(process.execPath, 0o755);
  return endSimulated({ file: join(cwd, 'main.cjs') });
}

it.each([
  ['futureClock()', 'the global futureClock'],
  ["globalThis.futureStore.set('a', 1)", 'the global futureStore'],
  ["require('crypto').randomFuture()", 'crypto.randomFuture'],
  ['performance.futureTime()', 'performance.futureTime'],
])('%s is refused by name', async (source, name) => {
  expect((await run(source)).code).toBe(`n0 uses ${name}, which linlab cannot simulate`);
});

it('a node may test for an unknown global, replace it, and use a polyfill of the caller', async () => {
  const source = `const type = typeof futureClock;
    futureClock = () => 5;
    console.log(type, futureClock(), callersPolyfill())`;
  expect(await run(source)).toEqual({ code: 0, output: 'function 5 2\n' });
  expect((Reflect.get(globalThis, 'futureClock') as () => number)()).toBe(1);
});
