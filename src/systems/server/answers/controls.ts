// Decides with further runs whether a request that kept failing is a finding. The adapter may reject a valid
// response or keep a broken connection, and the servers may reject the request on purpose.

import { pairEvents } from 'linlab/porcupine/internal';
import type { Operation, Operations } from '../../../lab/run/operations.ts';
import { DAMAGE_ADVICE } from '../../../lab/run/outcome.ts';
import type { ClientPlan, Scenario } from '../../../lab/scenario/scenario.ts';
import { FIRST_PROBE_PROCESS } from '../../../lab/scenario/size.ts';
import { finalReadsFor, operationsIn } from '../../shared/probes.ts';
import { wasSkipped } from '../../shared/results.ts';
import type { ServerOutcome } from '../dead-nodes.ts';
import type { ProcessDefinition } from '../definition.ts';
import type { ServerOptions } from '../purpose.ts';
import { recordedEventsOf, withValidReferences } from '../../../lab/run/recorded-events.ts';
import { finalWriteKindOf, finalWriteOf } from './demands.ts';

/** The parts of a scenario that a control run replaces. */
type Control = Partial<Scenario>;

type Execute = (control: Scenario) => Promise<ServerOutcome>;

const controlOptions = (isForGuess: boolean): ServerOptions => ({
  purpose: { kind: 'answer-control', isForGuess },
  callSites: false,
});

const inSequence = (operations: readonly Operation[], firstAfterMs = 0): ClientPlan => ({
  operations: operations.map((operation, nth) => ({
    afterMs: nth === 0 ? firstAfterMs : 0,
    operation: operation,
  })),
});

const readsOf = (scenario: Scenario, operations: Operations): Operation[] =>
  finalReadsFor(operationsIn(scenario), operations).map((read) => read());

const onEmptyServers = (scenario: Scenario, operations: Operations): Control => ({
  clients: [inSequence(readsOf(scenario, operations))],
  faults: [],
  quietMs: 0,
});

/** Reads from empty servers, and resets the connection of the second read. */
function withResetConnection(scenario: Scenario, operations: Operations, node: number): Control {
  const read = readsOf(scenario, operations).slice(0, 1);
  const at = (fromMs: number): ClientPlan['operations'] =>
    inSequence(read).operations.map((each) => ({ ...each, span: { fromMs, toMs: fromMs + 1 } }));
  const link = { direction: 'in', connections: 'reset', most: 1 } as const;
  return {
    clients: [{ firstReplica: node, operations: [...at(0), ...at(20)] }],
    faults: [{ kind: 'client-link', target: node, ...link, atMs: 10, forMs: 20 }],
    quietMs: 0,
  };
}

const hasEnded = ({ undecided, unanswered, isCutShort }: ServerOutcome): boolean =>
  (undecided ?? unanswered ?? isCutShort) === undefined;

/**
 * Returns whether the servers accept every write of the final kind, both in the case without its faults
 * and when no other operation makes room between those writes.
 */
async function acceptsAllWrites(
  scenario: Scenario,
  { history }: ServerOutcome,
  operations: Operations,
  execute: Execute,
): Promise<boolean> {
  const kind = finalWriteKindOf(operations) as string;
  const writesIn = (events: ServerOutcome['history']) =>
    pairEvents(events).filter(
      ({ input, completeIndex }) => input.kind === kind && !wasSkipped(events[completeIndex ?? -1]),
    );
  const sent = writesIn(history).flatMap(({ input, invokeIndex }) =>
    (history[invokeIndex]?.process ?? 0) < FIRST_PROBE_PROCESS ? input : [],
  );
  const writesAlone = { clients: [inSequence([...sent, finalWriteOf(operations, kind, 0)])] };
  for (const control of [{}, writesAlone]) {
    const result = await execute({ ...scenario, ...control, faults: [], noise: null, quietMs: 0 });
    if (result.isCutShort || writesIn(result.history).some(({ outcome }) => outcome !== 'ok'))
      return false;
  }
  return true;
}

const READS_RESPONSE = 'It also fails without faults, so check how `perform` reads the response';

const ON_PURPOSE =
  'If the servers reject such a write on purpose, return the rejection as a result that your own model accepts';

const SILENT_NODE =
  'A node is also silent without faults. If a standby accepts no connections on purpose, catch that error in `connect` or `perform`, and throw `Refused`';

type History = ServerOutcome['history'];
type Unanswered = NonNullable<ServerOutcome['unanswered']>;

