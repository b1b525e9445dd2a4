/** Runs a job in this process if its input is small, and otherwise in a child process. */

import { Refusal } from './errors.ts';
import type { Io } from './io.ts';
import { createStatusLine } from './io.ts';
import type { Job, JobName, JobResult } from './jobs.ts';
import { executeJob } from './jobs.ts';
import { MEMORY_HINT, isSmall, startSubprocess } from './subprocess.ts';

/** Throws `Refusal` with the code `memory` if the job runs out of memory. */
export async function runJob<Name extends JobName>(
  io: Io,
  job: Job<Name>,
): Promise<JobResult<Name>> {
  if (isSmall(job.history)) return executeJob(job) as JobResult<Name>;
  const subprocess = await startSubprocess(io);
  const status = createStatusLine(io);
  try {
    const outcome = await subprocess.run(job, (update) => {
      if (update.kind === 'progress') status.show(`read ${Math.round(update.length / 2 ** 20)} MB`);
    });
    if (outcome.kind === 'result') return outcome.report as JobResult<Name>;
    if (outcome.kind === 'error')
      throw new Refusal(outcome.error.code, outcome.error.message, outcome.error.where);
    if (outcome.cause === 'aborted') throw new Error('a signal ended the child process');
    const { name } = job.history;
    throw new Refusal('memory', `${name}: out of memory. ${MEMORY_HINT}`, name);
  } finally {
    status.end();
    await subprocess.close();
  }
}
