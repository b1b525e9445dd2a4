/** Words each thing that a test can leave unchecked, with its remedy. */

import { RETURN_DATA_HINT } from '../engine/results.ts';
import type { Code, Obstacle, Unchecked } from '../outcome/unchecked.ts';
import { BACKGROUND_MS } from '../services/shared-clock.ts';

const WRAP_DEPENDENCIES =
  'Wrap the connections, pools and other dependencies that the object waits for in `slow()`, with `{ real: true }` if they do I/O.';
const FEWER_ORDERS = 'Reduce `clients`, or provide a `model`.';
const LONG_WAIT = "that takes longer than the service's `timeoutMs` of {count} ms";
const SHORTEN_WAITS =
  'Shorten the sleeps, timeouts, expiry times and `lateMs` in this test, or raise `timeoutMs`.';
const DECIDE_ON_DATA =
  'If that is a bug, set `compareData: true`. If it is harmless, set {ignore}.';
const FINISH_PLAN = 'Raise `runs`, or set `thorough: true` or RACE_THOROUGH=1 to finish the plan.';

/** An obstacle replaces the second part of a message. */
const OBSTACLES: Record<Obstacle, string> = {
  skipped:
    '{first} is always skipped, because {detail} has no value. Check the path in `resultOf`, and that the earlier call succeeds.',
  throws: '{first} throws {detail}. Check the setup in `object` and the arguments in `calls`.',
  returns: '{first} returns {detail}. Check the setup in `object` and the arguments in `calls`.',
  open: `{first} never returns. ${WRAP_DEPENDENCIES}`,
  fail: '{first} is always rejected. Narrow `mayRefuse`, or check the setup in `object`.',
  info: '{first} always fails after an injected fault. Raise `runs`, or remove `fails`.',
  'wrapped-whole':
    'The whole object is wrapped in `slow()`, so each call ran alone. Wrap only its dependencies.',
  exhaustive: 'Remove `exhaustive`, which runs one event at a time and injects no faults.',
};

