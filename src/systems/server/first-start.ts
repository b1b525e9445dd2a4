// Crashes nodes in their first start, while they create their files. This happens before a run begins.

import type { Fault } from '../../lab/faults/fault.ts';
import { crashPointOf, targetOf } from '../../lab/faults/fault.ts';
import type { FaultPeriod, RunOutcome, RunFailure } from '../../lab/run/outcome.ts';
import { EMPTY_OUTCOME } from '../../lab/run/outcome.ts';
import { HostError } from '../../lab/run/system.ts';
import type { Scenario } from '../../lab/scenario/scenario.ts';
import { mustRecover } from '../definition.ts';
import type { Cluster } from './cluster.ts';
import { loseUnsyncedWrites } from './fault-effects.ts';
import type { RunningNode } from './platform.ts';
import { isExempt } from './roles.ts';
import type { ProcessDefinition } from './definition.ts';
import { quoteError } from '../shared/crash-origin.ts';
import { Interruption } from './waiter.ts';

export const isInFirstStart = (fault: Fault): boolean => crashPointOf(fault)?.firstStart === true;

export class FirstStart {
  readonly #scenario: Scenario;
  readonly #crashes: {
    readonly name: string;
    readonly period: FaultPeriod & { readonly replica: number };
  }[] = [];
  #cluster: Cluster | null = null;
  readonly #mustRecover: boolean;
  #stall: RunFailure | null = null;

  constructor(scenario: Scenario, definition: ProcessDefinition) {
    this.#mustRecover = mustRecover(definition, scenario);
    this.#scenario = scenario;
  }

  /** Waits until a node that has just been launched is ready, and crashes it on the way if that is planned. */
  readonly untilReady = async (cluster: Cluster, node: RunningNode): Promise<void> => {
    const { faults, seed } = this.#scenario;
    const { id } = node.address;
    for (const [index, fault] of faults.entries()) {
      if (!isInFirstStart(fault) || isExempt(node, fault)) continue;
      // No leader has been elected yet, so scenario indexes are node IDs.
      const target = targetOf(fault);
      if (cluster.nodeAt(typeof target === 'number' ? target : 0) !== node) continue;
      const ended = new AbortController();
      const stopped = node.calls.stopAt(crashPointOf(fault) ?? {}, ended.signal);
      await Promise.race([stopped, cluster.untilReady(node, undefined, ended.signal)]).finally(() =>
        ended.abort(),
      );
      const point = await stopped;
      if (point === null) continue;
      this.#cluster = cluster;
      cluster.exits.addFault(fault.kind, node).end();
      await node.program.kill();
      const losses = (await loseUnsyncedWrites(cluster, fault, id, seed)) ?? [];
      this.#crashes.push({
        name: node.name,
        period: {
          fault: index,
          replica: id,
          fromMs: 0,
          toMs: 0,
          point,
          ...(losses.length > 0 && { losses }),
        },
      });
      cluster.launch(node);
    }
    const hasCrashed = this.#crashes.some(({ name }) => name === node.name);
    await (hasCrashed ? this.#supervise(cluster, node) : cluster.untilReady(node));
  };

  /** Gives a node the time to get past a stale lock, and restarts it if it exits on purpose. */
  async #supervise(cluster: Cluster, node: RunningNode): Promise<void> {
    for (const startMs = performance.now(); ;) {
      try {
        return await cluster.untilReady(node);
      } catch (error) {
        const { ending } = node.program;
        const waitedMs = performance.now() - startMs;
        if (ending !== null && (!node.exitsOnPurpose || (ending.stack ?? ending.signal) !== null))
          throw error;
        const loopMs = ending === null ? 0 : cluster.waits.exitLoop;
        const leftMs = Math.max(cluster.waits.firstStart, loopMs) - waitedMs;
        if (leftMs <= 0) {
          const quote = quoteError(node.program.output);
          const detail = `${node.name} cannot restart after a crash in its first start${quote && `: "${quote}"`}`;
          this.#stall ??= { kind: 'liveness', atMs: 0, detail };
          throw error;
        }
        if (ending === null) continue;
        await cluster.waiter.sleep(Math.min(waitedMs, leftMs) + 1);
        await node.program.kill();
        cluster.launch(node);
      }
    }
  }

  /** Adds the crashes to the outcome of `run`. A cluster that must recover never passes unless it starts. */
  async record(run: Promise<RunOutcome>): Promise<RunOutcome> {
    const outcome = await run.catch((error: unknown): RunOutcome => {
      if (error instanceof Interruption) throw error;
      if (this.#crashes.length === 0 || !(error instanceof HostError)) throw error;
      const exits = this.#cluster?.exits.judge(() => 0) ?? [];
      if (this.#stall && !this.#mustRecover) return { ...EMPTY_OUTCOME, failures: exits };
      return {
        ...EMPTY_OUTCOME,
        failures: this.#stall ? [this.#stall] : exits,
        undecided: `after a crash in the first start: ${error.message}`,
        ...(error.code === 'process-died' && { hasExited: true }),
      };
    });
    const faultPeriods = [
      ...this.#crashes.map(({ name, period }) => ({
        ...period,
        replica: outcome.nodeNames?.indexOf(name) ?? period.replica,
      })),
      ...outcome.faultPeriods,
    ];
    return { ...outcome, faultPeriods, faultsBegun: faultPeriods.length };
  }
}
