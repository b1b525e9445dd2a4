// Runs one replica in real time, as a non-blocking loop around the I/O-free `ReplicaService`.
// Sockets, timers and the disk supply the inputs. Effects are performed immediately, except that
// outgoing messages wait until all pending input is handled, so that each receiver gets a single
// frame.

import { assert, unreachable } from '../../base/assert.ts';
import type { Rules } from '../paxos/rules.ts';
import type { Ballot } from '../protocol/ballot.ts';
import { voterOf } from '../protocol/configuration.ts';
import { replicaId } from '../protocol/ids.ts';
import type { Settings } from '../protocol/settings.ts';
import type { Effect, Input, TimerName } from '../replica/io.ts';
import type { CoveragePoint } from '../replica/coverage-points.ts';
import type { Replica } from '../replica/replica.ts';
import { evidenceOf, sameEvidence } from '../replica/evidence.ts';
import { newReplica } from '../replica/replica.ts';
import { isServiceQuery, ReplicaService } from '../server/service.ts';
import type { DiskEvent, Recovery } from '../storage/disk.ts';
import { isDamage, describeRecoveryFinding } from '../storage/finding.ts';
import { FilesError } from './files/error.ts';
import type { FilesOptions, OpenFiles } from './files/files.ts';
import { openFiles } from './files/files.ts';
import { NODE_LAYER } from './files/node-layer.ts';
import { DiskWatchdog } from './disk-watchdog.ts';
import { CapacityMonitor } from './capacity.ts';
import { ClientSocket } from './client-socket.ts';
import {
  formatLearner,
  formatReplica,
  isBlank,
  isNewSoleVoter,
  isVoterIn,
  withOwner,
} from './bootstrap.ts';
import { nowMs } from './clock.ts';
import type { ReplicaConfig } from './config.ts';
import { LIVE_SETTINGS } from './config.ts';
import type { Counters } from './counters.ts';
import { newCounters } from './counters.ts';
import { nextAcceptorGeneration, randomRequestIdBase } from './startup-ids.ts';
import type { ReplicaStopReason } from './stop-reason.ts';
import { Authenticator } from './authenticator.ts';
import { useDenseMaps } from './dense-layout.ts';
import { ClusterLogger } from './cluster-logger.ts';
import { Checkpointer } from './checkpointer.ts';
import { PeerSockets } from './peer-sockets.ts';
import { WritePoller } from './polling.ts';
import type { ReplicaStatus } from './status.ts';
import { handleStatusQuery, statusOf } from './status.ts';
import type { Logger } from './logger.ts';
import { SyncMonitor } from './sync-monitor.ts';
import { Timers } from './timers.ts';
import { StartupProbe } from './startup-probe.ts';
import { ReplayError } from '../replica/replay-guard.ts';

export interface ServerOptions {
  readonly rules: Rules;
  readonly logger: Logger;
  /**
   * Called with the ballot when the replica becomes the leader, and with null when it steps down.
   */
  readonly onLead?: (ballot: Ballot | null) => void;
  readonly files?: FilesOptions;
  /**
   * States that the directory is unused, and that this replica founds the cluster if no peer has
   * data. Otherwise it joins as a non-voting member. It writes nothing until it knows which.
   */
  readonly mayFound?: boolean;
}

export interface BoundEndpoints {
  readonly peer: string;
  readonly client: string;
}

/**
 * The open data directory without the snapshot and log that were read at startup. Omitting them
 * lets them be garbage-collected.
 */
type Files = Omit<OpenFiles, 'recovery'>;

/** How long a stopping replica waits for its last messages to be sent. */
const SHUTDOWN_GRACE_MS = 50;

/**
 * Maximum number of event loop iterations for which each timer may wait while pending messages are
 * read. The election timer can wait longest. The heartbeat timer must fire promptly, or followers
 * would start an election.
 */
const TIMER_DEFERRALS_MAX: Readonly<Record<TimerName, number>> = {
  election: 8,
  heartbeat: 1,
  snapshot: 1,
};

