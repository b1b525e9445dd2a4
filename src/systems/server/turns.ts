// Repeats the final checks while some nodes stay out. That shows whether the others can serve alone, and
// exposes a follower that is stuck or has wrong data.

import { formatDuration } from '../../base/numbers.ts';
import { joinWithAnd } from '../../lab/faults/describe.ts';
import { silencesNode, turnOf } from '../../lab/faults/fault.ts';
import type { Scenario } from '../../lab/scenario/scenario.ts';
import { formatOperationCall } from '../definition.ts';
import type { ClientDriver } from '../shared/clients.ts';
import type { Probe, ProbeFailure, ProbeOptions } from '../shared/probes.ts';
import { finalReadsFor, hasTimedOut, operationsToCheck, runProbes } from '../shared/probes.ts';
import type { ProcessClients } from './clients.ts';
import type { Cluster } from './cluster.ts';
import type { ServerOutcome } from './dead-nodes.ts';
import type { ProcessDefinition } from './definition.ts';
import type { SupportedFault } from './fault-effects.ts';
import type { FaultInjector } from './faults.ts';
import type { OwnDelay } from './network.ts';
import type { StallDetector } from './stalls.ts';
import type { Waits } from './waits.ts';
import { statesTolerance } from './waits.ts';
import { FIRST_PROBE_PROCESS } from '../../lab/scenario/size.ts';

export const hasTurns = ({ faults }: Scenario): boolean =>
  faults.some((fault) => turnOf(fault) !== undefined);

/** A cluster that connects for each message may fail its elections if linlab delays them by this much. */
const OWN_DELAY_MAX = { meanMs: 25, connections: 10 } as const;

/** Returns why a stall between two readings is no evidence, or null. */
function describeOwnDelay(before?: OwnDelay, after?: OwnDelay): string | null {
  const connections = (after?.connections ?? 0) - (before?.connections ?? 0);
  const meanMs = ((after?.ms ?? 0) - (before?.ms ?? 0)) / connections;
  if (connections < OWN_DELAY_MAX.connections || meanMs < OWN_DELAY_MAX.meanMs) return null;
  return `linlab's proxies may be the cause, because they delayed each new connection between the other nodes by about ${formatDuration(Math.round(meanMs))}. Set \`network: 'namespaces'\`, or run fewer clusters`;
}

interface TurnParts {
  readonly definition: ProcessDefinition;
  readonly cluster: Cluster;
  readonly faults: FaultInjector;
  readonly clients: ProcessClients;
  readonly driver: ClientDriver;
  readonly writes: readonly Probe[];
  readonly scenario: Scenario;
  readonly waits: Waits;
  readonly stalls: StallDetector;
}

export class Turns {
  outcome: Pick<ServerOutcome, 'stalledTurn' | 'undecided'> = {};
  readonly #parts: TurnParts;
  readonly #restsFromTurn: number;
  /** The nodes whose absence alone has stopped the others. */
  readonly #indispensable = new Set<number>();
  #stall: ServerOutcome['stalledTurn'];
  #hasServed = false;
  /** Whether the nodes have refused a request for a reason that further turns would meet again. */
  #hasRefusal = false;

  constructor(parts: TurnParts, restsFromTurn: number) {
    this.#parts = parts;
    this.#restsFromTurn = restsFromTurn;
  }

