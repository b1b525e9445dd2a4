// Runs scenarios in the simulator and exposes the decisions, leader changes, message counts and log
// sizes for assertions.

import { digestOf } from '../../../src/kvpaxos/kv/apply.ts';
import { digestOfSessions } from '../../../src/kvpaxos/kv/sessions.ts';
import { readFileSync } from 'node:fs';
import { expect } from 'vitest';
import { CORRECT_CODE } from '../../../src/kvpaxos/testing/protocol-rules.ts';
import type { RunOutcome, TraceEntry } from '../../../src/lab/run/outcome.ts';
import { actorPlan, newActors, performAction } from '../../../src/kvpaxos/testing/sim/simulate.ts';
import { nextAction } from '../../../src/kvpaxos/testing/world/scheduler.ts';
import { applyResult } from '../../../src/kvpaxos/testing/world/apply-result.ts';
import { outcomeOf } from '../../../src/kvpaxos/testing/world/outcome.ts';
import { newWorld } from '../../../src/kvpaxos/testing/world/world.ts';
import { checkRun } from '../../../src/lab/run/check-run.ts';
import { parseScenario } from '../../../src/builtin/formats.ts';
import type { Scenario } from '../../../src/lab/scenario/scenario.ts';
import type { Command } from '../../../src/kvpaxos/protocol/command.ts';
import type { PeerMessage } from '../../../src/kvpaxos/protocol/message.ts';
import type { Replica } from '../../../src/kvpaxos/replica/replica.ts';

type ReplicaStep = Extract<TraceEntry, { readonly kind: 'replica' }>;

const directory = new URL('../../../scenarios/crafted/', import.meta.url);

export function loadCrafted(name: string): Scenario {
  const file = `${name}.yaml`;
  return parseScenario(readFileSync(new URL(file, directory), 'utf8'), file);
}

/** The size of a replica's in-memory log, in slots and in UTF-16 code units of values. */
export interface LogSize {
  readonly replica: number;
  readonly atMs: number;
  readonly slots: number;
  readonly units: number;
  /** The first slot that has not been compacted. */
  readonly base: number;
}

export interface ObservedRun {
  readonly outcome: RunOutcome;
  readonly steps: readonly ReplicaStep[];
  /** One sample for every replica step. */
  readonly logSizes: readonly LogSize[];
  /** The final state of each replica, or undefined if it was down when the run ended. */
  readonly replicas: readonly (Replica | undefined)[];
}

function valueLength(command: Command | null): number {
  if (command?.kind !== 'request') return 0;
  const { operation } = command;
  return 'value' in operation ? operation.value.length : 0;
}

function measureLog(replica: Replica, atMs: number): LogSize {
  const { log, acceptor } = replica;
  let units = 0;
  for (const command of log.decided.values()) units += valueLength(command);
  for (const { command } of acceptor.accepted.values()) units += valueLength(command);
  const slots = log.decided.size + acceptor.accepted.size;
  return { replica: replica.id, atMs, slots, units, base: log.base };
}

/** Runs a scenario and samples a replica's log size after each of its steps. */
export function observeRun(scenario: Scenario): ObservedRun {
  const world = newWorld(scenario, { trace: true });
  const actors = newActors();
  const plan = actorPlan(scenario, CORRECT_CODE);
  const logSizes: LogSize[] = [];
  for (let action = nextAction(world); action !== null; action = nextAction(world)) {
    applyResult(world, action, performAction(actors, plan, action));
    const replica = action.kind === 'replica' ? actors.replicas[action.replica] : undefined;
    if (replica !== undefined) logSizes.push(measureLog(replica, world.nowMs));
  }
  const outcome = outcomeOf(world);
  const steps = (outcome.trace ?? []).filter((entry) => entry.kind === 'replica');
  return { outcome, steps, logSizes, replicas: actors.replicas };
}

/** Runs a scenario from scenarios/crafted/ and asserts that its history is linearizable. */
export function runCrafted(name: string): ObservedRun {
  return runAndCheck(loadCrafted(name));
}

/**
 * Like `runCrafted`, but skips the final liveness check, whose requests would distort the counts.
 */