export class ReplicaServer {
  /** Resolves with the reason when the replica has stopped. */
  readonly ended: Promise<ReplicaStopReason>;
  readonly #config: ReplicaConfig;
  readonly #options: ServerOptions;
  readonly #replica: Replica;
  readonly #log: Logger;
  readonly #clusterLogger: ClusterLogger;
  readonly #counters: Counters = newCounters();
  readonly #coverageCounts = new Map<CoveragePoint, number>();
  readonly #checkpointer: Checkpointer;
  readonly #capacity: CapacityMonitor;
  readonly #writePoller = new WritePoller();
  readonly #syncMonitor: SyncMonitor;
  readonly #diskWatchdog: DiskWatchdog;
  readonly #startupProbe: StartupProbe;
  readonly #peers: PeerSockets;
  readonly #service: ReplicaService;
  readonly #clients: ClientSocket;
  readonly #authenticator: Authenticator;
  readonly #timers = new Timers<TimerName>((timer) => this.#handleInput({ kind: 'timer', timer }));
  readonly #startedMs = nowMs();
  #files: Files | null = null;
  /** Settles when a directory that is created after the start is open, or will never be. */
  #creation: Promise<unknown> | null = null;
  #isInitialVoter = false;
  #wasBlank = true;
  #isFlushScheduled = false;
  #hasStarted = false;
  #hasEnded = false;
  #resolveEnded: (reason: ReplicaStopReason) => void = () => undefined;