  /** Checks the nodes that the current turn has left, and then ends its faults. */
  async finishTurn(turn = 0): Promise<void> {
    const { cluster, faults, driver } = this.#parts;
    const absent = faults.absentNodes();
    if (absent.length === 0 || faults.firstError !== null) return faults.endTurn();
    if (this.#hasDamage) {
      await this.#readDamaged(absent);
      return faults.endTurn();
    }
    const { role, toleratedFailures = 0 } = cluster.nodeAt(absent[0] as number);
    const hasOneRole = absent.every((node) => cluster.nodeAt(node).role === role);
    // Before the first turn ends, such a node may have had no chance to recover.
    const unrecovered = turn === 0 ? faults.effects.stoppedByActions : [];
    const failures = new Set([...absent.map((node) => cluster.nodeAt(node)), ...unrecovered]).size;
    const mustServe = hasOneRole && failures <= toleratedFailures;
    this.#parts.stalls.expect(mustServe ? 'all' : 'nothing');
    const { ownDelay } = cluster.network;
    const failed = await this.#probe(absent, ['read', 'write']);
    const doubt = describeOwnDelay(ownDelay, cluster.network.ownDelay);
    this.#parts.stalls.expect('nothing');
    // Any cluster serves without its spares.
    const lacksMember = !absent.every((node) => cluster.isSpare(node));
    this.#hasServed ||= lacksMember && failed === null;
    const kinds = faults.lastingKinds;
    const atMs = driver.nowMs();
    await faults.endTurn();
    if (failed === null || !hasOneRole) return;
    // If a stall would be a finding, only its control run asks again. Saved traces have no such request.
    const isLastRun = this.#restsFromTurn < Infinity || !statesTolerance(this.#parts.definition);
    const needsControl = isLastRun && this.#mayBeIntended(failed);
    if (needsControl && !(await this.#servesWithAllNodes(['write']))) return;
    if (absent.length === 1 && role === null && lacksMember)
      this.#indispensable.add(absent[0] as number);
    const names = joinWithAnd(absent.map((node) => cluster.nodeAt(node).name));
    const state = kinds.every(silencesNode)
      ? `without ${names}`
      : `during a lasting ${joinWithAnd(kinds)} fault on ${names}`;
    const detail = `the cluster stopped serving ${state}, although \`toleratedFailures\` is ${String(toleratedFailures)}: ${this.#describe(failed)}`;
    if (!mustServe) return;
    this.#stall = { turn, failure: { kind: 'liveness', atMs, detail } };
    if (doubt !== null) this.outcome = { undecided: `${detail}. ${doubt}` };
  }

  /** A full queue or a held lock rejects a write however many nodes are up. */
  #mayBeIntended(failed: ProbeFailure): boolean {
    const {
      isReadOnly,
      overwritingKinds = [],
      appendingKinds = [],
    } = this.#parts.definition.operations;
    const { operation } = failed;
    const isAlwaysValid =
      isReadOnly(operation) || [...overwritingKinds, ...appendingKinds].includes(operation.kind);
    return !isAlwaysValid && !hasTimedOut(failed);
  }

  /** A stall means nothing unless the same requests succeed with all nodes. */
  async #servesWithAllNodes(steps: readonly ('read' | 'write')[]): Promise<boolean> {
    const failed = await this.#probe([], steps);
    if (failed === null) return true;
    this.#hasRefusal = true;
    const remedy = this.#mayBeIntended(failed)
      ? '. Turns need a write that is valid in every state, so remove `toleratedFailures` if this one is rejected on purpose'
      : '';
    const undecided = `with all nodes up, ${this.#describe(failed)}${remedy}`;
    if (statesTolerance(this.#parts.definition)) this.outcome = { undecided };
    return false;
  }

  /** Call this after the whole cluster has passed the final checks. */
  async runLateTurns(planned: readonly SupportedFault[]): Promise<void> {
    const { definition, cluster, faults, waits } = this.#parts;
    const isStated = statesTolerance(definition);
    if (!this.#hasDamage && !(await this.#servesWithAllNodes(['write', 'read']))) return;
    const turns = new Set(planned.flatMap((fault) => turnOf(fault) || []));
    for (const turn of [...turns].sort((left, right) => left - right)) {
      // `failover` is called only once in a run.
      if (this.#stall || cluster.hasFailedOver || (this.#hasServed && !isStated)) break;
      if (this.#hasRefusal || faults.effects.hasRefusedData) return;
      if ((faults.firstError ?? cluster.describeUnexpectedExit()) !== null) return;
      if (turn >= this.#restsFromTurn)
        await cluster.waiter.during('rest', waits.rest, cluster.waiter.sleep(waits.rest));
      await faults.beginTurn(planned, turn);
      await this.finishTurn(turn);
      await faults.effects.untilRecovered();
    }
    if (this.#stall) this.outcome = { ...this.outcome, stalledTurn: this.#stall };
    if (isStated || this.#indispensable.size < cluster.memberCount) return;
    const remedy =
      'If it must tolerate that, add `toleratedFailures: 1` to the definition. If it needs all nodes, add `toleratedFailures: 0`';
    this.outcome = {
      undecided: `the cluster stopped serving for ${formatDuration(waits.turn)} whenever one of its ${String(cluster.memberCount)} nodes was out. ${remedy}`,
    };
  }

  get #hasDamage(): boolean {
    return this.#parts.cluster.nodes.some(({ isDamaged }) => isDamaged);
  }

  /**
   * Reads every key while a damaged node may lead. It may also refuse, so only the results count. A write
   * could replace the damaged value.
   */
  async #readDamaged(absent: readonly number[]): Promise<void> {
    const { cluster, faults, clients, driver, waits } = this.#parts;
    const untilMs = driver.nowMs() + waits.damagedTurn;
    const { probeTimeoutMs } = clients;
    Object.assign(clients, { avoided: absent, probeTimeoutMs: waits.operation });
    await this.#read({
      nodes: cluster.mainCount,
      absent,
      shouldRetry: () => true,
      mayFail: () =>
        (this.#hasRefusal ||= driver.nowMs() >= untilMs || faults.effects.hasRefusedData),
    });
    Object.assign(clients, { avoided: [], probeTimeoutMs });
  }

  #describe({ operation, node, note }: ProbeFailure): string {
    const call = `${formatOperationCall(operation)} at ${this.#parts.cluster.nodeAt(node).name}`;
    return `${call} still failed after ${formatDuration(this.#parts.waits.turn)}: ${note}`;
  }

  /** Reads every key and writes, from each node that is present. */
  async #probe(
    absent: readonly number[],
    steps: readonly ('read' | 'write')[],
  ): Promise<ProbeFailure | null> {
    const { cluster, faults, clients, driver, waits } = this.#parts;
    const { probeTimeoutMs } = clients;
    let untilMs = driver.nowMs() + waits.turn;
    const options = {
      nodes: cluster.mainCount,
      absent,
      onBatch: cluster.isSimulated ? undefined : () => void (untilMs = driver.nowMs() + waits.turn),
      shouldRetry: () => driver.nowMs() < untilMs && cluster.describeUnexpectedExit() === null,
    };
    // A leader may notice its failing disk only when a write reaches it.
    const avoided = faults.absentNodes(silencesNode);
    clients.avoided = avoided;
    clients.lastResort = absent.filter((node) => !avoided.includes(node));
    clients.probeTimeoutMs = waits.operation;
    const endWait = cluster.waiter.begin('turn', waits.turn);
    let failed: ProbeFailure | null = null;
    for (const step of steps)
      failed ??= await (step === 'read' ? this.#read(options) : this.#write(options));
    endWait();
    Object.assign(clients, { avoided: [], lastResort: [], probeTimeoutMs });
    return failed;
  }

  #read(options: ProbeOptions): Promise<ProbeFailure | null> {
    const { definition, driver } = this.#parts;
    const added = driver.history.flatMap(({ process, input }) =>
      input && process >= FIRST_PROBE_PROCESS ? input : [],
    );
    return runProbes(
      driver,
      finalReadsFor(
        [...operationsToCheck(this.#parts.scenario, driver), ...added],
        definition.operations,
      ),
      options,
    );
  }

  /** The next turn could lose the last write unnoticed if it overlapped another one. */
  async #write({ absent = [], ...options }: ProbeOptions): Promise<ProbeFailure | null> {
    const { driver, writes } = this.#parts;
    const nodes = [...Array(options.nodes).keys()];
    let failed: ProbeFailure | null = null;
    for (const node of nodes)
      failed ??= await runProbes(driver, writes, {
        ...options,
        absent: [...absent, ...nodes.toSpliced(node, 1)],
      });
    return failed;
  }
}
