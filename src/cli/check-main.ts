// The entry point of the process that checks one large history for `check` or `recheck`.

import type { CheckFlags } from './commands/check.ts';
import { checkHistory } from './commands/check.ts';
import { recheckHistory } from './commands/recheck.ts';
import type { HistoryTask } from './history/history-input.ts';
import { printFailure } from './io/command-line.ts';
import { processIo } from './io/process-io.ts';

process.once('message', (task: HistoryTask<CheckFlags>) => {
  const io = processIo('linlab');
  try {
    process.exitCode = (task.command === 'check' ? checkHistory : recheckHistory)(io, task);
  } catch (error) {
    process.exitCode = printFailure(io, 'linlab', error, task.flags.json === true);
  }
});
