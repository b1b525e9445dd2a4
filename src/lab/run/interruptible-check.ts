// An explanation has a budget of model steps, but a user's model may take any time for one step.

import { createContext, runInContext } from 'node:vm';
import type { RunCheckResult } from './check-run.ts';
import { checkRun, checkVerdict, isUnexplained } from './check-run.ts';

/** The step budget of an ordinary model ends well before this. */
const EXPLANATION_MS = 20_000;

/** Creating a context costs more than most explanations. */
let context: object | undefined;

/**
 * `breakOnSigint` replaces the process's handler for a moment, which can lose a Ctrl-C or end the process.
 * An explanation therefore gets this long without it, unless its model has been slower before.
 */
const PROMPT_MS = 500;

const slowModels = new WeakSet<object>();

/** Returns null at the time limit. Only `node:vm` can stop synchronous code. */
function explainWithin(
  args: Parameters<typeof checkRun>,
  limits: { readonly timeout: number; readonly breakOnSigint?: true },
): RunCheckResult | null {
  try {
    context = Object.assign(context ?? createContext(), { explain: () => checkRun(...args) });
    return runInContext('explain()', context, limits) as RunCheckResult;
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === 'ERR_SCRIPT_EXECUTION_TIMEOUT') return null;
    if (code !== 'ERR_SCRIPT_EXECUTION_INTERRUPTED') throw error;
    if (!process.emit('SIGINT', 'SIGINT')) process.kill(process.pid, 'SIGINT');
    return null;
  }
}

/** Like `checkRun`, but Ctrl-C or a time limit ends the explanation. The verdict and the signature stay. */
export function checkInterruptibly(...args: Parameters<typeof checkRun>): RunCheckResult {
  const verdict = checkVerdict(...args);
  const [{ model }] = args;
  if (!isUnexplained(verdict) || model === undefined) return verdict;
  const prompt = slowModels.has(model) ? null : explainWithin(args, { timeout: PROMPT_MS });
  if (prompt !== null) return prompt;
  slowModels.add(model);
  return explainWithin(args, { timeout: EXPLANATION_MS, breakOnSigint: true }) ?? verdict;
}
