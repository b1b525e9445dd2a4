/** Advice that accompanies a finding. */

import { hasMode } from '../engine/plan.ts';
import type { Run } from '../engine/run.ts';
import { BACKGROUND_MS } from '../services/shared-clock.ts';
import { SETUP_OWNER, instanceOf } from '../engine/world.ts';
import type { AnyRaceOptions } from '../options.ts';
import { dateOf } from '../oracle/tree.ts';
import type { Caveat, Finding } from '../outcome/finding.ts';
import { fromLimit } from '../outcome/unchecked.ts';
import { statementsOf } from './statements.ts';
import { describeReason } from './unchecked.ts';

const NOT_REPRODUCIBLE_HINT =
  'Replaying the same calls under the same schedule gave a different result. The scheduler controls only calls, `slow()` dependencies and timers. Check for other sources of nondeterminism, such as state shared between runs.';

const REAL_TIMING_HINT =
  'Calls overlapped inside a real dependency, whose timing cannot be replayed. Also check that `object` resets its state.';

const CONCURRENT_HINT =
  'The calls ran with real concurrency, so the race may be inside a single request. A replay repeats them many times, and can miss a rare race.';

const TIMEOUT_HINT =
  'This is a deadlock, unless the call is only slow: then raise `timeoutMs` in `slow(target, { real: true, timeoutMs })`. If it may block forever, lower `timeoutMs` and set `allowInconclusive: true`.';

const UNRECOVERABLE_HINT =
  'The call still holds or waits for a resource of this process, such as a pooled connection or a mutex, so the failure was not shrunk, and later tests that need the resource will hang too. If it may wait forever, describe that with `reference` or `model`. Work that started before the race had 5 seconds to complete the call.';

const BROKEN_CLIENT_HINT =
  'Release each connection in `finally`, and use a client that reconnects, such as a pool. If the code does both, the driver may have a bug. The failure was not shrunk, and later tests that need the client will fail too. A replay repeats the run up to 100 times.';

const STARTUP_HINT =
  'The run overlaps the work that `object` started. If the application accepts calls only after that work, await it in `object`.';

const RESET_HINT =
  'This failure needs no concurrency. Check that `reset` restores all state, including caches in memory. If it does, the bug is sequential.';

const RESULTS_HINT =
  'Results are compared in addition to the `invariant`. If this one may differ under concurrency, list its method or field in `ignore`, or allow it with `mayRefuse`.';

