// The entry point of the process that checks one large history with linlab's own checks.

import type { HistoryTask } from './history/history-input.ts';
import { checkHistory } from './history/history-task.ts';
import { printFailure } from './io/command-line.ts';
import { processIo } from './io/process-io.ts';

process.once('message', (task: HistoryTask) => {
  const io = processIo('linlab');
  try {
    process.exitCode = checkHistory(io, task);
  } catch (error) {
    process.exitCode = printFailure(io, 'linlab', error, task.flags.json === true);
  }
});
