// An explanation has a budget of model steps, but a user's model may take any time for one step.

import { createContext, runInContext } from 'node:vm';
import type { RunCheckResult } from './check-run.ts';
import { checkRun, checkVerdict, isUnexplained } from './check-run.ts';

/** The step budget of an ordinary model ends well before this. */
const EXPLANATION_MS = 20_000;

/** Creating a context costs more than most explanations. */
let context: object | undefined;

/** Like `checkRun`, but Ctrl-C or a time limit ends the explanation. The verdict and the signature stay. */
export function checkInterruptibly(...args: Parameters<typeof checkRun>): RunCheckResult {
  const verdict = checkVerdict(...args);
  if (!isUnexplained(verdict)) return verdict;
  try {
    // Only `node:vm` can stop synchronous code.
    const limits = { timeout: EXPLANATION_MS, breakOnSigint: true };
    context = Object.assign(context ?? createContext(), { explain: () => checkRun(...args) });
    return runInContext('explain()', context, limits) as RunCheckResult;
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === 'ERR_SCRIPT_EXECUTION_TIMEOUT') return verdict;
    if (code !== 'ERR_SCRIPT_EXECUTION_INTERRUPTED') throw error;
    if (!process.emit('SIGINT', 'SIGINT')) process.kill(process.pid, 'SIGINT');
    return verdict;
  }
}
