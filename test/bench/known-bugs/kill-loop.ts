// The baseline for campaigns: runs the operations and rules of a definition on real processes, and
// kills one at random times. It supports the fields that the blind tests use.

import { AssertionError } from 'node:assert';
import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import * as fc from 'fast-check';
import type { Deployment, Topology } from './deployment.ts';
import { deploy } from './deployment.ts';
import { LoopError } from './loop.ts';

type Fields = Record<string, unknown>;
type Argument = fc.Arbitrary<unknown> | ((earlier: readonly Operation[]) => unknown);

interface Operation {
  readonly kind: string;
  readonly args: Fields;
  status: 'acknowledged' | 'unknown';
  result?: Fields;
}

export interface KillTest extends Topology {
  readonly operations: Record<string, Record<string, Argument>>;
  perform(node: Fields, operation: Fields): Promise<Fields>;
  readonly retries: number;
  readonly settleMs?: number;
  readonly rules: Record<string, (state: Fields) => Promise<void>>;
}

const CLIENTS = 3;
const OPERATIONS_PER_KILL_MAX = 30;
const KILLS_PER_ROUND = 5;

const pick = <T>(items: readonly T[]): T => items[Math.floor(Math.random() * items.length)] as T;
const acknowledgedIn = (operations: readonly Operation[], kind: string): Operation[] =>
  operations.filter((operation) => operation.kind === kind && operation.status === 'acknowledged');

/** These replace the functions with which a test builds its definition. */
export const builders = {
  defineSystem: (test: KillTest): KillTest => test,
  fresh: (): Argument => () => randomUUID(),
  resultOf:
    (kind: string, field: string): Argument =>
    (earlier) =>
      acknowledgedIn(earlier, kind).at(-1)?.result?.[field],
};

async function sendOne(test: KillTest, { main }: Deployment, operations: Operation[]) {
  const [kind, generators] = pick(Object.entries(test.operations));
  const args: Fields = {};
  for (const [name, generator] of Object.entries(generators)) {
    args[name] =
      typeof generator === 'function' ? generator(operations) : fc.sample(generator, 1)[0];
    if (args[name] === undefined) return;
  }
  const operation: Operation = { kind, args, status: 'unknown' };
  operations.push(operation);
  for (let attempt = 0; attempt <= test.retries; attempt++) {
    try {
      await main.ready();
      const node = { url: main.url, signal: AbortSignal.timeout(5000) };
      operation.result = await test.perform(node, { kind, ...args });
      operation.status = 'acknowledged';
      return;
    } catch {
      await sleep(100);
    }
  }
}

/** A rule is violated if it keeps failing with one message for three times `settleMs`. */
async function checkRules(test: KillTest, deployment: Deployment, operations: Operation[]) {
  const { main, roles } = deployment;
  const acknowledged = (kind: string) => acknowledgedIn(operations, kind);
  let last = { message: '', since: 0 };
  for (;;) {
    try {
      for (const rule of Object.values(test.rules))
        await rule({ operations, acknowledged, nodes: [main], roles });
      return;
    } catch (error) {
      if (String(error) !== last.message) last = { message: String(error), since: Date.now() };
      if (Date.now() - last.since > 3 * (test.settleMs ?? 1000))
        throw error instanceof AssertionError ? new LoopError(error.message) : error;
      await sleep(500);
    }
  }
}

/** Rejects with a `LoopError` if a rule is violated. Each round has a new deployment. */
export async function killLoop(test: KillTest, signal: AbortSignal): Promise<void> {
  while (!signal.aborted) {
    const deployment = await deploy(test);
    const operations: Operation[] = [];
    const round = { kills: 0, isOver: false };
    const clients = Array.from({ length: CLIENTS }, async () => {
      while (!round.isOver) {
        await sendOne(test, deployment, operations);
        await sleep(Math.random() * 20);
      }
    });
    for (; round.kills < KILLS_PER_ROUND && !signal.aborted; round.kills++) {
      // Counting operations keeps the work between two kills the same on a loaded machine.
      const due = operations.length + Math.random() * OPERATIONS_PER_KILL_MAX;
      while (operations.length < due) await sleep(Math.random() * 20);
      await pick(deployment.targets).restart();
    }
    round.isOver = true;
    await Promise.all(clients);
    const count = operations.filter(({ status }) => status === 'acknowledged').length;
    console.log(`${round.kills} kills, ${count} acknowledged operations`);
    await checkRules(test, deployment, operations);
    await deployment.stop();
  }
}
