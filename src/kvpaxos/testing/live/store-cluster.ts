// Defines the replicas of a scenario as a server system, and starts them on the host of all real
// servers. Each link has its own proxy, which knows the boundaries of ZeroMQ messages.

import { randomInt } from 'node:crypto';
import { NO_MODEL } from '../../../lab/run/operations.ts';
import type { Attention } from '../../../lab/run/watch.ts';
import type { Scenario } from '../../../lab/scenario/scenario.ts';
import { clusterSize } from '../../../lab/scenario/size.ts';
import type { ClaimedPorts } from '../../../platform/ports.ts';
import { claimPorts, HOST } from '../../../platform/ports.ts';
import type { OwnLink } from '../../../systems/real/proxy-network.ts';
import { ProxyNetwork } from '../../../systems/real/proxy-network.ts';
import { openRealPlatform } from '../../../systems/real/real-platform.ts';
import { Cluster } from '../../../systems/server/cluster.ts';
import type { ClusterNode, ProcessDefinition } from '../../../systems/server/definition.ts';
import type { Platform } from '../../../systems/server/platform.ts';
import { createOperations } from '../../../systems/operations.ts';
import type { ReplicaConfig } from '../../runtime/config.ts';
import type { ChangedSettings } from '../faults.ts';
import { Leaders, LISTENS } from './leaders.ts';
import type { Party } from './message-faults.ts';
import { MessageFaults } from './message-faults.ts';

/** The time for a replica to start, and for a new cluster to elect a leader. */
export const READY_WITHIN_MS = 30_000;

/** The client library gives up long before this, so that its own account of the outcome is checked. */
const OPERATION_TIMEOUT_MS = 600_000;

const endpointAt = (port = 0): string => `tcp://${HOST}:${String(port)}`;

export interface ReplicaProgram {
  /** The name of the system. */
  readonly name: string;
  /** The bundle of `process-main.ts` with the system's rules. */
  readonly file: string;
}

export class StoreCluster {
  readonly id = randomInt(1, 2 ** 32)
    .toString(16)
    .padStart(16, '0');
  readonly size: number;
  readonly leaders = new Leaders();
  readonly messages: MessageFaults;
  /** A run adds its clients and custom faults. The store has its own final checks, so the host sends no probes. */
  readonly definition: Omit<ProcessDefinition, 'perform'>;
  readonly #program: ReplicaProgram;
  readonly #scenario: Scenario;
  /** The ports of the proxies to each replica, by caller. The replica's own position is that of the clients. */
  readonly #proxies: ClaimedPorts[] = [];
  readonly #configs = new Map<number, ReplicaConfig>();

  constructor(program: ReplicaProgram, scenario: Scenario) {
    this.#program = program;
    this.#scenario = scenario;
    this.size = clusterSize(scenario);
    this.messages = new MessageFaults(scenario.seed);
    this.definition = {
      name: program.name,
      model: NO_MODEL,
      operations: createOperations({}, NO_MODEL),
      strict: false,
      nodes: this.size,
      role: 'r',
      ports: ['client', 'peer'],
      command: (node) => this.#commandFor(node),
      ready: LISTENS,
      readyWithinMs: READY_WITHIN_MS,
      timeoutMs: OPERATION_TIMEOUT_MS,
      leader: () => this.leaders.current,
    };
  }

  /** Resolves when a replica leads. Stopping the result releases everything. Rejects with a `HostError`. */
  async start(attention: Attention = {}): Promise<Cluster> {
    const definition = { ...this.definition, perform: () => null };
    const cluster = await Cluster.startOn(definition, await this.#open(definition), attention);
    try {
      await cluster.attend(async () => void (await cluster.leader(READY_WITHIN_MS)), attention);
    } catch (error) {
      await cluster.stop();
      throw error;
    }
    return cluster;
  }

  async #open(definition: ProcessDefinition): Promise<Platform> {
    const platform = await openRealPlatform(definition, new Set());
    const release = async (): Promise<void> => {
      for (const ports of this.#proxies) await ports.release();
      await platform.release();
    };
    try {
      while (this.#proxies.length < this.size) this.#proxies.push(await claimPorts(this.size));
    } catch (error) {
      await release();
      throw error;
    }
    return {
      ...platform,
      release,
      createNetwork: (layout, running) =>
        new ProxyNetwork(layout, running, { links: this.#links() }),
      createNode: (settings) =>
        platform.createNode({
          ...settings,
          onLine: (line) => this.leaders.read(settings.id, line),
          onChange: () => {
            this.leaders.forget(settings.id);
            settings.onChange();
          },
        }),
    };
  }

  #links(): OwnLink[] {
    return this.#proxies.flatMap(({ ports }, node) =>
      ports.map((port, position): OwnLink => {
        const caller = position === node ? null : position;
        const portName = caller === null ? 'client' : 'peer';
        return { caller, node, port, portName, newPlanner: this.messages.newPlanner };
      }),
    );
  }

  /** Returns the address at which a replica or the clients reach replica `to`. */
  endpoint(from: Party, to: number): string {
    return endpointAt(this.#proxies[to]?.ports[from ?? to]);
  }

  /** Returns the configuration of a replica that has been started. */
  configOf(replica: number): ReplicaConfig {
    return this.#configs.get(replica) as ReplicaConfig;
  }

  /** The settings apply from the replica's next start. */
  changeSettings(replica: number, changed: ChangedSettings): void {
    const config = this.configOf(replica);
    this.#configs.set(replica, { ...config, settings: { ...config.settings, ...changed } });
  }

  /** Returns the command that runs a replica on an existing directory. */
  commandOf(config: ReplicaConfig): [file: string, ...args: string[]] {
    return [process.execPath, this.#program.file, JSON.stringify(config)];
  }

  #commandFor({ id, dir, ports }: ClusterNode): string[] {
    if (this.#configs.has(id)) return this.commandOf(this.configOf(id));
    const { replicas, cluster: { quorums, settings } = {} } = this.#scenario;
    this.#configs.set(id, {
      cluster: this.id,
      replica: id,
      dir,
      replicas: Array.from({ length: this.size }, (_, other) => ({
        id: other,
        peer: other === id ? endpointAt(ports['peer']) : this.endpoint(id, other),
        client: this.endpoint(null, other),
      })),
      voters: [...Array(replicas).keys()],
      listen: { peer: endpointAt(ports['peer']), client: endpointAt(ports['client']) },
      ...(quorums && { quorums }),
      ...(settings && { settings }),
    });
    return [...this.commandOf(this.configOf(id)), '--init'];
  }
}
