// Sends random operations for the random-kill loop, and records their history.

import { randomInt } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Operation } from '../../src/lab/run/operations.ts';
import { isRefusal } from '../../src/systems/definition.ts';
import type { CompletedOperation } from '../../src/systems/server/definition.ts';
import { rejectOnAbort } from '../../src/systems/server/timeouts.ts';
import { Results } from '../../src/systems/shared/results.ts';
import type { Definition, Deployment, Member } from './deployment.ts';

type Reply = Pick<CompletedOperation, 'status' | 'result' | 'error'>;

export const pick = <T>(items: readonly T[]): T => items[randomInt(items.length)] as T;

export class Client {
  readonly #definition: Definition;
  readonly #deployment: Pick<Deployment, 'servers' | 'context'>;
  readonly #connections = new Map<Member, unknown>();
  #position = 0;

  constructor(definition: Definition, deployment: Pick<Deployment, 'servers' | 'context'>) {
    [this.#definition, this.#deployment] = [definition, deployment];
  }

  /** All attempts form one operation. A refused retry says nothing about the earlier attempts. */
  async send(operation: Operation): Promise<Reply> {
    const { retries = 0 } = this.#definition;
    const limit = typeof retries === 'number' ? retries : (retries[operation.kind] ?? 0);
    // Clients mostly stay with a node, but must also reach followers and deposed leaders.
    if (Math.random() < 0.2) this.#position++;
    const first = await this.#attempt(operation);
    for (let retry = 0; first.status === 'unknown' && retry < limit; retry++) {
      await sleep(100 * 2 ** retry);
      const reply = await this.#attempt(operation);
      if (reply.status === 'acknowledged') return reply;
    }
    return first;
  }

  /** Tries the nodes in turn until one does not refuse. */
  async #attempt(operation: Operation): Promise<Reply> {
    const { connect, perform, timeoutMs = 1000 } = this.#definition;
    const { servers, context } = this.#deployment;
    while (!servers.some(({ isUp }) => isUp)) await sleep(20);
    // A patient client receives the reply of a node that resumes after another has taken over.
    const signal = AbortSignal.timeout(timeoutMs * pick([1, 1, 5]));
    for (let tries = 0; !signal.aborted; tries++, this.#position++) {
      if (tries >= servers.length) await sleep(50);
      const server = servers[this.#position % servers.length];
      if (!server?.isUp) continue;
      const node = { ...server.node, context, signal };
      try {
        if (!this.#connections.has(server)) this.#connections.set(server, await connect?.(node));
        const reply = perform({ ...node, client: this.#connections.get(server) }, operation);
        const result = (await Promise.race([reply, rejectOnAbort(signal)])) ?? null;
        return { status: 'acknowledged', result };
      } catch (error) {
        if (isRefusal(error) && error.name === 'Aborted') break;
        if (isRefusal(error) || !this.#connections.has(server)) continue;
        this.close([server]);
        this.#position++;
        return { status: 'unknown', error: String(error) };
      }
    }
    return { status: 'failed' };
  }

  close(servers: readonly Member[] = [...this.#connections.keys()]): void {
    for (const server of servers) {
      Promise.resolve(this.#definition.close?.(this.#connections.get(server))).catch(() => {});
      this.#connections.delete(server);
    }
  }
}

export class Workload {
  /** An operation in flight has an unknown outcome, so the history can be checked at any time. */
  readonly history: CompletedOperation[] = [];
  readonly #operations: Definition['operations'];
  readonly #results = new Results();

  constructor({ operations }: Definition) {
    this.#operations = operations;
  }

  /** A compare-and-set expects one of the last two values of its key, so that it can succeed. */
  #draw(kind: string): Operation {
    const operations = this.#operations;
    const operation = operations.draw(kind, randomInt(2 ** 31), this.history.length);
    const expected = operations.valueArguments?.(kind).expected;
    if (expected === undefined) return operation;
    const values = this.history
      .filter(({ args }) => args['key'] === operation['key'])
      .flatMap((each) => each.args[operations.valueArguments?.(each.kind).written ?? ''] ?? []);
    return { ...operation, [expected]: values.at(pick([-1, -2])) ?? operation[expected] };
  }

  async sendOne(client: Client, kinds: readonly string[]): Promise<void> {
    const { operation, skip } = this.#results.resolve(this.#draw(pick(kinds)));
    if (skip) return;
    const { kind, ...args } = operation;
    const entry = { kind, args, status: 'unknown', startMs: performance.now() } as const;
    this.history.push(entry);
    const reply = await client.send(operation);
    Object.assign(entry, reply, reply.status !== 'unknown' && { endMs: performance.now() });
    if (reply.status === 'acknowledged')
      this.#results.track(kind, Promise.resolve({ type: 'ok', output: reply.result }));
  }
}
