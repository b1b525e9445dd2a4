// The baseline for campaigns: runs the operations and checks of a definition on real processes, which
// it kills and pauses at random. It supports the fields that the subjects use.

import { setTimeout as sleep } from 'node:timers/promises';
import { checkHistory, checkRules, watchInvariants } from './checks.ts';
import { Client, pick, Workload } from './clients.ts';
import type { Definition, Deployment, Member } from './deployment.ts';
import { deploy } from './deployment.ts';
import { LoopError } from './loop.ts';

/** Rules are checked only at the end of a round, and a model after each fault. */
const FAULTS_PER_ROUND = { rules: 6, model: 15 };

/** The upper limits of the operations between two faults, and of a client's delays. */
interface Pace {
  readonly operations: number;
  readonly delayMs: number;
  readonly outageDelayMs: number;
}

/** Clients slow down during an outage, so that it uses little of the budget. */
const FAST: Pace = { operations: 30, delayMs: 20, outageDelayMs: 300 };
/** Spreads the background work of a few operations over all faults, in case funds or stock run out. */
const SLOW: Pace = { operations: 3, delayMs: 1000, outageDelayMs: 2000 };

async function findLeader(
  { leader }: Definition,
  { servers, context }: Deployment,
): Promise<Member | undefined> {
  const signal = AbortSignal.timeout(1000);
  return servers[(await leader?.(servers.map(({ node }) => ({ ...node, context, signal })))) ?? -1];
}

/** Kills or pauses one process, two or all of them, or ends the database's connections. */
async function injectFault(
  definition: Definition,
  deployment: Deployment,
  leader: Member | undefined,
): Promise<unknown> {
  const { failoverMs = 1000, nodesDownMax, faults } = definition;
  const { members, database } = deployment;
  if (database && Math.random() < 0.25) return database.disconnect();
  // Pausing the only process would change nothing.
  const kind = members.length > 1 && Math.random() < 1 / 3 ? 'pause' : 'crash';
  const targets = members.filter(
    ({ program }) => (program.faults ?? faults)?.includes(kind) ?? true,
  );
  if (targets.length === 0) return;
  const first = pick([leader, undefined]) ?? pick(targets);
  const others = pick([[], [], [], [pick(targets)], kind === 'crash' ? targets : []]);
  const victims = [...new Set([first, ...others])].slice(0, nodesDownMax);
  return Promise.all(
    victims.map(async (victim) => {
      const ms = members.length > 1 ? Math.random() * 3 * failoverMs : 0;
      if (kind === 'pause') return victim.pause(ms);
      await victim.kill();
      await sleep(pick([0, ms]));
      await victim.start();
    }),
  );
}

/** Counting operations keeps the work between two faults the same on a loaded machine. */
async function awaitProgress(
  { progressWithinMs, operations }: Definition,
  { history }: Workload,
  pace: Pace,
): Promise<void> {
  const [startMs, due] = [performance.now(), Math.random() * pace.operations];
  const limitMs = 3 * (progressWithinMs ?? 10_000);
  let hasWritten = false;
  while (performance.now() - startMs < limitMs) {
    await sleep(Math.random() * 20);
    const done = history.filter(
      ({ status, endMs = 0 }) => status === 'acknowledged' && endMs > startMs,
    );
    hasWritten = done.some(({ kind, args }) => !operations.isReadOnly({ kind, ...args }));
    if (hasWritten && done.length > due) return;
  }
  if (progressWithinMs && !hasWritten)
    throw new LoopError(`No write succeeded for ${limitMs} ms without a fault.`);
}

async function runRound(definition: Definition, pace: Pace, signal: AbortSignal): Promise<void> {
  const [deployment, workload] = [await deploy(definition), new Workload(definition)];
  const [{ kinds, isReadOnly, draw }, { history }] = [definition.operations, workload];
  const round = { faults: 0, isOver: false, delayMs: pace.delayMs };
  // One client only reads, so that the next write is less likely to hide a lost one.
  const reads = kinds.filter((kind) => isReadOnly(draw(kind, 0, 0)));
  const clients = [kinds, kinds, kinds, reads].map(async (choices) => {
    const client = new Client(definition, deployment);
    while (choices.length > 0 && !round.isOver) {
      await workload.sendOne(client, choices);
      await sleep(Math.random() * round.delayMs);
    }
    client.close();
  });
  const watcher = watchInvariants(definition, deployment, () => round.isOver);
  const faultsMax = FAULTS_PER_ROUND[definition.model ? 'model' : 'rules'];
  for (; ; round.faults++) {
    await awaitProgress(definition, workload, pace);
    if (round.faults === faultsMax || signal.aborted) break;
    const leader = await findLeader(definition, deployment).catch(() => undefined);
    round.delayMs = pace.outageDelayMs;
    // The fault starts first, because the check would let the requests in flight finish.
    const fault = injectFault(definition, deployment, leader);
    const isDecided = checkHistory(definition, history);
    await fault;
    round.delayMs = pace.delayMs;
    if (!isDecided) break;
  }
  round.isOver = true;
  await Promise.all([...clients, watcher]);
  const count = history.filter(({ status }) => status === 'acknowledged').length;
  if (count === 0) throw new Error('The baseline completed no operation.');
  const note = checkHistory(definition, history) ? '' : ', too hard to check';
  console.log(
    `${round.faults} faults, ${count} of ${history.length} operations acknowledged${note}`,
  );
  console.log(new Set(history.flatMap(({ error }) => error ?? [])));
  await checkRules(definition, deployment, history);
  await deployment.stop();
}

/** A violation is a `LoopError`, which may be uncaught. Each round has a new deployment. */
export async function killLoop(definition: Definition, signal: AbortSignal): Promise<void> {
  for (let round = 0; !signal.aborted; round++)
    await runRound(definition, definition.roles && round % 2 === 1 ? SLOW : FAST, signal);
}
