/**
 * Finds the run that has broken a client which outlives it, such as a pool. The damage shows only in
 * later work, and no run can be repeated after it, so the blame rests on the order of the runs.
 */

import { sleepRealTime } from '../engine/event-loop.ts';
import type { ExecutedStep } from '../engine/pending-event.ts';
import { createReplaySchedule } from '../engine/plan.ts';
import type { Run, Subject } from '../engine/run.ts';
import { execute } from '../engine/run.ts';
import { SETUP_OWNER } from '../engine/world.ts';
import { RECONNECT_PAUSES_MS, ResetError } from './resetter.ts';
import type { Services } from './services.ts';
import { UnrecoverableError } from './unrecoverable-error.ts';

/** Its message says how the work after a run has failed. */
class BrokenClientError extends Error {}

const faultOf = ({ trace }: Run): ExecutedStep | undefined =>
  trace.find(({ mishap }) => mishap !== null);

const errorOf = ({ history }: Run): string | undefined =>
  history.find(({ note }) => note !== undefined)?.note;

/** Code that omits a `finally` keeps its connection after a fault or another error. */
export const mayHaveLeaked = (run: Run): boolean => (faultOf(run) ?? errorOf(run)) !== undefined;

const hasHang = ({ history }: Run): boolean =>
  2 * history.filter(({ type }) => type === 'invoke').length > history.length;

export class SharedClients {
  readonly #services: Services;
  readonly #subject: Subject;
  /** The kinds of request and fault after which the calls have been tried again. */
  readonly #tried = new Set<string>();
  /** The methods that have sent a request. */
  readonly #senders = new Set<string>();
  /** The latest run whose calls have all returned. */
  #latest: Run | null = null;
  #latestWithFault: Run | null = null;

  constructor(services: Services, subject: Subject) {
    this.#services = services;
    this.#subject = subject;
  }

  /** Takes each run. After a new kind of fault, throws unless the same calls still reach the service. */
  async check(run: Run): Promise<void> {
    const fault = faultOf(run);
    if (hasHang(run)) return;
    this.#latest = run;
    for (const { turn } of run.trace) {
      const call = run.requests.get(turn.owner);
      if (call !== undefined && turn.kind === 'question') this.#senders.add(call.method);
    }
    if (fault === undefined) return;
    this.#latestWithFault = run;
    const kind = `${fault.turn.label} ${fault.mishap}`;
    if (fault.mishap === 'crash' || this.#tried.has(kind)) return;
    this.#tried.add(kind);
    await this.#services.finishRun();
    let symptom = await this.#probe(run, fault.turn.of);
    for (const pauseMs of RECONNECT_PAUSES_MS) {
      if (symptom === null) return;
      await sleepRealTime(pauseMs);
      symptom = await this.#probe(run, fault.turn.of);
    }
    if (symptom !== null) throw new BrokenClientError(symptom);
  }

  /** Returns the run that has caused an error, and a description, or null if no run is to blame. */
  blame(error: unknown): { readonly run: Run; readonly message: string } | null {
    const latest = this.#latest;
    if (latest === null) return null;
    const isHang = this.#hasFallenSilent(error) && mayHaveLeaked(latest);
    const isReported = error instanceof ResetError || error instanceof BrokenClientError;
    if (!isHang && !isReported) return null;
    // A leak shows as soon as the pool is empty, but a broken connection only when it has its turn.
    const run = mayHaveLeaked(latest) ? latest : (this.#latestWithFault ?? latest);
    // A real crash would have ended the client too.
    if (faultOf(run)?.mishap === 'crash') return null;
    const symptom = isReported
      ? error.message
      : 'the next call sends no request, and never returns';
    return { run, message: `a shared client is unusable after this run: ${symptom}` };
  }

  /** A method that has never sent a request may wait for something else. */
  #hasFallenSilent(error: unknown): boolean {
    const methods = error instanceof UnrecoverableError ? error.silentMethods : [];
    return methods.length > 0 && methods.every((method) => this.#senders.has(method));
  }

  /** Repeats a run without its fault. Returns why its calls do not reach the service, or null. */
  async #probe({ plan: { calls, order } }: Run, service: string): Promise<string | null> {
    let isCreating = false;
    const subject: Subject = {
      ...this.#subject,
      invariant: undefined,
      comparesData: false,
      make: async (slow) => {
        isCreating = true;
        const object = await this.#subject.make(slow);
        isCreating = false;
        return object;
      },
    };
    const plan = { calls, last: [], order: order.map((step) => ({ ...step, mishap: null })) };
    let run: Run;
    try {
      run = await execute(subject, plan, createReplaySchedule(plan.order));
    } catch (error) {
      if (isCreating) return `\`object\` throws ${String(error)}`;
      throw error;
    }
    if (run.trace.some(({ turn }) => turn.of === service && turn.owner !== SETUP_OWNER))
      return null;
    const error = hasHang(run) ? undefined : errorOf(run);
    // This throws if a call still hangs after the longest wait.
    await this.#services.finishRun();
    return error === undefined ? null : `the next call fails without a request: ${error}`;
  }
}
