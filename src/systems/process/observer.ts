// Watches a cluster during a run: its leader, the state of its nodes and their log lines.

import type { LeaderChange } from '../../lab/run/observations.ts';
import type { RunOutcome } from '../../lab/run/outcome.ts';
import type { RunClock } from '../shared/clients.ts';
import { Monitor } from '../shared/monitor.ts';
import type { Triggers } from '../shared/triggers.ts';
import type { Cluster } from './cluster.ts';
import type { Connections } from './connections.ts';
import { formatError } from './connections.ts';
import type { NodeState, ProcessDefinition } from './definition.ts';
import { OPERATION_TIMEOUT_MS, sleep } from './timeouts.ts';

const STATE_INTERVAL_MS = 50;
const LEADER_INTERVAL_MS = 150;
/** Identifies the connections that fetch the state. Clients have non-negative numbers. */
const OBSERVER = -1;

export class ClusterObserver {
  readonly monitor: Monitor<[nodes: readonly NodeState<unknown>[]]>;
  readonly #definition: ProcessDefinition;
  readonly #cluster: Cluster;
  readonly #connections: Connections;
  readonly #triggers: Triggers;
  readonly #clock: RunClock;
  readonly #leaders: LeaderChange[] = [{ atMs: 0, replica: 0 }];
  #lastLeader = 0;
  #reigns = 1;
  readonly #previous = new Map<number, unknown>();
  /** The last error of `state` by node name. Null once the node has returned its state. */
  readonly #stateErrors = new Map<string, string | null>();
  #isStopped = false;
  #sampling: Promise<void> = Promise.resolve();

  constructor(
    definition: ProcessDefinition,
    cluster: Cluster,
    connections: Connections,
    triggers: Triggers,
    clock: RunClock,
  ) {
    this.monitor = new Monitor(definition, triggers);
    this.#definition = definition;
    this.#cluster = cluster;
    this.#connections = connections;
    this.#triggers = triggers;
    this.#clock = clock;
  }

  start(pollMs = LEADER_INTERVAL_MS): void {
    const { leader, state } = this.#definition;
    this.#cluster.onLine = (index, line) =>
      this.monitor.checkLine(this.#clock.nowMs(), index, line);
    if (leader !== undefined) void this.#watchLeader(pollMs);
    if (state !== undefined) this.#sampling = this.#watchState(state);
  }

  /** Takes a last sample of the state, and stops. */
  async stop(): Promise<void> {
    this.#isStopped = true;
    this.#cluster.onLine = null;
    await this.#sampling;
  }

  /** Forgets the state of a node that has lost its data. */
  forget(index: number): void {
    this.#previous.delete(index);
  }

  async #watchLeader(pollMs: number): Promise<void> {
    for (await sleep(pollMs); !this.#isStopped; await sleep(pollMs)) {
      // An error says nothing about the leader, because faults make the callback's requests fail.
      const replica = await this.#cluster.probeLeader().catch(() => undefined);
      if (this.#isStopped || replica === undefined || replica === this.#leaders.at(-1)?.replica)
        continue;
      const atMs = this.#clock.nowMs();
      this.#leaders.push({ atMs, replica });
      if (replica === null || replica === this.#lastLeader) continue;
      this.#lastLeader = replica;
      this.#reigns++;
      this.#triggers.record({ event: 'leads', replica }, atMs);
    }
  }

  async #watchState(state: NonNullable<ProcessDefinition['state']>): Promise<void> {
    while (!this.#isStopped) {
      await this.#sample(state);
      await sleep(STATE_INTERVAL_MS);
    }
    await this.#sample(state);
  }

  async #sample(fetchState: NonNullable<ProcessDefinition['state']>): Promise<void> {
    const { timeoutMs = OPERATION_TIMEOUT_MS } = this.#definition;
    const samples = Array.from({ length: this.#cluster.mainCount }, async (_, index) => {
      const node = this.#cluster.nodeAt(index);
      const { group } = node.program;
      try {
        const state = await this.#connections.use(
          OBSERVER,
          node,
          AbortSignal.timeout(timeoutMs),
          fetchState,
        );
        // The node was killed in the meantime, and may since have lost this state.
        if (node.program.group !== group) return [];
        const previous = this.#previous.get(index);
        this.#previous.set(index, state);
        this.#stateErrors.set(node.name, null);
        this.monitor.recordState(this.#clock.nowMs(), index, state);
        return [{ name: node.name, id: node.address.id, state, previous }];
      } catch (error) {
        if (this.#stateErrors.get(node.name) !== null)
          this.#stateErrors.set(node.name, formatError(error));
        this.monitor.recordState(this.#clock.nowMs(), index, { status: 'no response' });
        return [];
      }
    });
    const nodes = (await Promise.all(samples)).flat().sort((left, right) => left.id - right.id);
    if (nodes.length === 0) return;
    this.monitor.check(this.#clock.nowMs(), [nodes], (show) => {
      const texts = nodes.map(({ name, state, previous }) => {
        const hasChanged = previous !== undefined && show(previous) !== show(state);
        return `${name} has ${show(state)}${hasChanged ? ` and had ${show(previous)} before` : ''}`;
      });
      return texts.join('; ');
    });
  }

  outcome(): Pick<
    RunOutcome,
    'marks' | 'states' | 'stateChanges' | 'undecided' | 'reigns' | 'leaders'
  > {
    const { leader } = this.#definition;
    const [name, error] = [...this.#stateErrors].find(([, text]) => text !== null) ?? [];
    return {
      ...this.monitor.outcome(),
      ...(name === undefined
        ? {}
        : { undecided: `\`state\` never succeeded on ${name}: ${String(error)}` }),
      ...(leader === undefined
        ? { reigns: null }
        : { reigns: this.#reigns, leaders: this.#leaders }),
    };
  }
}
