// The entry point of a local worker process, which runs the tasks from its parent one at a time.

import { printable } from 'linlab/porcupine/text';
import type { WorkerResponse, CaseTask } from './case-worker.ts';
import { executeTask } from './case-worker.ts';
import { recordUncaughtError } from '../load/uncaught.ts';
import { takeCoverage } from 'node:v8';

let queue: Promise<unknown> = Promise.resolve();

async function handleTask(task: CaseTask): Promise<void> {
  let response: WorkerResponse;
  try {
    response = { kind: 'done', result: await executeTask(task) };
  } catch (error) {
    response = { kind: 'failed', reason: error instanceof Error ? error.message : String(error) };
  }
  // The parent kills its workers, so Node.js would never write their coverage.
  if (process.env['NODE_V8_COVERAGE']) takeCoverage();
  // Ignore send errors, because the parent may already have exited.
  process.send?.(response, undefined, undefined, () => undefined);
}

process.on('message', (task) => {
  queue = queue.then(() => handleTask(task as CaseTask));
});
// Uncaught errors can come from user code, so sanitize their text before printing.
process.on('uncaughtException', (error) => {
  if (recordUncaughtError(error, (text) => console.error(printable(text)))) return;
  console.error(printable(error.stack ?? error.message));
  process.exit(1);
});
// Ignore Ctrl-C, which reaches the whole process group. The parent decides when workers stop.
process.on('SIGINT', () => undefined);
// Exit with the parent, since results can no longer be delivered.
process.on('disconnect', () => process.exit());