export function runWithoutLivenessCheck(name: string): ObservedRun {
  return runAndCheck({ ...loadCrafted(name), progressWithinMs: null });
}

function runAndCheck(scenario: Scenario): ObservedRun {
  const run = observeRun(scenario);
  const { verdict, explanation } = checkRun(run.outcome);
  expect(verdict, explanation).toBe('linearizable');
  return run;
}

/** Returns the replicas that learned `value` by `byMs`, from a decision or from a snapshot. */
export function replicasThatLearned({ steps }: ObservedRun, value: string, byMs: number): number[] {
  const known = new Set<number>();
  let chosenAt = Infinity;
  for (const { atMs, replica, effects } of steps) {
    if (atMs > byMs) break;
    for (const effect of effects) {
      if (effect.kind === 'install' && effect.slot > chosenAt) known.add(replica);
      if (effect.kind !== 'decide' || effect.command.kind !== 'request') continue;
      const { operation } = effect.command;
      if (!('value' in operation) || operation.value !== value) continue;
      known.add(replica);
      chosenAt = Math.min(chosenAt, effect.slot);
    }
  }
  return [...known].sort((left, right) => left - right);
}

/** Returns the slots that any of `replicas` decided between `fromMs` and `toMs`. */
export function decidedBy(
  { steps }: ObservedRun,
  replicas: readonly number[],
  fromMs: number,
  toMs: number,
): number[] {
  const slots = new Set<number>();
  for (const { atMs, replica, effects } of steps) {
    if (atMs < fromMs || atMs >= toMs || !replicas.includes(replica)) continue;
    for (const effect of effects) if (effect.kind === 'decide') slots.add(effect.slot);
  }
  return [...slots];
}

/** Counts the messages sent between replicas from `fromMs` to `toMs`, by kind. */
export function countMessages(
  { steps }: ObservedRun,
  fromMs: number,
  toMs: number,
): Partial<Record<PeerMessage['kind'], number>> {
  const counts: Partial<Record<PeerMessage['kind'], number>> = {};
  for (const { atMs, effects } of steps) {
    if (atMs < fromMs || atMs >= toMs) continue;
    for (const effect of effects) {
      if (effect.kind !== 'send') continue;
      const { kind } = effect.message;
      counts[kind] = (counts[kind] ?? 0) + 1;
    }
  }
  return counts;
}

export interface LeaderTerm {
  readonly replica: number;
  readonly atMs: number;
}

export function leaderTerms({ steps }: ObservedRun): LeaderTerm[] {
  return steps.flatMap(({ atMs, replica, effects }) =>
    effects.some(({ kind }) => kind === 'lead') ? [{ replica, atMs }] : [],
  );
}

export function countOutcomes({ outcome }: ObservedRun): Record<'ok' | 'fail' | 'info', number> {
  const counts = { ok: 0, fail: 0, info: 0 };
  for (const { type } of outcome.history) if (type !== 'invoke') counts[type]++;
  return counts;
}

/** Returns the results of all successful reads of a key, in order of completion. */
export function readsOf({ outcome }: ObservedRun, key: string): unknown[] {
  const isReadingKey = new Map<number, boolean>();
  const results: unknown[] = [];
  for (const event of outcome.history) {
    if (event.type === 'invoke') {
      isReadingKey.set(event.process, event.input?.kind === 'get' && event.input.key === key);
    } else if (event.type === 'ok' && isReadingKey.get(event.process) === true) {
      results.push(event.output);
    }
  }
  return results;
}

/** Asserts that all running replicas have applied every decided slot and have the same state. */
export function expectAgreement({ replicas }: ObservedRun): void {
  const running = replicas.filter((replica) => replica !== undefined);
  const states = running.map(({ log, store, sessions }) => ({
    executedBelow: log.nextToApply,
    store: digestOf(store),
    sessions: digestOfSessions(sessions),
  }));
  expect(states).toEqual(states.map(() => states[0]));
  for (const { log } of running) expect(log.nextToApply).toBe(log.firstUndecided);
}

export function highestDecided(replica: Replica | undefined): number {
  expect(replica).toBeDefined();
  return (replica?.log.firstUndecided ?? 0) - 1;
}
