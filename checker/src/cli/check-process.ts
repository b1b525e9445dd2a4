/**
 * The entry point of the child process. Tasks run in a thread, so that the process can receive an
 * interrupt during a check, and exits as soon as its parent does.
 */

import { Worker } from 'node:worker_threads';
import type { ThreadData } from './check-thread.ts';

/** When running from source, the thread must register tsx itself to load TypeScript. */
function startThread(workerData: ThreadData): Worker {
  if (!import.meta.url.endsWith('.ts'))
    return new Worker(new URL('./check-thread.js', import.meta.url), { workerData });
  const [tsx, file] = ['tsx/esm/api', './check-thread.ts'].map((name) =>
    JSON.stringify(import.meta.resolve(name)),
  );
  const code = `import(${tsx}).then((tsx) => { tsx.register(); return import(${file}); })`;
  return new Worker(code, { eval: true, workerData });
}

if (!process.connected) process.exit();
process.on('disconnect', () => process.exit());
// A terminal signals both processes, and the parent decides how to stop.
for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => undefined);

const stop = new SharedArrayBuffer(4);
// An error of the thread ends the process, and the parent reads its cause from standard error.
const thread = startThread({ stop }).on('message', (message) => process.send?.(message));
process.on('message', (message) => {
  if (message === 'exit') process.exit();
  else if (message === 'interrupt') Atomics.store(new Int32Array(stop), 0, 1);
  else thread.postMessage(message);
});
