// The cluster for a live run: a temporary directory, one process per replica, and proxies between
// the replicas. All of these are cleaned up even if the run fails.

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { readFile, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Scenario } from '../../../lab/scenario/scenario.ts';
import type { Ballot } from '../../protocol/ballot.ts';
import { compareBallots } from '../../protocol/ballot.ts';
import type { ReplicaConfig } from '../../runtime/config.ts';
import { formatLearner, formatReplica } from '../../runtime/bootstrap.ts';
import { LabReplica } from './lab-replica.ts';
import { Links } from './links.ts';
import { LAB_FILE_OPTIONS } from './process-main.ts';
import type { ReplicaProcessPool } from './process-pool.ts';
import type { ChangedSettings } from '../faults.ts';

export interface ReplicaIncident {
  readonly replica: number;
  readonly atMs: number;
  readonly detail: string;
}

const ANY_PORT = 'tcp://127.0.0.1:*';

function portOf(endpoint: string): number {
  return Number(/\d+$/.exec(endpoint)?.[0] ?? 0);
}

export class LabCluster {
  readonly cluster: string;
  readonly size: number;
  readonly links: Links;
  readonly replicas: readonly LabReplica[];
  /** Unexpected exits of replica processes. */
  readonly unexpectedExits: ReplicaIncident[] = [];
  /** Cases in which a process opened a data directory that it should have rejected. */
  readonly ownershipViolations: ReplicaIncident[] = [];
  readonly #directory: string;
  readonly #onExit = (): void => this.#cleanUp();

  private constructor(
    directory: string,
    cluster: string,
    links: Links,
    size: number,
    spares: ReplicaProcessPool,
  ) {
    this.#directory = directory;
    this.cluster = cluster;
    this.links = links;
    this.size = size;
    this.replicas = Array.from({ length: size }, (_, id) => this.#newReplica(id, spares));
    process.once('exit', this.#onExit);
  }

  #newReplica(id: number, spares: ReplicaProcessPool): LabReplica {
    return new LabReplica({
      id,
      spares,
      configFile: this.configFile(id),
      onListening: ({ peer, client }) => this.links.setPorts(id, portOf(peer), portOf(client)),
      onUnexpectedExit: (detail) =>
        this.unexpectedExits.push({ replica: id, atMs: performance.now(), detail }),
    });
  }

  /** Returns the path of a replica's configuration file. */
  configFile(id: number): string {
    return join(this.#directory, `r${String(id)}.json`);
  }

  /** Starts a new cluster for a scenario. Resolves when every replica is listening. */
  static async start(
    scenario: Scenario,
    size: number,
    spares: ReplicaProcessPool,
  ): Promise<LabCluster> {
    const directory = mkdtempSync(join(tmpdir(), 'linlab-live-'));
    const links = await Links.open(size, scenario.seed, scenario.noise);
    const digits = Math.floor(Math.random() * 0xffff_ffff) + 1;
    const cluster = digits.toString(16).padStart(16, '0');
    const instance = new LabCluster(directory, cluster, links, size, spares);
    try {
      await Promise.all(instance.replicas.map(({ id }) => instance.#format(id, scenario)));
      await Promise.all(instance.replicas.map((replica) => replica.start()));
    } catch (error) {
      await instance.stop();
      throw error;
    }
    return instance;
  }

  async #format(id: number, { replicas, cluster: plan }: Scenario): Promise<void> {
    const addresses = Array.from({ length: this.size }, (_, other) => ({
      id: other,
      peer: this.links.endpoint(id, other),
      client: this.links.endpoint(null, other),
    }));
    const config: ReplicaConfig = {
      cluster: this.cluster,
      replica: id,
      dir: join(this.#directory, `r${String(id)}`),
      replicas: addresses,
      voters: Array.from({ length: replicas }, (_, voter) => voter),
      listen: { peer: ANY_PORT, client: ANY_PORT },
      ...(plan?.quorums === undefined ? {} : { quorums: plan.quorums }),
      ...(plan?.settings === undefined ? {} : { settings: plan.settings }),
    };
    writeFileSync(this.configFile(id), JSON.stringify(config));
    await (id < replicas
      ? formatReplica(config, LAB_FILE_OPTIONS)
      : formatLearner(config, LAB_FILE_OPTIONS));
  }

  /** Edits the configuration file of a stopped replica. */
  async changeSettings(id: number, changed: ChangedSettings): Promise<void> {
    const config = JSON.parse(await readFile(this.configFile(id), 'utf8')) as ReplicaConfig;
    const settings = { ...config.settings, ...changed };
    await writeFile(this.configFile(id), JSON.stringify({ ...config, settings }));
  }

  get terms(): number {
    return this.replicas.reduce((sum, { terms }) => sum + terms, 0);
  }

  /** Returns the running leader with the highest ballot, or null if there is no leader. */
  leader(): number | null {
    return this.#findHighestBallot(({ leaderBallot, isRunning }) =>
      isRunning ? leaderBallot : null,
    );
  }

  /** Returns the most recent leader other than the current leader, or null if there is none. */
  oldLeader(): number | null {
    const leader = this.leader();
    return this.#findHighestBallot(({ id, lastLeaderBallot }) =>
      id === leader ? null : lastLeaderBallot,
    );
  }

  /**
   * Returns the ID of the replica for which `ballotOf` is highest, or null if no replica has a
   * ballot.
   */
  #findHighestBallot(ballotOf: (replica: LabReplica) => Ballot | null): number | null {
    let best: { readonly id: number; readonly ballot: Ballot } | null = null;
    for (const replica of this.replicas) {
      const ballot = ballotOf(replica);
      if (ballot === null) continue;
      if (best === null || compareBallots(ballot, best.ballot) > 0)
        best = { id: replica.id, ballot };
    }
    return best?.id ?? null;
  }

  #cleanUp(): void {
    for (const { pid } of this.replicas) {
      try {
        if (pid !== undefined) process.kill(pid, 'SIGKILL');
      } catch {
        // The process has already exited.
      }
    }
    rmSync(this.#directory, { recursive: true, force: true });
  }

  /** Stops every process and proxy and deletes the temporary directory. Safe to call twice. */
  async stop(): Promise<void> {
    await Promise.all(this.replicas.map((replica) => replica.kill()));
    await this.links.close();
    this.#cleanUp();
    process.removeListener('exit', this.#onExit);
  }
}
