// Starts and stops the server processes of a system, each with its own directory and ports. A
// cluster serves many runs and cleans up all its processes, even after an error.

import { existsSync, mkdirSync, mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { RunLog } from '../../lab/run/log.ts';
import { HostError } from '../../lab/run/system.ts';
import type {
  TargetNode,
  NodeAddress,
  PreparedFault,
  ProcessDefinition,
  ProcessNode,
} from './definition.ts';
import { FAILOVER_MS } from './definition.ts';
import { withCallbackTimeout } from './timeouts.ts';
import type { NodeProcesses } from './socket-owners.ts';
import { hasForeignListener } from './socket-owners.ts';
import { Clock } from './clock.ts';
import type { Disks } from './disks.ts';
import { fallbackFolder } from './faketime.ts';
import { Watchdog } from '../../platform/watchdog.ts';
import { ProxyNetwork } from './proxy-network.ts';
import { linkFolder } from './mount-namespace.ts';
import { NamespaceNetwork } from './namespaces/network.ts';
import type { Network } from './network.ts';
import type { ClaimedPorts } from '../../platform/ports.ts';
import { claimPorts } from '../../platform/ports.ts';
import type { Preparation } from './preparation.ts';
import { prepareFaults, unsupportedFaultError } from './preparation.ts';
import { Program } from './program.ts';
import { encodeForShell, fillTemplate } from './template.ts';

const READY_WITHIN_MS = 20_000;
const POLL_INTERVAL_MS = 10;

/** The timeout for a single readiness or leader probe. Failed probes are retried. */
const PROBE_TIMEOUT_MS = 1000;

const LEADER_WITHIN_MS = 5000;

/** A node that does not read the faked clock within this time is assumed never to read it. */
const CLOCK_READ_TIMEOUT_MS = 2000;

export interface RunningNode {
  readonly address: NodeAddress;
  readonly dir: string;
  readonly program: Program;
  /** Null unless the cluster was prepared for clock faults. */
  readonly clock: Clock | null;
  /**
   * True if the node's port is served by a process that does not descend from the node's command.
   * linlab cannot kill or pause such a server.
   */
  hasForeignServer: boolean;
}

export function sleep(ms: number): Promise<void> {
  return new Promise((resume) => setTimeout(resume, ms));
}

export class Cluster {
  readonly nodes: readonly RunningNode[];
  readonly #definition: ProcessDefinition;
  readonly #claimedPorts: ClaimedPorts;
  readonly #watchdog: Watchdog;
  /** The network between the nodes, where network faults are injected. */
  readonly network: Network;
  /** The nodes' private disks. Null unless the cluster was prepared for disk faults. */
  readonly disks: Disks | null;
  /** Whether the `failover` callback has been called. */
  hasFailedOver = false;
  /** The ID of the node that has index 0 in the scenario. */
  #firstNodeId = 0;

  private constructor(
    definition: ProcessDefinition,
    claimedPorts: ClaimedPorts,
    directory: string,
    watchdog: Watchdog,
    { faketime, disks, prefix }: Preparation,
  ) {
    this.#definition = definition;
    this.#claimedPorts = claimedPorts;
    this.#watchdog = watchdog;
    this.disks = disks;
    const { nodes: size = 1, ports: names = ['port'] } = definition;
    const layout = {
      size,
      names,
      ports: claimedPorts.ports,
      scenarioIndexOf: (id: number) => this.#scenarioIndexOf(id),
    };
    this.network =
      definition.network === 'namespaces'
        ? new NamespaceNetwork(layout, disks?.pid ?? null)
        : new ProxyNetwork(layout, () => this.#runningNodes());
    const { addresses, peerAddresses } = this.network;
    this.nodes = addresses.map((address) => {
      const dir = disks ? linkFolder(disks, address.id) : join(directory, `n${String(address.id)}`);
      const clock = faketime && new Clock(join(faketime.folder, `clock${String(address.id)}`));
      const environment = { ...faketime?.environment, ...clock?.environment };
      const program = this.#createProgram(
        { ...address, dir, nodes: peerAddresses },
        environment,
        prefix,
      );
      return { address, dir, program, clock, hasForeignServer: false };
    });
  }

  /**
   * Starts new processes that support the faults in `prepared`. Resolves when all nodes are ready,
   * or rejects with a HostError.
   */
  static async start(
    definition: ProcessDefinition,
    prepared: ReadonlySet<PreparedFault> = new Set(),
  ): Promise<Cluster> {
    const { nodes = 1, ports = ['port'], cwd, name } = definition;
    if (cwd && !existsSync(cwd)) {
      throw new HostError(
        'process-died',
        `${name}: \`cwd\` must be an existing directory, but is ${cwd}`,
      );
    }
    const portCount = nodes * ports.length;
    const claimedPorts = await claimPorts(nodes === 1 ? portCount : 2 * portCount);
    const directory = mkdtempSync(join(tmpdir(), 'linlab-process-'));
    const watchdog = new Watchdog(directory, fallbackFolder(directory));
    const preparation = await prepareFaults(prepared, directory, definition).catch(
      async (error: unknown) => {
        await watchdog.finish();
        await claimedPorts.release();
        throw error;
      },
    );
    const cluster = new Cluster(definition, claimedPorts, directory, watchdog, preparation);
    try {
      await cluster.network.open();
      for (const node of cluster.nodes) cluster.launch(node);
      await Promise.all(cluster.nodes.map((node) => cluster.untilReady(node)));
      await Promise.all(cluster.nodes.map((node) => cluster.#verifyClockIsRead(node)));
      for (const node of cluster.nodes) {
        node.hasForeignServer = await hasForeignListener(
          node.program.tree?.scan() ?? [],
          node.address.port,
        );
      }
    } catch (error) {
      await cluster.stop();
      throw error;
    }
    return cluster;
  }

  #createProgram(
    node: ProcessNode,
    environment: NodeJS.ProcessEnv,
    prefix: readonly string[],
  ): Program {
    const { command, cwd } = this.#definition;
    const { ports, url, host, port, id, dir } = node;
    return new Program({
      command: () =>
        typeof command === 'string'
          ? fillTemplate(command, { ...ports, url, host, port, id, dir }, encodeForShell)
          : command(node),
      cwd,
      environment,
      commandPrefix: [...this.network.commandPrefix(id), ...prefix],
      onChange: () => this.#onChange(id),
    });
  }

  #runningNodes(): NodeProcesses[] {
    return this.nodes.flatMap(({ address: { id }, program: { group, tree } }) =>
      group === null ? [] : [{ node: id, group, pids: tree?.pids ?? [] }],
    );
  }

  #onChange(id: number): void {
    if (this.nodes[id]?.program.group === null) this.network.ended?.(id);
    else this.network.started?.(id);
    this.#watchdog.track(
      this.#runningNodes().map(({ group }) => group),
      this.nodes.map(({ program }) => program.tag),
    );
  }

  /** Creates a node's data directory if necessary and starts its process. */
  launch({ address, dir, program }: RunningNode): void {
    mkdirSync(this.disks?.folderOf(address.id) ?? dir, { recursive: true });
    program.start();
  }

  /**
   * Waits until a node is ready for requests. Rejects with a HostError if the node exits or the
   * wait times out.
   */
  async untilReady(
    { address, program }: RunningNode,
    readyWithinMs = this.#definition.readyWithinMs ?? READY_WITHIN_MS,
  ): Promise<void> {
    const { name } = this.#definition;
    const deadline = performance.now() + readyWithinMs;
    let notReadyReason: string | null = null;
    do {
      if (notReadyReason !== null) await sleep(POLL_INTERVAL_MS);
      const { exitReason } = program;
      if (exitReason !== null) {
        throw this.#startupError(
          'process-died',
          `${name}: node ${String(address.id)} exited ${exitReason}`,
          program,
        );
      }
      notReadyReason = await withCallbackTimeout(
        readyWithinMs + PROBE_TIMEOUT_MS,
        '`ready`',
        this.#whyNotReady(address, program),
      ).catch(({ message }: Error) => message);
      if (notReadyReason === null) {
        // If the server runs as a daemon, it has detached by now. Find its PID, which the proxies
        // need to tell which node opened a connection.
        program.tree?.scan();
        return;
      }
    } while (performance.now() < deadline);
    const text = `${name}: node ${String(address.id)} was not ready within ${String(readyWithinMs)} ms: ${notReadyReason}`;
    throw this.#startupError('timeout', text, program);
  }

  /**
   * Verifies that a node reads the faked clock. Clock faults have no effect on programs that bypass
   * libc.
   */
  async #verifyClockIsRead(node: RunningNode): Promise<void> {
    const { clock } = node;
    clock?.shift(0);
    const deadline = performance.now() + CLOCK_READ_TIMEOUT_MS;
    while (clock?.wasRead === false) {
      if (performance.now() > deadline) {
        const reason = `${this.#definition.name} does not read the wall clock through libc while it runs (typical of Go programs and of servers that use only the monotonic clock)`;
        throw unsupportedFaultError('clock', reason, 'leave this fault out');
      }
      await this.#sendProbeRead(node);
      await sleep(POLL_INTERVAL_MS);
    }
  }

  /** Sends a read-only operation to a node, to prompt the node to read its clock. */
  async #sendProbeRead({ address }: RunningNode): Promise<void> {
    const { operations, perform } = this.#definition;
    const samples = operations.kinds.map((kind) => operations.draw(kind, 0, 0));
    const read = samples.find((operation) => operations.isReadOnly(operation));
    const signal = AbortSignal.timeout(PROBE_TIMEOUT_MS);
    if (read === undefined) return;
    await withCallbackTimeout(
      PROBE_TIMEOUT_MS,
      '`perform`',
      perform({ ...address, signal }, read),
    ).catch(() => undefined);
  }

  #startupError(code: string, summary: string, program: Program): HostError {
    const advice =
      'Try running the command manually. It must stay in the foreground and listen on the host and port that linlab assigns.';
    return new HostError(
      code,
      `${summary}\ncommand: ${program.commandLine}\n${program.lastLines()}\n${advice}`,
    );
  }

  async #whyNotReady(address: NodeAddress, { output }: Program): Promise<string | null> {
    const { host, port, url } = address;
    if (!(await this.network.accepts(address.id)))
      return `nothing accepts connections at ${host}:${String(port)}`;
    const { ready } = this.#definition;
    if (ready === undefined) return null;
    if (ready instanceof RegExp) {
      return output.search(ready) >= 0 ? null : `its output does not match ${String(ready)}`;
    }
    const signal = AbortSignal.timeout(PROBE_TIMEOUT_MS);
    try {
      if (typeof ready === 'function') {
        return (await ready({ ...address, signal })) === false ? '`ready` returned false' : null;
      }
      const { ok, status } = await fetch(new URL(ready, url), { signal });
      return ok ? null : `GET ${ready} returned status ${String(status)}`;
    } catch (error) {
      return error instanceof Error ? error.message : String(error);
    }
  }

  /**
   * Returns the addresses of all nodes for an adapter callback, with a signal that aborts after
   * `timeoutMs`.
   */
  targets(timeoutMs: number): TargetNode[] {
    const signal = AbortSignal.timeout(timeoutMs);
    return this.nodes.map(({ address }) => ({ ...address, signal }));
  }

  /**
   * Renumbers the nodes so that the current leader has scenario index 0. A scenario then has the
   * same meaning in every run. Rejects with a HostError if no leader is found in time.
   */
  async renumberFromLeader(withinMs?: number): Promise<void> {
    this.#firstNodeId = await this.#leaderId(withinMs);
  }

  /**
   * Prepares a used cluster for another run. Waits for all nodes before finding the leader, because
   * a node that is still recovering may trigger an election.
   */
  async prepareNextRun(withinMs: number): Promise<void> {
    const shouldProbe = this.nodes.length > 1 && !(this.#definition.ready instanceof RegExp);
    if (shouldProbe) await Promise.all(this.nodes.map((node) => this.untilReady(node, withinMs)));
    await this.renumberFromLeader(withinMs);
  }

  /**
   * Returns the node with the given scenario index. Scenarios number the nodes starting from the
   * initial leader.
   */
  nodeAt(index: number): RunningNode {
    return this.nodes[(this.#firstNodeId + index) % this.nodes.length] as RunningNode;
  }

  /** Converts a node ID to its index in the scenario, where the initial leader is 0. */
  #scenarioIndexOf(id: number): number {
    return (id - this.#firstNodeId + this.nodes.length) % this.nodes.length;
  }

  /** Returns the scenario index of the current leader. */
  async leader(): Promise<number> {
    return this.#scenarioIndexOf(await this.#leaderId());
  }

  /**
   * Polls the `leader` callback until it returns a node ID. Rejects with a HostError on timeout.
   */
  async #leaderId(
    withinMs = Math.max(LEADER_WITHIN_MS, 2 * (this.#definition.failoverMs ?? 0)),
  ): Promise<number> {
    const { leader, name } = this.#definition;
    if (leader === undefined) return 0;
    const deadline = performance.now() + withinMs;
    let reason: unknown = '`leader` kept returning null';
    while (performance.now() < deadline) {
      try {
        const leaderId = await withCallbackTimeout(
          withinMs + PROBE_TIMEOUT_MS,
          '`leader`',
          leader(this.targets(PROBE_TIMEOUT_MS)),
        );
        if (leaderId !== null) {
          if (this.nodes[leaderId] !== undefined) return leaderId;
          reason = `\`leader\` must return null or a node id below ${String(this.nodes.length)}, but returned ${String(leaderId)}`;
        }
      } catch (error) {
        reason = error;
      }
      await sleep(POLL_INTERVAL_MS);
    }
    throw new HostError('timeout', `${name}: could not determine the leader: ${String(reason)}`);
  }

  /**
   * Schedules the `failover` callback to run after `failoverMs`. Call the returned function when
   * the leader is back: it cancels the failover, or waits for a failover that has already started.
   */
  scheduleFailover(): () => Promise<void> {
    const { failover, failoverMs = FAILOVER_MS, name } = this.#definition;
    const runFailover = async (): Promise<void> => {
      if (failover === undefined || this.hasFailedOver) return;
      this.hasFailedOver = true;
      const { outputLog } = this.nodeAt(0).program;
      outputLog.append(this, 'linlab: calling `failover` to promote another node\n');
      await failover({
        lost: this.#firstNodeId,
        nodes: this.targets(LEADER_WITHIN_MS),
        peers: this.network.peerAddresses,
      });
    };
    let failoverResult: Promise<string | void> = Promise.resolve();
    const timer = setTimeout(() => void (failoverResult = runFailover().catch(String)), failoverMs);
    return async () => {
      clearTimeout(timer);
      const problem = await failoverResult;
      if (problem !== undefined)
        throw new Error(`${name}: the \`failover\` callback failed: ${problem}`);
    };
  }

  /**
   * Returns the nodes' output since the last `clearLog` call. `msAt` converts a `performance.now()`
   * timestamp to time since the run started.
   */
  log(msAt: (ms: number) => number): RunLog {
    const outputLogs = this.nodes.map(({ program }) => program.outputLog);
    const log = outputLogs.flatMap(({ lines }, id) =>
      lines.map(({ atMs, text }) => {
        return { replica: this.#scenarioIndexOf(id), atMs: msAt(atMs), text };
      }),
    );
    if (log.length === 0) return {};
    return {
      log,
      ...(outputLogs.some(({ isTruncated }) => isTruncated) ? { isLogCut: true } : {}),
    };
  }

  clearLog(): void {
    for (const { program } of this.nodes) program.outputLog.clear();
  }

  /** Describes the first node that exited unexpectedly, or returns null if none did. */
  describeUnexpectedExit(): string | null {
    const dead = this.nodes.find(({ program }) => program.exitReason !== null);
    if (dead === undefined) return null;
    const { address, program } = dead;
    return `node ${String(address.id)} exited unexpectedly ${String(program.exitReason)}; ${program.lastLines()}`;
  }

  /** Kills all processes and deletes the cluster's directory. Safe to call twice. */
  async stop(): Promise<void> {
    for (const { clock } of this.nodes) clock?.close();
    await Promise.all(this.nodes.map(({ program }) => program.dispose()));
    this.#watchdog.track([]);
    await this.disks?.unmount();
    await this.network.close();
    await this.#watchdog.finish();
    await this.#claimedPorts.release();
  }
}