  private constructor(config: ReplicaConfig, options: ServerOptions) {
    const { rules, logger } = options;
    this.#config = config;
    this.#options = options;
    this.#log = logger;
    const ids = config.replicas.map(({ id }) => replicaId(id));
    const settings: Settings = { ...LIVE_SETTINGS, ...config.settings };
    this.#replica = newReplica(replicaId(config.replica), ids, rules, settings);
    this.#replica.isWatched = false;
    this.#clusterLogger = new ClusterLogger(logger, this.#replica);
    this.#service = new ReplicaService(this.#replica, randomRequestIdBase(), {
      nowMs,
      perform: (effect) => this.#perform(effect),
    });
    this.#syncMonitor = new SyncMonitor(settings.electionMs, logger);
    this.#diskWatchdog = new DiskWatchdog(logger, () => {
      if (!this.#hasEnded) this.#files?.probe();
    });
    this.#capacity = new CapacityMonitor(this.#replica, config.dir, logger);
    this.#checkpointer = new Checkpointer(this.#replica, async (chosen) =>
      this.#files?.saveMetadata({ peerRevisions: this.#peers.peerChangeCounts, chosen }),
    );
    this.#authenticator = new Authenticator(config, logger);
    const shared = { config, logger, counters: this.#counters, authenticator: this.#authenticator };
    this.#startupProbe = new StartupProbe(config);
    this.#peers = new PeerSockets({
      ...shared,
      change: () => this.#files?.change() ?? 0,
      onMessage: (from, message) => this.#run(() => this.#service.onPeerMessage(from, message)),
      onDisconnect: (peer) => this.#run(() => this.#service.onPeerDisconnected(peer)),
    });
    this.#clients = new ClientSocket({
      ...shared,
      onMessages: (messages) => this.#run(() => this.#service.onClientMessages(messages)),
      onQuery: (question, send) => this.#onQuery(question, send),
      clientBytes: () => this.#replica.capacity.clientBytes,
    });
    this.ended = new Promise((resolve) => (this.#resolveEnded = resolve));
  }

  /**
   * Opens the data directory and the sockets, then starts the replica. If the directory or a port
   * is unavailable, closes everything and rejects.
   */
  static async start(
    config: ReplicaConfig,
    options: ServerOptions,
  ): Promise<{ readonly server: ReplicaServer; readonly listening: BoundEndpoints }> {
    const server = new ReplicaServer(config, options);
    try {
      const listening = await server.#open();
      return { server, listening };
    } catch (error) {
      await server.#close();
      throw error;
    }
  }

  async #open(): Promise<BoundEndpoints> {
    await this.#capacity.start();
    const recovery = this.#options.mayFound === true ? null : await this.#openDirectory();
    await this.#authenticator.open();
    const inEffect = recovery?.contents.snapshot?.header.configuration.settings;
    const listening = {
      peer: await this.#peers.listen(),
      client: await this.#clients.listen(inEffect),
    };
    const receiveLoops = [this.#peers.receive(), this.#clients.receive()];
    const startup = recovery === null ? this.#foundOrJoin() : this.#startProtocol(recovery);
    for (const task of [...receiveLoops, startup]) {
      task.catch((error: unknown) => this.#end({ kind: 'crashed', error }));
    }
    return listening;
  }

  async #foundOrJoin(): Promise<void> {
    const isNew = await this.#startupProbe.isClusterNew(() =>
      this.#log(
        `${this.#config.dir} has no data, and the cluster may already exist; waiting for the other replicas. To create a new cluster without them, pass \`bootstrap: true\` once`,
        'warn',
      ),
    );
    if (isNew === null) return;
    const format = isNew ? formatReplica : formatLearner;
    const creation = format(this.#config, this.#options.files).then(() => this.#openDirectory());
    this.#creation = creation.then(
      () => null,
      () => null,
    );
    const recovery = await creation.catch((error: unknown) => {
      if (!(error instanceof FilesError)) throw error;
      this.#end({ kind: 'halted', reason: error.message });
      return null;
    });
    if (recovery !== null && !this.#hasEnded) await this.#startProtocol(recovery);
  }

  async #openDirectory(): Promise<Recovery> {
    const report = (event: DiskEvent): void => {
      this.#handleInput(event);
      if (event.kind === 'durable') this.#onDurable();
    };
    const { dir, cluster, replica } = this.#config;
    const { segmentBytes } = this.#capacity;
    const layer = this.#diskWatchdog.watch(this.#options.files?.layer ?? NODE_LAYER);
    const options = { segmentBytes, ...this.#options.files, layer, rules: this.#options.rules };
    const { recovery, ...files } = await openFiles(dir, report, withOwner(this.#config, options));
    this.#files = files;
    if (files.isAdopted) {
      const owner = `replica ${String(replica)} of cluster ${cluster}`;
      const warning = `${dir} had no recorded owner; it is now the data directory of ${owner}`;
      this.#log(warning, 'warn');
    }
    for (const finding of recovery.findings) {
      this.#log(`disk: ${describeRecoveryFinding(finding)}`, isDamage(finding) ? 'warn' : 'info');
    }
    for (const [id, change] of files.peerRevisions) this.#peers.peerChangeCounts.set(id, change);
    this.#isInitialVoter = isVoterIn(recovery.contents, replica);
    this.#wasBlank = isBlank(recovery.contents);
    return recovery;
  }

  /**
   * Starts the protocol. If the data directory is an outdated copy, the replica rejoins as a new
   * acceptor.
   */
  async #startProtocol(recovery: Recovery): Promise<void> {
    const files = this.#files;
    assert(files !== null, 'the disk must be open before the protocol starts');
    const { contents } = recovery;
    if (isNewSoleVoter(contents, this.#config.replica)) {
      const voter = await this.#startupProbe.findVoter((lateVoter) => this.#onVoter(lateVoter));
      if (voter !== null) return this.#onVoter(voter);
    }
    const wasEmpty = contents.records.length === 0;
    const change = await this.#startupProbe.highestChangeCount((lateChange) =>
      this.#onLateChangeCount(files, lateChange, wasEmpty),
    );
    const isOutdated = change > files.changeBeforeOpen;
    const peerRevisions = this.#peers.peerChangeCounts;
    if (isOutdated) await files.saveMetadata({ peerRevisions, chosen: null }, change);
    if (isOutdated && !wasEmpty) {
      this.#log(
        'the data directory is an outdated copy that lacks promises this replica made to its peers; the replica rejoins as a non-voting member and votes again once it has caught up',
        'warn',
      );
    }
    // The cluster can switch to format 4 as soon as this replica runs. Its file may change from
    // then on, while a restart still replays the older slots.
    if ((contents.settings ?? contents.snapshot?.header.configuration.settings) === undefined)
      await files.saveMetadata({ settings: this.#replica.requestedSettings });
    const disk = isOutdated ? { ...contents, isDoubtful: true } : contents;
    const generation = await nextAcceptorGeneration(recovery);
    if (this.#hasEnded) return;
    this.#hasStarted = true;
    const namesAfter = randomRequestIdBase();
    this.#handleInput({
      kind: 'start',
      disk,
      freshLife: generation,
      namesAfter,
      mayBeRestored: true,
    });
    // Replaying the log may have stopped the replica, and a timer would keep its process alive.
    if (this.#hasEnded) return;
    useDenseMaps(this.#replica);
    this.#checkpointer.start();
  }

  /**
   * Stops the replica if a peer claims to be a voter but is not in this replica's configuration.
   * The cluster was then bootstrapped from two directories, and each side would acknowledge writes
   * that the other never sees (split brain).
   */
  #onVoter(voter: number): void {
    const { configuration } = this.#replica;
    if (configuration !== null && voterOf(configuration, replicaId(voter)) !== undefined) return;
    this.#end({ kind: 'second-beginning', voter });
  }

  /**
   * Stops the replica if a late response from a peer shows that the data directory is an outdated
   * copy. `change` is the latest revision of the directory that the peer has seen. A replica that
   * started with an empty directory is a new acceptor already, and only needs a higher revision.
   */
  #onLateChangeCount(files: Files, change: number, wasEmpty: boolean): void {
    if (this.#hasEnded || change <= files.change()) return;
    if (wasEmpty) void files.saveMetadata({}, change);
    else this.#end({ kind: 'outdated' });
  }

  #onDurable(): void {
    this.#writePoller.onDurable();
    this.#syncMonitor.onDurable(this.#replica.durable < this.#replica.written);
    // Send the proposals that were held back during the last disk write. Followers can then write
    // them in parallel with this replica.
    this.#peers.flush();
    if (!this.#hasEnded) this.#checkpointer.onDurable();
  }

  #statusContext(): Parameters<typeof handleStatusQuery>[1] {
    return {
      config: this.#config,
      peerChangeCounts: this.#peers.peerChangeCounts,
      replica: this.#replica,
      isInitialVoter: this.#isInitialVoter,
      wasBlank: this.#wasBlank,
      counters: this.#counters,
      dropped: { peers: this.#peers.dropped(), clients: this.#clients.dropped },
      marks: this.#coverageCounts,
      storage: this.#capacity.status(),
      diskStalledSeconds: this.#diskWatchdog.stalledSeconds,
      isFull: this.#authenticator.isFull,
      upMs: nowMs() - this.#startedMs,
    };
  }

  status(): ReplicaStatus {
    return statusOf(this.#statusContext());
  }

  #onQuery(question: string, send: (render: () => string) => void): void {
    if (!isServiceQuery(question))
      return send(() => handleStatusQuery(question, this.#statusContext()));
    const respond = (answer: unknown): void => send(() => JSON.stringify({ question, answer }));
    if (this.#hasStarted) this.#run(() => this.#service.onQuery(question, respond));
    else respond(null);
  }

  #handleInput(input: Input): void {
    this.#run(() => this.#service.onInput(input));
  }

  /** Calls the service while the replica is running, and stops the replica if the call throws. */
  #run(callService: () => void): void {
    if (this.#hasEnded || !this.#hasStarted) return;
    try {
      const before = evidenceOf(this.#replica);
      callService();
      const evidence = evidenceOf(this.#replica);
      if (!sameEvidence(before, evidence)) void this.#files?.saveMetadata(evidence);
      this.#clusterLogger.logChanges(this.#replica);
      if (this.#replica.reads.length > 0) this.#flushSoon();
    } catch (error) {
      this.#end(
        error instanceof ReplayError
          ? { kind: 'settings', reason: error.message }
          : { kind: 'crashed', error },
      );
    }
  }

  #perform(effect: Effect): void {
    switch (effect.kind) {
      case 'persist':
      case 'rewrite':
      case 'save-snapshot':
        assert(this.#files !== null, 'the disk must be open before the replica writes to it');
        this.#files.disk.write(effect);
        this.#checkpointer.onWrite(effect);
        if (effect.kind === 'persist') this.#syncMonitor.onWrite();
        this.#writePoller.onWrite(effect, this.#replica.role.kind === 'leader');
        return;
      case 'send':
        this.#peers.send(effect.to, effect.message);
        this.#flushSoon();
        return;
      case 'reply':
        this.#clients.reply(effect.message);
        this.#flushSoon();
        return;
      case 'timer':
        this.#timers.set(
          effect.timer,
          effect.afterMs,
          effect.jitterMs,
          TIMER_DEFERRALS_MAX[effect.timer],
        );
        return;
      case 'halt':
        this.#end({ kind: 'halted', reason: effect.reason });
        return;
      case 'configure':
        this.#files?.disk.useFormat(effect.configuration.format);
        this.#peers.configure(effect.configuration);
        this.#clusterLogger.logVoters(effect.configuration);
        return;
      case 'mark':
        this.#log(effect.mark, 'debug');
        this.#coverageCounts.set(effect.mark, (this.#coverageCounts.get(effect.mark) ?? 0) + 1);
        return;
      case 'lead':
        useDenseMaps(this.#replica);
        this.#clusterLogger.logClockCorrection(this.#replica);
        this.#options.onLead?.(effect.ballot);
        return;
      case 'follow':
        this.#options.onLead?.(null);
        return;
      case 'live':
      case 'self':
      case 'decide':
      case 'apply':
      case 'install':
        return;
    }
    unreachable(effect);
  }

  /** Schedules outgoing messages to be sent after all pending input has been handled. */
  #flushSoon(): void {
    if (this.#isFlushScheduled) return;
    this.#isFlushScheduled = true;
    setImmediate(() => {
      this.#service.flush();
      this.#isFlushScheduled = false;
      this.#peers.flush(this.#files?.isWriting() === true);
      this.#clients.flush();
    });
  }

  #end(reason: ReplicaStopReason): void {
    if (this.#hasEnded) return;
    this.#hasEnded = true;
    const logError = (error: unknown): void =>
      this.#log(`shutdown failed: ${String(error)}`, 'error');
    void this.#close(reason)
      .catch(logError)
      .then(() => this.#resolveEnded(reason));
  }

  async #close(reason?: ReplicaStopReason): Promise<void> {
    this.#hasEnded = true;
    this.#timers.cancelAll();
    this.#startupProbe.close();
    this.#capacity.close();
    if (this.#creation !== null) await this.#creation;
    await this.#checkpointer.end();
    // The log has refuted the saved settings, so the next start takes those of the corrected file.
    if (reason?.kind === 'settings') await this.#files?.saveMetadata({ settings: undefined });
    await this.#files?.close();
    this.#diskWatchdog.close();
    this.#peers.close();
    this.#clients.close();
    this.#authenticator.close();
  }

  /**
   * Stops the replica gracefully, allowing time for outgoing messages and completing pending disk
   * writes.
   */
  async stop(): Promise<void> {
    if (!this.#hasEnded) {
      this.#timers.cancelAll();
      await new Promise((resume) => setTimeout(resume, SHUTDOWN_GRACE_MS));
      this.#end({ kind: 'stopped' });
    }
    await this.ended;
  }
}
