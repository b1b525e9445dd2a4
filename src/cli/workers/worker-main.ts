// A worker process on this machine: takes tasks from the process that forked it, one after the other.

import { printable } from 'linlab/porcupine/text';
import type { Answer, CaseTask } from './case-worker.ts';
import { executeTask } from './case-worker.ts';
import { recordUncaughtError } from '../uncaught.ts';

let last: Promise<unknown> = Promise.resolve();

async function answer(task: CaseTask): Promise<void> {
  let said: Answer;
  try {
    said = { kind: 'done', result: await executeTask(task) };
  } catch (error) {
    said = { kind: 'failed', reason: error instanceof Error ? error.message : String(error) };
  }
  // Who asked may have ended meanwhile: nobody misses the answer then.
  process.send?.(said, undefined, undefined, () => undefined);
}

process.on('message', (task) => {
  last = last.then(() => answer(task as CaseTask));
});
// Code of users runs here: what it throws late is told as everything is that they wrote.
process.on('uncaughtException', (error) => {
  if (recordUncaughtError(error, (text) => console.error(printable(text)))) return;
  console.error(printable(error.stack ?? error.message));
  process.exit(1);
});
// An interrupt at the keyboard reaches every process; the campaign decides when its workers end.
process.on('SIGINT', () => undefined);
// Without the one who asks there is nobody to answer.
process.on('disconnect', () => process.exit());
