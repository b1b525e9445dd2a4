// Executes one scenario on Maelstrom nodes: starts the clients and faults, heals the cluster, reads
// the final state and checks the history.

import { operationsOf } from 'linlab/porcupine';
import { hashHex, mixString } from '../../base/hash.ts';
import { isLinearizable } from '../../lab/run/check-run.ts';
import type { CustomViolation } from '../../lab/run/custom-violation.ts';
import type { RunOptions, RunOutcome } from '../../lab/run/outcome.ts';
import type { WatchOptions } from '../../lab/run/watch.ts';
import { asUnfinished } from '../../lab/run/watch.ts';
import type { Scenario } from '../../lab/scenario/scenario.ts';
import { FIRST_PROBE_PROCESS, countPlannedOperations } from '../../lab/scenario/size.ts';
import { Triggers } from '../shared/triggers.ts';
import { SIMULATOR_VERSION } from '../shared/simulator-version.ts';
import { artifactsOf } from './artifacts.ts';
import { Clients } from './clients.ts';
import { Cluster, FloodError, StepLimitError } from './cluster.ts';
import type { MaelstromDefinition } from './definition.ts';
import { FaultInjector } from './faults.ts';
import { FULL_TEST, loadDurationMs } from './long-cases.ts';
import { typeOf } from './message.ts';
import type { Node } from './node.ts';
import { NodeError } from './node.ts';
import type { Sandbox } from './process-pool.ts';
import type { RunHistory } from './workload.ts';
import { propertyOf } from './workload.ts';
import { wasSkipped } from '../shared/results.ts';

/** The time that nodes get to converge before the final reads, as in Maelstrom. */
const RECOVERY_MS = 10_000;

/** The time that faults continue after the last operation, in addition to the latency. */
const LAST_MESSAGES_MS = 10;

/** A long run is checked when its history has this many events, and whenever that number doubles. */
const FIRST_CHECK_EVENTS = 128;

/** A share of successful operations below 1 is judged only on a test with this many operations. */
const AVAILABILITY_SAMPLE = 100;

export class Run {
  /** Whether the run ended with all faults healed and all nodes idle. */
  isComplete = false;
  readonly #definition: MaelstromDefinition;
  readonly #scenario: Scenario;
  readonly #options: RunOptions;
  readonly #cluster: Cluster;
  readonly #clients: Clients;
  readonly #triggers = new Triggers();
  #faults: FaultInjector | null = null;
  #healedMs: number | null = null;
  #hasFinalReads = false;