/** Counts the different results that the runs have had for the operation that failed last in the first run. */
function countResults(failing: History, ...others: readonly History[]): number {
  const kind = pairEvents(failing).findLast(({ outcome }) => outcome !== 'ok')?.input.kind;
  const results = [failing, ...others]
    .flatMap((history) => pairEvents(history))
    .filter(({ input, outcome }) => outcome === 'ok' && input.kind === kind)
    .map(({ operation }) => (operation && 'output' in operation ? operation.output : undefined));
  return new Set(results.map((output) => JSON.stringify(output))).size;
}

/**
 * Returns why a request may have failed in a control run although the servers are right, or null if the
 * operation has worked well enough to rule that out. An adapter may throw for only one sort of response,
 * such as that for an absent key, so a read that fails with an error must have had two different results.
 */
function otherExplanation({ kind, hasTimedOut }: Unanswered, results: number): string | null {
  if (kind === 'node') return SILENT_NODE;
  if (hasTimedOut) return results > 0 ? null : READS_RESPONSE;
  if (kind === 'read') return results > 1 ? null : READS_RESPONSE;
  const cause = results > 0 ? 'It also fails without faults' : READS_RESPONSE;
  return `${cause}. ${ON_PURPOSE}`;
}

/**
 * Lists the control runs for a request. A guess needs only the run without faults, which keeps the
 * shrinker from removing the cause.
 */
function controlsFor(
  scenario: Scenario,
  operations: Operations,
  { kind, hasTimedOut }: Unanswered,
  isGuess: boolean,
): Control[] {
  const empty = onEmptyServers(scenario, operations);
  if (kind === 'node') return isGuess ? [] : [empty];
  // A deadlock needs no fault, and an adapter that rejects a response causes no timeout.
  // After a quiet ending, the final write is sent even if the clients' writes have succeeded.
  const withoutFaults = { faults: [], ...(kind === 'overwrite' && { quietMs: 1 }) };
  const faultless = hasTimedOut ? [] : [withoutFaults];
  return isGuess ? faultless : [empty, ...faultless];
}

/** Turns a request that kept failing into a failure, unless a control run offers another explanation. */
export async function judgeUnanswered(
  scenario: Scenario,
  { unanswered, ...outcome }: ServerOutcome,
  operations: Operations,
  execute: (control: Scenario, options: ServerOptions) => Promise<ServerOutcome>,
): Promise<ServerOutcome> {
  if (unanswered === undefined || outcome.failures.length > 0) return outcome;
  const isGuess = outcome.mayCatchUp === true;
  const failed = { ...outcome, failures: [unanswered.failure] };
  const events = recordedEventsOf(scenario, outcome);
  const run: Execute = (control) =>
    execute(withValidReferences(control, events), controlOptions(isGuess));
  if (unanswered.kind === 'write') {
    const isFailure = await acceptsAllWrites(scenario, outcome, operations, run);
    return isFailure ? failed : { ...outcome, rejectsWrites: true };
  }
  if (otherExplanation(unanswered, countResults(outcome.history)) === null) return failed;
  const histories: History[] = [];
  for (const control of controlsFor(scenario, operations, unanswered, isGuess)) {
    const result = await run({ ...scenario, ...control });
    histories.push(result.history);
    const meaning = otherExplanation(unanswered, countResults(outcome.history, ...histories));
    if (meaning === null) break;
    if (hasEnded(result)) continue;
    const reason = outcome.undecided?.replace(DAMAGE_ADVICE, '') ?? unanswered.failure.detail;
    return { ...outcome, undecided: `${reason}. ${meaning}` };
  }
  return failed;
}

/**
 * Withdraws a stall if the adapter's own client does not survive a reset of its connection. Only `connect`
 * lets linlab repeat a request with a new client.
 */
export async function judgeClient(
  scenario: Scenario,
  { hasStalledClient, ...outcome }: ServerOutcome,
  { operations, connect, nodes = 1 }: ProcessDefinition,
  execute: (control: Scenario, options: ServerOptions) => Promise<ServerOutcome>,
): Promise<ServerOutcome> {
  const stall = outcome.failures.find(({ kind }) => kind === 'liveness');
  if (!hasStalledClient || stall === undefined || connect !== undefined) return outcome;
  const { expected: _, ...rest } = scenario;
  const stalls = async (control: Control): Promise<boolean> => {
    const result = await execute({ ...rest, ...control }, controlOptions(false));
    return result.mayBeDamaged === true || result.failures.some(({ kind }) => kind === 'liveness');
  };
  for (let node = 0; node < nodes; node++) {
    if (!(await stalls(withResetConnection(scenario, operations, node)))) continue;
    if (await stalls(onEmptyServers(scenario, operations))) break;
    return {
      ...outcome,
      failures: outcome.failures.filter((failure) => failure !== stall),
      undecided: `${stall.detail}. It also fails on empty servers once one connection has been reset, so the client may not reconnect. Open it in \`connect\``,
    };
  }
  return outcome;
}
