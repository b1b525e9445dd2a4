// Finds an SQL script for an anomaly of a run. A script is the record of a further run, from reset
// data, in which the transactions of the anomaly had the same results.

import type { TransactionAnomaly } from 'linlab/porcupine';
import { pairEvents } from 'linlab/porcupine/internal';
import { isDeepStrictEqual } from 'node:util';
import type { RunOutcome } from '../../lab/run/outcome.ts';
import type { RunningSystem } from '../../lab/run/system.ts';
import type { Scenario } from '../../lab/scenario/scenario.ts';
import type { ClientEvent } from '../shared/clients.ts';
import type { PlannedTransaction, Session } from './schedule.ts';
import { formatStatements, sessionOf } from './schedule.ts';
import type { RecordedStep, TransactionStep } from './steps.ts';
import { isRead, isRowStep, resultsOf, stepsOf } from './steps.ts';
import { runScheduled } from './turns.ts';

/** A script runs slowly, as it does when a person pastes it. */
const BLOCKED_MS = 300;

/** The server decides which waiter gets a lock, so a script with waits must run alike this often. */
const RUNS_WITH_WAITS = 3;

/** Each transaction needs a connection, and PostgreSQL allows 100 by default. */
const TRANSACTIONS_MAX = 60;

/** Follows every recorded turn. */
const FINAL_TURN = 1e9;

interface Recorded {
  readonly invokeIndex: number;
  readonly process: number;
  readonly node: number;
  readonly steps: readonly TransactionStep[];
  readonly type: ClientEvent['type'];
  readonly results: readonly RecordedStep[];
  /** A final read has no session. */
  readonly session: Session | undefined;
}

function transactionsOf(outcome: RunOutcome): Recorded[] {
  const history = outcome.history;
  return pairEvents(history).map(({ invokeIndex, completeIndex, process, input }, index) => {
    const { type = 'info', output } = history[completeIndex ?? -1] ?? {};
    const steps = stepsOf(input);
    const node = outcome.responders?.[index] ?? 0;
    return {
      invokeIndex,
      process,
      node,
      steps,
      type,
      results: resultsOf(output),
      session: sessionOf(steps),
    };
  });
}

/**
 * Orders the statements by when they were `sent` or `done`. The second order has no lock waits. An
 * abort becomes a rollback, which does not depend on the transactions that caused it.
 */
function toPlan({ steps, session, type }: Recorded, order: 'sent' | 'done'): PlannedTransaction {
  const log = session?.log ?? [];
  const turns = log.map((turn, index) => {
    if (turn.error !== undefined) return order === 'sent' ? turn.done : turn.sent;
    return index === log.length - 1 ? turn.sent : turn[order];
  });
  const planned: readonly TransactionStep[] =
    type === 'fail' ? [...steps.slice(0, Math.max(0, log.length - 2)), ['rollback']] : steps;
  const turnAt = (_: unknown, index: number): number => turns[index] ?? turns.at(-1) ?? FINAL_TURN;
  return { steps: planned, turns: Array.from({ length: planned.length + 2 }, turnAt) };
}

function mayHaveObserved(result: RecordedStep, write: TransactionStep): boolean {
  if (isRead(write) || result[1] !== write[1] || isRowStep(result) !== isRowStep(write))
    return false;
  return write[0] === 'delete' || (Array.isArray(result[2]) && result[2].includes(write[2]));
}

export interface ScriptRequest {
  readonly execute: RunningSystem['execute'];
  readonly scenario: Scenario;
  readonly outcome: RunOutcome;
  readonly anomaly: TransactionAnomaly;
  /** Returns whether another run has an anomaly of the same kind. */
  readonly hasAnomaly: (outcome: RunOutcome) => boolean;
}

/** Runs the transactions, which start with those of the anomaly. Returns null unless it recurs. */
async function runScript(
  { execute, scenario, anomaly, hasAnomaly }: ScriptRequest,
  transactions: readonly Recorded[],
  order: 'sent' | 'done',
): Promise<string[] | null> {
  const isShared = /process|causal/.test(anomaly.name);
  const connections = transactions.map(({ process }, index) =>
    isShared ? transactions.findIndex((other) => other.process === process) : index,
  );
  const groups = [...new Set(connections)].map((connection) =>
    transactions
      .filter((_, index) => connections[index] === connection)
      .toSorted((a, b) => a.invokeIndex - b.invokeIndex),
  );
  const clients = groups.map((group) => ({
    firstReplica: group[0]?.node ?? 0,
    operations: group.map((each) => ({
      afterMs: 0,
      operation: {
        kind: 'txn',
        pausesMs: [],
        ...toPlan(each, order),
      },
    })),
  }));
  const { outcome, schedule, isExact } = await runScheduled(
    execute,
    { ...scenario, clients, faults: [] },
    BLOCKED_MS,
  );
  const planned = groups.flat();
  const repeated = transactionsOf(outcome);
  const isRepeated = (before: Recorded): boolean => {
    const after = repeated.find(
      ({ session }) => session === schedule.sessions[planned.indexOf(before)],
    );
    return after?.type === before.type && isDeepStrictEqual(after.results, before.results);
  };
  const involved = transactions.slice(0, anomaly.transactions.length);
  if (!isExact || !involved.every(isRepeated) || !hasAnomaly(outcome)) return null;
  return formatStatements(schedule, (index) => {
    const transaction = planned[index] as Recorded;
    const name = `T${(connections[transactions.indexOf(transaction)] ?? 0) + 1}`;
    return outcome.responders ? `${name} on ${outcome.nodeNames?.[transaction.node]}` : name;
  });
}

/** Returns the lines of a script that has reproduced the anomaly, or null if none did. */
export async function findScript(request: ScriptRequest): Promise<string[] | null> {
  const all = transactionsOf(request.outcome);
  const involved = request.anomaly.transactions.flatMap(({ invokeIndex }) =>
    all.filter((each) => each.invokeIndex === invokeIndex),
  );
  const results = involved.flatMap((each) => each.results);
  const others = all.filter((each) => !involved.includes(each) && each.session !== undefined);
  const observed = others.filter(({ steps }) =>
    steps.some((write) => results.some((result) => mayHaveObserved(result, write))),
  );
  for (const context of observed.length < others.length ? [observed, others] : [observed]) {
    const transactions = [...involved, ...context];
    if (transactions.length > TRANSACTIONS_MAX) break;
    for (const order of ['done', 'sent'] as const) {
      let lines = await runScript(request, transactions, order);
      for (let runs = 1; runs < RUNS_WITH_WAITS && lines?.join().includes('may wait'); runs++)
        if (!isDeepStrictEqual(await runScript(request, transactions, order), lines)) lines = null;
      if (lines !== null) return lines;
    }
  }
  return null;
}
