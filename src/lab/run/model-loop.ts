// Stops a check whose model never returns from a call. A long check is no loop, so a time limit only starts the
// search for one: the model must be in the same call after two probes of different lengths.

import { createContext, Script } from 'node:vm';
import { models } from 'linlab/porcupine';
import type { AnyModel } from './operations.ts';

const CHECK_MS = 4000;
const PROBE_MS = { short: 1000, long: 4000 } as const;

const OWN_STEPS = new Set<unknown>(
  Object.values(models).map((model) => Reflect.get(model, 'step')),
);
const WORK = new Script('work()');
let context: object | undefined;

/** The method in which a model has looped. Each further check would take as long to find it. */
const loops = new WeakMap<AnyModel, string>();

/** Returns null at the time limit. Only `node:vm` can stop synchronous code. */
function runWithin<T>(timeout: number, work: () => T): T | null {
  try {
    context = Object.assign(context ?? createContext(), { work });
    return WORK.runInContext(context, { timeout, displayErrors: false }) as T;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ERR_SCRIPT_EXECUTION_TIMEOUT') return null;
    throw error;
  }
}

interface Call {
  readonly method: string;
  readonly number: number;
}

/** Returns the call of the model that is still running after `timeout`, if any. */
function probe(timeout: number, model: AnyModel, check: (model: AnyModel) => object): Call | null {
  let count = 0;
  let current: Call | null = null;
  const counted = new Proxy(Object.create(model) as AnyModel, {
    get(_, name) {
      const member: unknown = Reflect.get(model, name);
      if (typeof member !== 'function') return member;
      return (...args: unknown[]): unknown => {
        current = { method: String(name), number: ++count };
        const result: unknown = member.apply(model, args);
        current = null;
        return result;
      };
    },
  });
  return runWithin(timeout, () => check(counted)) === null ? current : null;
}

/** Returns the result of `check`, or else a sentence that names the method in which the model loops. */
export function unlessModelLoops<T extends object>(
  model: AnyModel,
  check: (model: AnyModel) => T,
): T | string {
  if (OWN_STEPS.has(Reflect.get(model, 'step'))) return check(model);
  if (!loops.has(model)) {
    const result = runWithin(CHECK_MS, () => check(model));
    if (result !== null) return result;
    const call = probe(PROBE_MS.short, model, check);
    if (call === null || call.number !== probe(PROBE_MS.long, model, check)?.number)
      return check(model);
    loops.set(model, call.method);
  }
  return `\`${String(loops.get(model))}\` of the model ${model.name} loops forever. Make each call return within a second`;
}