  constructor(
    definition: MaelstromDefinition,
    sandboxes: readonly Sandbox[],
    scenario: Scenario,
    options: RunOptions,
  ) {
    this.#definition = definition;
    this.#scenario = scenario;
    this.#options = options;
    const cluster = (this.#cluster = new Cluster(definition, sandboxes, scenario, options, {
      countOperations: () => this.#clients.driver.responders.length,
      onResponse: (message) => this.#clients.receive(message),
      isPartitioned: (from, to) => this.#faults?.isPartitioned(from, to) === true,
    }));
    this.#clients = new Clients(
      definition,
      cluster.scheduler,
      (message) => cluster.send(message),
      () => this.#triggers.record({ event: 'answers' }, cluster.scheduler.nowMs),
    );
  }

  async execute(): Promise<RunOutcome> {
    try {
      await this.#cluster.start();
      return this.#outcome((await this.#runLoad()) ?? (await this.#checkFinalState()));
    } catch (error) {
      if (error instanceof NodeError)
        return this.#outcome({
          anomaly: error.anomaly,
          sentence: error.message,
          core: [],
          origin: error.origin,
        });
      if (!(error instanceof StepLimitError || error instanceof FloodError)) throw error;
      const outcome = this.#outcome(this.#findViolation() ?? this.#cluster.storm.violation);
      if (error instanceof FloodError) return { ...outcome, undecided: error.message };
      const { signal }: WatchOptions = this.#options;
      return signal?.aborted === true
        ? asUnfinished(outcome, signal)
        : { ...outcome, isCutShort: true };
    }
  }

  /** Runs the clients under the faults. Stops early and returns a violation if it finds one. */
  async #runLoad(): Promise<CustomViolation | null> {
    const cluster = this.#cluster;
    const { driver } = this.#clients;
    const { nodes, scheduler } = cluster;
    const node = (id: number): Node => nodes[id] as Node;
    this.#faults = new FaultInjector(this.#scenario.faults, scheduler, this.#triggers, {
      size: nodes.length,
      leader: () => nodes.reduce((a, b) => (b.peerMessages > a.peerMessages ? b : a)).id,
      crash: (id) => cluster.crash(node(id)),
      restart: (id) => cluster.restart(node(id)),
      pause: (id) => cluster.pause(node(id)),
      resume: (id) => cluster.resume(node(id)),
    });
    const durationMs = loadDurationMs(this.#scenario, this.#definition);
    this.#clients.start(this.#scenario, scheduler.nowMs + durationMs);
    // With --rate 0 there are no client requests, but the nodes still run for the full duration.
    if (this.#scenario.name === FULL_TEST && this.#definition.settings.rate === 0)
      await cluster.runFor(durationMs);
    for (let events = FIRST_CHECK_EVENTS; ; events *= 2) {
      await cluster.runUntil(() => driver.activeCount === 0 || driver.history.length >= events);
      const violation = this.#findViolation();
      if (violation !== null || driver.activeCount === 0) return violation;
      if (!this.#isLinearizable()) return null;
    }
  }

  #isLinearizable(): boolean {
    const history = this.#clients.driver.history;
    return isLinearizable({ history, failures: [], model: this.#definition.workload.model });
  }

  /** Heals the faults and reads once from every node. Returns the violation found, or null. */
  async #checkFinalState(): Promise<CustomViolation | null> {
    const cluster = this.#cluster;
    const clients = this.#clients;
    const { workload, settings } = this.#definition;
    // The load stopped early, and the history already shows why.
    if (clients.driver.activeCount > 0) return null;
    // The faults must also affect the messages that the last operation caused.
    if (workload.isEventual === true && this.#scenario.faults.length > 0)
      await cluster.runFor(LAST_MESSAGES_MS + (settings.latencyMs ?? 0));
    await this.#faults?.heal();
    this.#healedMs = cluster.scheduler.nowMs;
    const invoked = clients.driver.history.flatMap(({ input }) => input ?? []);
    if (workload.isEventual === true && invoked.length > 0) {
      cluster.network.endNoise();
      await cluster.runFor(RECOVERY_MS);
    }
    clients.startFinalReads(workload.finalReads(invoked));
    await cluster.runUntil(() => clients.driver.activeCount === 0);
    this.isComplete = true;
    this.#hasFinalReads = clients.finalReadFailures.length === 0;
    return this.#findViolation();
  }

  #findViolation(): CustomViolation | null {
    const { protocolError } = this.#clients;
    if (protocolError !== null)
      return { anomaly: 'protocol-error', sentence: `${protocolError}.`, core: [] };
    return this.#definition.workload.findViolation?.(this.#history) ?? this.#findUnavailability();
  }

  #findUnavailability(): CustomViolation | null {
    const { settings, workload } = this.#definition;
    const { history, activeCount } = this.#clients.driver;
    const failedAt = history.findIndex(
      (event) => (event.type === 'fail' && !wasSkipped(event)) || event.type === 'info',
    );
    const failed = history[failedAt];
    if (settings.availability === null || failed === undefined) return null;
    const count = (wanted: string): number => history.filter(({ type }) => type === wanted).length;
    const ok = count('ok');
    const ended = history.length - count('invoke');
    const sample = Math.min(AVAILABILITY_SAMPLE, (settings.rate * settings.fullTestMs) / 2000);
    const isRepresentative =
      this.#scenario.name === FULL_TEST &&
      this.isComplete &&
      activeCount === 0 &&
      countPlannedOperations(this.#scenario) >= sample;
    if (settings.availability < 1 && !(isRepresentative && ok < settings.availability * ended))
      return null;
    const call = history.findLastIndex(
      ({ process }, at) => process === failed.process && at < failedAt,
    );
    const { input = { kind: '' } } = history[call] ?? {};
    const required = settings.availability === 1 ? 'total' : String(settings.availability);
    const sentence = `${this.#clients.nodeOf(failed.process)} did not complete a ${typeOf(workload.request(input))} request (${failed.note ?? ''}). Only ${String(ok)} of ${String(ended)} requests succeeded, but --availability is ${required}.`;
    const index = operationsOf(history).findIndex((operation) => operation.call === call);
    return { anomaly: 'unavailable', sentence, core: index < 0 ? [] : [index] };
  }

  get #history(): RunHistory {
    return {
      history: this.#clients.driver.history,
      nodeOf: (process) => this.#clients.nodeOf(process),
      isFinalReader: (process) => process >= FIRST_PROBE_PROCESS,
      hasFinalReads: this.#hasFinalReads,
    };
  }

  /**
   * Returns why a run without a violation is not a pass. Under eventual consistency every node must
   * show its final state. Otherwise one node is enough, because the others may be followers.
   */
  #undecidedReason(): string | undefined {
    const { finalReadFailures, driver } = this.#clients;
    const { workload, names } = this.#definition;
    if (driver.history.length > 0 && !driver.history.some(({ type }) => type === 'ok'))
      return `no operation succeeded: ${driver.history.find(({ note }) => note !== undefined)?.note ?? ''}`;
    const isMissing = workload.isEventual === true || finalReadFailures.length === names.length;
    if (isMissing && finalReadFailures.length > 0) return finalReadFailures[0];
    return this.isComplete
      ? workload.undecidedReason?.(this.#history)
      : 'the run stopped before its last operation';
  }

  #outcome(violation: CustomViolation | null): RunOutcome {
    const cluster = this.#cluster;
    const { workload, names } = this.#definition;
    const { trace, deviations } = this.#options;
    const { history, responders } = this.#clients.driver;
    const { messages } = cluster.network;
    const undecided = violation === null ? this.#undecidedReason() : undefined;
    const periods = this.#faults?.periods ?? [];
    for (const event of history) mixString(cluster.hash, JSON.stringify(event));
    if (trace === true) for (const node of cluster.nodes) cluster.collectLog(node);
    const isMeasured = this.#scenario.name === FULL_TEST && 'provenance' in this.#scenario;
    return {
      history: history,
      model: workload.model,
      failures: [],
      nodeNames: names,
      ...(names.length > 1 ? { responders } : {}),
      ...propertyOf(workload),
      ...(violation === null ? {} : { complaint: violation }),
      ...(undecided === undefined ? {} : { undecided }),
      traceHash: cluster.usedRealTime ? null : hashHex(cluster.hash),
      simulatorVersion: SIMULATOR_VERSION,
      steps: cluster.steps,
      virtualMs: this.#healedMs ?? cluster.scheduler.nowMs,
      marks: new Map(),
      reigns: null,
      faultsBegun: periods.length,
      faultPeriods: periods,
      ineffectiveFaults: this.#faults?.ineffective() ?? [],
      states: null,
      trace: null,
      ...(messages === null ? {} : { messages }),
      ...(cluster.log.length === 0 ? {} : { log: cluster.log }),
      deviations: deviations === true ? cluster.network.deviations : null,
      ...(isMeasured ? { artifacts: artifactsOf(this.#history, this.#definition, cluster) } : {}),
    };
  }
}
