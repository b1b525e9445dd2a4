// The entry point of a local worker process, which runs the tasks from its parent one at a time.

import { maskSecrets, printable, rememberedValues } from 'linlab/porcupine/internal/text';
import type { CaseTask, WorkerNotice, WorkerRequest, WorkerResponse } from './case-worker.ts';
import type { BatchWatch } from '../../lab/campaign/execution/execute-batch.ts';
import { claimProcess, exitProcess } from '../../lab/run/exit-guard.ts';
import { HostError } from '../../lab/run/system.ts';
import { executeTask, toSerializable } from './case-worker.ts';
import { recordUncaughtError } from '../load/uncaught.ts';
import { takeCoverage } from 'node:v8';

let queue: Promise<unknown> = Promise.resolve();

/** Ignores send errors, because the parent may already have exited. */
const post = (message: WorkerResponse | WorkerNotice): void =>
  void process.send?.(message, undefined, undefined, () => undefined);

/** Any message may quote a secret, so the parent must know the secrets first. */
function send(message: WorkerResponse | WorkerNotice): void {
  const values = rememberedValues();
  if (values.length > 0) post({ kind: 'secrets', values });
  post(message);
}

const ending = new AbortController();

const watch: BatchWatch = {
  signal: ending.signal,
  onWait: (index, phrase) => send({ kind: 'wait', case: index, phrase }),
  onEarlyResult: (early) => send({ kind: 'early', early: toSerializable(early) }),
};

async function handleTask(task: CaseTask, isWatched: boolean): Promise<void> {
  let response: WorkerResponse;
  try {
    response = { kind: 'done', result: await executeTask(task, isWatched ? watch : undefined) };
  } catch (error) {
    const reason = error instanceof Error ? error.message : String(error);
    response = { kind: 'failed', reason, code: error instanceof HostError ? error.code : null };
  }
  // The parent kills its workers, so Node.js would never write their coverage.
  if (process.env['NODE_V8_COVERAGE']) takeCoverage();
  send(response);
}

claimProcess();
process.on('message', (message) => {
  const request = message as WorkerRequest;
  if (request.kind === 'abort') ending.abort(request.reason);
  else queue = queue.then(() => handleTask(request.task, request.isWatched));
});
// Uncaught errors can come from user code, so sanitize their text before printing.
process.on('uncaughtException', (error) => {
  if (recordUncaughtError(error, (text) => console.error(printable(maskSecrets(text))))) return;
  console.error(printable(maskSecrets(error.stack ?? error.message)));
  exitProcess(1);
});
// Ignore Ctrl-C, which reaches the whole process group. The parent decides when workers stop.
process.on('SIGINT', () => undefined);
// Exit with the parent, since results can no longer be delivered.
process.on('disconnect', () => exitProcess());