const SORT_COLUMN = /\border by (?:\S+\.)?["`]?(\w+)/i;

export function hintsFor(finding: Finding, headline: string, test: AnyRaceOptions): string[] {
  const { run, fault, caveats, trigger } = finding;
  const hints: Record<Caveat, string> = {
    'timed-out': TIMEOUT_HINT,
    unrecoverable: UNRECOVERABLE_HINT,
    'broken-client': BROKEN_CLIENT_HINT,
    'not-reproducible': run.hasRealOverlap ? REAL_TIMING_HINT : NOT_REPRODUCIBLE_HINT,
    'virtual-time': `This failure skipped ${run.skippedMs} ms, which were not replayed in real time.`,
    'too-long':
      "This failure skipped time, and was not confirmed in real time, because that takes longer than the service's `timeoutMs`.",
    shrinking: 'Shrinking stopped early.',
    samples: 'The sequential calls were repeated fewer than 30 times.',
  };
  const limits = [...run.limitsReached]
    .filter((limit) => limit !== 'schedule')
    .map((limit) => describeReason(fromLimit(limit)));
  const hasBackground = run.trace
    .slice(run.setupSteps)
    .some(({ turn, lateMs }) => turn.owner === SETUP_OWNER || turn.kind === 'timer' || lateMs > 1);
  const isOwnModel = (test.reference ?? test.model) === undefined;
  const mayKeepState = run.isReal || test.reset !== undefined || isOwnModel;
  return [
    ...(hasMode(run.plan, 'startup') ? [STARTUP_HINT] : []),
    ...(trigger === 'sequence' && !hasBackground && mayKeepState ? [RESET_HINT] : []),
    ...(test.services === undefined
      ? []
      : [...timeOrderHints(finding), ...serviceHints(headline, run, fault)]),
    ...(test.invariant && isOwnModel && fault.kind === 'violation' ? [RESULTS_HINT] : []),
    ...caveats.map((caveat) => hints[caveat]),
    ...(limits.length > 0 ? [`Limits reached: ${limits.join('; ')}.`] : []),
  ];
}

/** Recognizes a list that is only in another order, and whose query sorts by a time that the calls store. */
function timeOrderHints({ run, diagnosis, differences }: Finding): string[] {
  const kinds = diagnosis?.differences.map(({ kind }) => kind) ?? [];
  if (differences.length > 0 || kinds.length === 0 || kinds.some((kind) => kind !== 'order'))
    return [];
  const rows = run.changes?.flatMap(({ added }) => added) ?? [];
  const column = statementsOf(run)
    .filter(({ turn }) => turn.owner === diagnosis?.call?.plannedCall.id)
    .flatMap(({ text }) => SORT_COLUMN.exec(text)?.[1] ?? [])
    .find((name) => rows.some((row) => !Number.isNaN(dateOf({ value: row[name] }))));
  if (column === undefined) return [];
  return [
    `Only the order by \`${column}\` differs. A time such as now() is read before a transaction gets its locks, so it does not follow the order of the commits.`,
    'Sort by a serial column, or store clock_timestamp() under the lock. If the order does not matter, sort the result in the test.',
  ];
}

/** Returns advice for the failures that are typical of services. */
function serviceHints(headline: string, run: Run, failure: Finding['fault']): string[] {
  const hints: string[] = [];
  const fault = run.trace.find(({ mishap }) => mishap !== null && mishap !== 'crash')?.turn.kind;
  const crash = run.trace.findIndex(({ mishap }) => mishap === 'crash');
  if (
    crash >= 0 &&
    run.trace.slice(crash).some(({ turn }) => turn.owner === SETUP_OWNER && turn.of !== '')
  )
    hints.push(
      `\`object\` ran again after the crash, so it must not reset data. Workers had ${BACKGROUND_MS} ms to recover an abandoned job, so their leases must be shorter.`,
    );
  const served = new Map(
    run.trace.flatMap(({ turn }) =>
      /^[A-Y]\d/.test(turn.owner) && turn.of !== ''
        ? [[turn.owner.charAt(0), instanceOf(turn)?.index]]
        : [],
    ),
  );
  if (new Set(served.values()).size > 1)
    hints.push(
      `The clients used different instances (${[...served]
        .map((entry) => entry.join(': '))
        .sort()
        .join(', ')}), which share no mutex or cache in memory.`,
    );
  if (/could not serialize|deadlock (detected|found)|write ?conflict/i.test(headline))
    hints.push(
      'The database aborted a transaction. Retry it, or take locks in a fixed order. If callers handle this error, accept it with `mayRefuse`.',
    );
  if (failure.kind === 'uncaught' && fault === 'question')
    hints.push(
      "A lost connection would end the process. With pg, add an 'error' listener to the pool and to each of its clients.",
    );
  const hangs = failure.kind === 'stuck' || failure.kind === 'endless';
  if (hangs && run.history[failure.eventIndex ?? -1] !== undefined && fault === 'answer')
    hints.push('The request has no timeout in this process.');
  const listed = run.changes?.find(
    ({ name, requests }) =>
      requests === 'writes' && failure.differences?.some(({ source }) => source === name),
  );
  if (listed !== undefined)
    hints.push(
      `Requests with one idempotency key count once. If the service reads that key from the body, name its field in \`writes\`, as in '${listed.name} key=idempotency_key'.`,
    );
  else if (failure.kind === 'data')
    hints.push('If this difference is harmless, list the table, key or field in `ignore`.');
  hints.push(...replayHints(run));
  return hints;
}

/** Explains why a failure may not recur. */
function replayHints({ trace, isConcurrent }: Run): string[] {
  const hints: string[] = [];
  if (
    trace.some(({ turn }) => turn.label === `${turn.of}.eval=` && turn.tell().includes('NOSCRIPT'))
  )
    hints.push(
      'Redis answered NOSCRIPT in this run, which it does only until it has cached the script. To repeat that, `reset` must run SCRIPT FLUSH.',
    );
  if (isConcurrent) hints.push(CONCURRENT_HINT);
  return hints;
}