/** `{names}`, `{first}`, `{detail}` and `{count}` stand for fields, and `{ignore}` and `{writes}` for the lines that answer a question. Text in square brackets appears only if there are names. */
export const MESSAGES: Record<Code, readonly [reason: string, remedy: string]> = {
  aborted: [
    '{detail}',
    'Check that the services respond and that no call keeps a lock, or raise `timeoutMs`.',
  ],
  'incomplete-exhaustive': [
    'the exhaustive search is incomplete: no failure was found in {count} interleavings, but more remain',
    'Raise `runs`, or use fewer calls.',
  ],
  'unconfirmed-failure': [
    `this failure skipped time, and was not confirmed in real time, because ${LONG_WAIT}`,
    SHORTEN_WAITS,
  ],
  'unfinished-jobs': [
    `a run failed while the workers seemed to have unfinished jobs[ in {names}], which may be the only cause`,
    `Shorten the jobs' delays, backoff and rate limit in this test, and leave out repeating jobs and unrelated pollers. After a fault, a job must be recovered within ${BACKGROUND_MS} ms, as with BullMQ's \`lockDuration: 300\` and \`stalledInterval: 150\`.`,
  ],

  'unrepeated-failure': [
    'a failure did not recur when its run was replayed',
    'Check that `reset` restores all state, and that no other program or test uses the same data.',
  ],
  'unrepeatable-results': [
    'the same calls have different results even without concurrency: {detail}',
    'Check that `reset` restores all state, including caches in memory. If the value depends on time or chance, list it in `ignore`.',
  ],
  'server-clock': [
    `the runs depend on a server's clock or on work that started before the race, so they wait in real time, and ${LONG_WAIT}`,
    SHORTEN_WAITS,
  ],
  'too-few-runs': ['{count} runs are too few to find a race', 'Set `runs` to at least {detail}.'],
  'too-many-orders': ['{count} runs had too many overlapping calls to check', FEWER_ORDERS],
  'no-calls': [
    'there were no operations',
    'Set `runs` to at least 1, or list calls in `exhaustive`.',
  ],
  'all-crashed': [
    'every call threw an error',
    'Check the setup in `object` and the arguments in `calls`.',
  ],
  'never-completed': [
    'no {names} operation ever completed',
    '{first} was never called. Raise `runs`.',
  ],
  'no-overlap': ['calls from different clients never overlapped', WRAP_DEPENDENCIES],
  'fault-not-applied': [
    'no fault was ever applied to {names}',
    '`fails` affects only methods that return a promise. Call one, or remove `fails`.',
  ],
  'late-return': [
    `{names} returned after its run had ended, so its result was not checked`,
    WRAP_DEPENDENCIES,
  ],
  'lazy-result': [
    `{names} returns an iterator or stream, whose items were not checked`,
    RETURN_DATA_HINT,
  ],
  'shared-row': [
    'clients share the instance that they pass to {names}, which hides lost updates',
    '`slow()` cannot copy it, so make the store return a new instance for each read.',
  ],
  'unused-service': [
    'no call sent a request to the service {names}',
    'Check that the application uses the listed address. Native drivers, worker threads and synchronous file functions cannot be scheduled.',
  ],
  'all-rejected': [
    'the rejected calls left nothing to test',
    'Check the URLs, the credentials and the data that `reset` creates.',
  ],
  'no-data': [
    '`compareData` found no written data to compare',
    'Check `reset` and `ignore`, or use `invariant`.',
  ],
  'outdated-failure': [
    'a saved failure in {names} was skipped, because this test cannot make its calls',
    'Rename the methods in that file, or delete it. If it belongs to another race of this test, give each its own `name`.',
  ],

  'differing-data': [
    'no sequential order writes the same data to {names}, although the results are correct',
    DECIDE_ON_DATA,
  ],
  'refused-writes': [
    'a refused call should have no effect, but the data in {names} differs after one',
    DECIDE_ON_DATA,
  ],
  'retry-traces': [
    'retries added to {names}, which is harmless only in a record of attempts',
    DECIDE_ON_DATA,
  ],
  'fault-traces': [
    '{names} differed after a fault, which is harmless only if that data is optional or records attempts',
    DECIDE_ON_DATA,
  ],
  'repeated-requests': [
    'the calls sent more requests than any sequential order: {names}',
    'If each has an effect, as a charge does, list {writes}. If it only reads or is undone, set {ignore}.',
  ],
  'unrestored-data': [
    '`reset` leaves different values in {names}, and concurrent calls changed them by another amount than any sequential order',
    'To confirm a lost update, make `reset` write fixed values there. If the difference is harmless, set {ignore}.',
  ],
  'unjudged-writes': [
    'no comparison covers the writes of {detail} to {names}',
    'Check that `reset` restores the data, read it in `then`, or list an HTTP request in `writes`. If `invariant` checks it, or it does not matter, set {ignore}.',
  ],
  'no-results': [
    'the results never varied and no written data was compared, so a lost update would not show',
    'To check the state, read it in a final call, as in `then: { read: [] }`. If a race would change a result, throw or hang, set `constantResults: true`.',
  ],
  'no-dependency': [
    'the object used no `slow()` dependency or timer, so only the start order of calls was varied',
    'Wrap its asynchronous dependencies in `slow()`: `object: (slow) => new Cache(slow(database))`. If it has none, set `inMemory: true`.',
  ],

  'unfinished-pairs': [`orders remain for {names}`, FINISH_PLAN],
  'unfinished-faults': [`planned faults remain`, FINISH_PLAN],
  'unlearned-setups': [`more setup sequences remain to be learned`, FINISH_PLAN],
  'unplanned-paths': [
    'some methods had too many paths or too long a setup to plan',
    'Prepare their state in `setup`, or narrow their arguments.',
  ],
  'unplanned-orders': [
    'some cases had too many orders or did not follow their schedule',
    'Raise `runs`, so that random schedules cover more of them.',
  ],
  'few-runs': [
    'the default time limit allowed only {count} runs with a schedule',
    'Set `runs` to remove the time limit.',
  ],
  'unexamined-failures': [
    'runs of {names} also failed, but were not examined',
    'Set `runs` to remove the time limit.',
  ],

  'limit:schedule': [
    'the late steps of long runs were not reordered',
    'Shorten the calls, or move their preparation to `reset`.',
  ],
  'limit:calls': [
    'a call was still running at the step limit',
    'Shorten the calls, or move their preparation to `reset`.',
  ],
  'limit:background': [
    'background work was still running at the step limit',
    'Turn off unrelated intervals in this test.',
  ],
  'limit:idle': [
    'idle workers were stopped before their later timers',
    'Shorten the intervals whose work matters to this test.',
  ],
  'limit:jobs': [
    'a queue seemed to have delayed, locked or waiting jobs when a run ended',
    'Shorten the delays and leases of the jobs.',
  ],
  'limit:orders': ['some runs had too many overlapping calls to check', FEWER_ORDERS],
  'limit:divergence': [
    'the same schedule led to different events, so interleavings were left out',
    'Check that `reset` restores all state.',
  ],
  'limit:real-work': [
    'the scheduler stopped waiting for real work that never paused',
    'Stop endless polling or reconnecting in this test.',
  ],
  'limit:time': ['the default time limit ended the search', 'Set `runs` to remove the time limit.'],
  'limit:concurrency': [
    'fewer than 30 runs had real concurrency',
    'Set `runs` to find races inside one statement.',
  ],
  'limit:saved-failure': [
    'the saved failure ran under fewer than 200 schedules',
    'To try all its schedules, list its calls in `exhaustive`.',
  ],
  'limit:waiting': [
    'the search ended after it had waited in real time for `timeoutMs`',
    'Shorten the sleeps and expiry times, or raise `timeoutMs`.',
  ],
  'limit:lag': [
    'a run was discarded, because it was so slow that a key expired early',
    'Lengthen the expiry time in this test.',
  ],
  'only-rejected': [
    '{names} returned only client errors, such as HTTP status {count}',
    'Check the URLs, the credentials and the data that `reset` creates.',
  ],
  'unstable-results': [
    'results vary without concurrency in {names}',
    'Check that `reset` restores all state, or check these values with `invariant`.',
  ],
  'varying-data': [
    'data that varies without concurrency was not compared: {names}',
    'Check that `reset` restores it, or check it with `invariant`.',
  ],
  'assumed-ids': [
    'IDs of unknown origin were renamed in {names}',
    'If their exact values matter, check them with `invariant`.',
  ],
  'module-state': [
    'crashes did not clear the variables of modules',
    'Create the state of an instance inside `object`.',
  ],
  'skipped-time': [
    'timers skipped time that did not pass on the servers',
    'If a trigger or an HTTP service reads its clock, pass it the time of the application.',
  ],
  'unseen-writes': [
    '{names} was not compared: {detail}',
    'Make the data readable, or list it in `ignore` and check it with `invariant`.',
  ],
  'untraced-writes': [
    'writes to {names} may have been missed: {detail}',
    'Remove that cause, or check the data with `then` or `invariant`.',
  ],
  pooler: [
    'PostgreSQL is behind a connection pooler, so lock waits were estimated',
    'Connect directly for exact replays.',
  ],
  'hidden-lock-waits': [
    'The database user lacks {detail}, so lock waits were guessed',
    'Grant it for faster runs.',
  ],
  'real-blocking-timeouts': [
    'The Redis user may not run CLIENT INFO, LIST and UNBLOCK, so blocking commands timed out in real time',
    'Allow `+client` for faster runs.',
  ],
  'other-code': [
    'Code that the test did not start sent requests to {names}, which were not scheduled',
    'To schedule a worker, start it in `object`.',
  ],
  overtaken: [
    'Other events overtook slow requests to {names}, so those runs depended on real time',
    'Keep each request below one second.',
  ],
  'interrupted-transaction': [
    'Other code used a connection after `race` had rolled back its open transaction, so `race` closed that connection',
    'Give the calls their own pool.',
  ],
  'faults-withheld': [
    'No faults were injected into connections to {names} that carried the requests or transactions of other code',
    'Give the calls their own connections.',
  ],
  'crash-kept-connection': [
    'A crashed instance kept a connection to {names} that other code was using',
    'Give the calls their own connections.',
  ],
  'slow-recovery': [
    `No instance crashed once its workers were active, because they need more than ${BACKGROUND_MS} ms to recover a job`,
    `Shorten their intervals, such as BullMQ's \`lockDuration\` and \`stalledInterval\`.`,
  ],

  'never-succeeded': ['{names} never succeeded', 'Check the arguments, or add `setup`.'],
  'results-only': [
    'the writes of {names} were checked only through results',
    'Set `compareData: true` to check the data too.',
  ],
  'generated-values': [
    'generated values may differ in {names}',
    'If their exact values matter, check them with `invariant`.',
  ],
  'other-cases': [
    '`exhaustive` leaves out other calls and arguments, faults, delays, calls that start between microtasks, and memory that the object shares with a dependency',
    'Also run the test without `exhaustive`.',
  ],
  'shared-connection': [
    'calls waited for each other on one connection or on a lock in memory, which ruled out orders that a second process permits',
    'If the application runs in several processes, set `instances: 2` and give each instance its own connections.',
  ],
};

type Answers = Readonly<Record<'ignore' | 'writes', string>>;

function fill(template: string, unchecked: Unchecked, answers?: Answers): string {
  const { names = [], detail, count } = unchecked;
  const fields: Record<string, unknown> = {
    ...answers,
    names: names.join(', '),
    first: names[0],
    detail,
    count,
  };
  return template
    .replace(/\[(.+)\]/, names.length > 0 ? '$1' : '')
    .replaceAll(/\{(\w+)\}/g, (_, field: string) => String(fields[field]));
}

export const describeReason = (unchecked: Unchecked): string =>
  fill(MESSAGES[unchecked.code][0], unchecked);

export function describeUnchecked(unchecked: Unchecked, answers?: Answers): string {
  const { code, obstacle } = unchecked;
  const remedy = obstacle === undefined ? MESSAGES[code][1] : OBSTACLES[obstacle];
  return `${describeReason(unchecked).replace(/\.$/, '')}. ${fill(remedy, unchecked, answers)}`;
}
