// Adds the threads of each node to a run that has stalled. The run's outcome is complete before any of this
// starts. A dump ends a Go process, so the cluster must serve no further run, as after any stall.

import { setMaxListeners } from 'node:events';
import { resolve } from 'node:path';
import { pairEvents } from 'linlab/porcupine/internal';
import type { ThreadDump } from '../../../lab/run/thread-dump.ts';
import type { Scenario } from '../../../lab/scenario/scenario.ts';
import { FIRST_PROBE_PROCESS } from '../../../lab/scenario/size.ts';
import { hasProc } from '../../../platform/host.ts';
import type { Cluster } from '../../server/cluster.ts';
import { Connections } from '../../server/connections.ts';
import type { ServerOutcome } from '../../server/dead-nodes.ts';
import type { ProcessDefinition } from '../../server/definition.ts';
import type { RunningNode } from '../../server/platform.ts';
import { isGuess } from '../../server/purpose.ts';
import type { CaseOptions, Run } from '../../server/run-state.ts';
import { runScenario } from '../../server/run.ts';
import { sleep } from '../../server/timeouts.ts';
import { captureResponse } from './capture.ts';
import { groupStacks } from './groups.ts';
import type { ServerProcess } from './processes.ts';
import { catchesSignal, serverProcessesOf } from './processes.ts';
import type { DumpTools } from './runtimes.ts';
import { preventCoreFile, rulesOutLockWaits, RUNTIMES } from './runtimes.ts';
import type { Stack } from './stacks.ts';

/** The time that a repeated request gets to reach the place where it blocks. */
const REQUEST_MS = 300;

/** A server with more worker processes than this runs the same code in the others. */
const PROCESSES_MAX = 4;

function hasStalled(outcome: ServerOutcome, { stalls, faults }: Run): boolean {
  const { failures, deadNode, unanswered, stalledTurn, mayBeDamaged, undecided } = outcome;
  if (failures.some(({ kind }) => kind === 'liveness')) return true;
  if ((unanswered ?? stalledTurn ?? mayBeDamaged) !== undefined) return true;
  if (undecided === undefined) return false;
  // A restart may hang, and the campaign's deadline or an interrupt may have ended the wait.
  const { supervisors } = faults.effects;
  return deadNode?.failure.kind === 'liveness' || stalls.find(0, supervisors, false) !== null;
}

/**
 * A handler often returns when its client gives up, and would be missing from the dump. The returned function
 * sends the last request that has failed to each node. No history records it.
 */
function newRepeater(run: Run, connections: Connections, signal: AbortSignal): () => Promise<void> {
  const { definition, cluster, driver, options } = run;
  const failed = pairEvents(driver.history).findLast(({ outcome }) => outcome !== 'ok')?.input;
  let clientId = 2 * FIRST_PROBE_PROCESS;
  return async () => {
    if (failed === undefined) return;
    const { key } = failed;
    const request =
      typeof key === 'string' ? { ...failed, key: (options.prefix ?? '') + key } : failed;
    for (let node = 0; node < cluster.mainCount; node++) {
      const client = { clientId: clientId++, attempt: 1 };
      connections
        .use(client.clientId, cluster.nodeAt(node), signal, (target) =>
          definition.perform({ ...client, ...target }, request),
        )
        .catch(() => undefined);
    }
    await sleep(REQUEST_MS);
  };
}

class NodeDump {
  readonly processes: readonly ServerProcess[];
  readonly stacks: Stack[] = [];
  readonly notes = new Set<string>();
  /** The number of processes whose dump shows that no thread waits for a mutex. */
  #lockFree = 0;
  readonly #node: RunningNode;
  readonly #cluster: Cluster;

  constructor(node: RunningNode, cluster: Cluster) {
    this.#node = node;
    this.#cluster = cluster;
    // Children come first, because the exit of a parent ends them.
    const pids = node.program.tree?.scan().reverse() ?? [];
    this.processes = serverProcessesOf(pids).slice(0, PROCESSES_MAX);
    if (!this.processes.some(({ isStopped }) => isStopped)) return;
    this.notes.add('A signal had stopped its process, which linlab resumed for this dump.');
    node.program.resume();
  }

  /** The processes share their output, so they take turns. Never rejects. */
  async take(
    runtimes: readonly ServerProcess['runtime'][],
    repeatRequest: DumpTools['repeatRequest'],
  ): Promise<void> {
    const { program, address } = this.#node;
    const { network, waits } = this.#cluster;
    for (const { pid, runtime: name } of this.processes) {
      if (!runtimes.includes(name)) continue;
      const runtime = RUNTIMES[name];
      const timeout = AbortSignal.timeout(waits.threadDump);
      const tools = { commandPrefix: network.commandPrefix(address.id), repeatRequest, timeout };
      const dump = catchesSignal(pid, runtime.signal)
        ? await captureResponse({ ...runtime, pid, log: program.outputLog, timeout })
            .then((response) => runtime.fetch?.(response, tools) ?? response)
            .catch(() => '')
        : '';
      const stacks = runtime.parse(dump);
      for (const stack of stacks) this.stacks.push(stack);
      if (rulesOutLockWaits(runtime, dump)) this.#lockFree++;
      if (this.#lockFree === this.processes.length) this.notes.add('No thread waited for a mutex.');
      if (stacks.length === 0)
        this.notes.add(`Its ${runtime.title} process gave no dump. ${runtime.advice}.`);
      else
        program.outputLog.threads += `linlab: ${runtime.title} process ${String(pid)}\n${dump}\n`;
    }
  }
}

async function dumpThreads(run: Run): Promise<ThreadDump[]> {
  const { definition, cluster } = run;
  const nodes = cluster.nodes.map((_, index) => new NodeDump(cluster.nodeAt(index), cluster));
  const processes = nodes.flatMap((node) => node.processes);
  if (processes.length === 0) return [];
  for (const { pid, runtime } of processes) if (runtime === 'go') preventCoreFile(pid);
  const connections = new Connections(definition, cluster.shared);
  const requests = new AbortController();
  setMaxListeners(0, requests.signal);
  const repeatRequest = newRepeater(run, connections, requests.signal);
  // The inspectors of Node.js may all need the same port.
  for (const node of nodes) await node.take(['node'], repeatRequest);
  if (processes.some(({ runtime }) => runtime !== 'node')) await repeatRequest();
  // The end of a Go process could unblock its peers, so those come last and get their signals together.
  for (const runtimes of [['java', 'python'], ['go']] as const)
    await Promise.all(nodes.map((node) => node.take(runtimes, repeatRequest)));
  requests.abort();
  await connections.abandon();
  return nodes.flatMap(({ stacks, notes }, replica) =>
    stacks.length + notes.size === 0
      ? []
      : { replica, groups: groupStacks(stacks, resolve(definition.cwd ?? '.')), notes: [...notes] },
  );
}

/** Like `runScenario`, and adds `threadDumps` to a stall. No output shows a guess, so it gets none. */
export async function runWithThreadDumps(
  definition: ProcessDefinition,
  cluster: Cluster,
  scenario: Scenario,
  options: CaseOptions,
): Promise<ServerOutcome> {
  let run = null as Run | null;
  const outcome = await runScenario(definition, cluster, scenario, {
    ...options,
    onStart(started) {
      run = started;
      options.onStart?.(started);
    },
  });
  if (!hasProc || run === null || isGuess(options) || !hasStalled(outcome, run)) return outcome;
  // Missing evidence must not hide the failure.
  const threadDumps = await dumpThreads(run).catch(() => []);
  return threadDumps.length === 0 ? outcome : { ...outcome, threadDumps };
}
