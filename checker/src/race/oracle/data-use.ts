/** Learns which data each method uses, to find the writes that no result can reveal. */

import { groupOf } from './stored-data.ts';
import type { Change } from '../engine/changes.ts';
import type { PlannedCall } from '../engine/plan.ts';
import { FINAL_CLIENT, isSetup } from '../engine/plan.ts';
import type { Run } from '../engine/run.ts';
import type { Effects } from '../services/effects.ts';
import { bareName } from '../services/effects.ts';
import type { Message } from '../services/host.ts';
import type { World } from '../engine/world.ts';

/** A source is a table, a group of Redis keys, or a whole service whose requests name neither. */
interface Use {
  readonly named: Set<string>;
  readonly written: Set<string>;
  /** For each request and list of arguments, how often one call has sent it without concurrency. */
  readonly countsMax: Map<string, number>;
  /** The same counts for the scheduled runs. */
  readonly scheduledMax: Map<string, number>;
}

export class DataUse {
  readonly #methods = new Map<string, Use>();

  noteRequest(world: World, { origin, service, label, content }: Message, effects: Effects): void {
    const call = world.requests.get(origin.owner);
    // With real concurrency, a pool may send a request in the context of another call.
    if (call === undefined || world.isConcurrent) return;
    const { named, written, countsMax, scheduledMax } = this.#useOf(call.method);
    const request = `${service.name}.${label} ${call.argsText}`;
    const count = (call.counts.get(request) ?? 0) + 1;
    call.counts.set(request, count);
    const maxima = world.direct ? countsMax : scheduledMax;
    maxima.set(request, Math.max(count, maxima.get(request) ?? 0));
    if (content === undefined) return void (effects.isWrite ? written : named).add(service.name);
    const isTable = !('commands' in content);
    for (const name of effects.named) named.add(sourceOf(service.name, name, isTable));
    for (const name of effects.written) written.add(sourceOf(service.name, name, isTable));
  }

  /** Returns the methods that have used one of the given tables, keys or whole services. */
  methodsThat(use: 'named' | 'written', names: readonly string[]): string[] {
    const forms = names.flatMap((name) => [name, name.toLowerCase(), groupOf(name)]);
    const isListed = (source: string): boolean => forms.includes(source.replace(/^\S+ /, ''));
    return [...this.#methods].flatMap(([method, uses]) =>
      [...uses[use]].some(isListed) ? method : [],
    );
  }

  writes(method: string): boolean {
    return this.#useOf(method).written.size > 0;
  }

  /**
   * Returns whether a call repeated a request more often than it does without concurrency. In a run with
   * real concurrency, that is assumed of every method that has done so under a schedule.
   */
  hasRetried({ requests, isConcurrent }: Run): boolean {
    return [...requests.values()].some(({ method, counts }) => {
      const { countsMax, scheduledMax } = this.#useOf(method);
      return [...(isConcurrent ? scheduledMax : counts)].some(
        ([request, count]) => count > (countsMax.get(request) ?? 1),
      );
    });
  }

  /** Returns the sources that calls with constant results write, and that no other client reads back. */
  findHidden(calls: readonly PlannedCall[], varied: ReadonlySet<string>): Set<string> | 'all' {
    const usesOf = (isVaried: boolean): Use[] =>
      calls
        // Final calls do not count, so that adding `then` cannot change the verdict on the data.
        .filter((call) => !isSetup(call) && call.client !== FINAL_CLIENT)
        .flatMap(({ call: [method] }) =>
          varied.has(method) === isVaried ? this.#useOf(method) : [],
        );
    const readers = usesOf(true);
    if (readers.length === 0) return 'all';
    const isRead = (source: string): boolean =>
      readers.some(({ named, written }) => named.has(source) && !written.has(source));
    return new Set(
      usesOf(false).flatMap(({ written }) => [...written].filter((each) => !isRead(each))),
    );
  }

  /**
   * Selects the changes to the hidden sources of a run. A call with varying results is checked through
   * them. If it overlaps another call, it may correctly write different data, such as a cache entry.
   */
  selectHidden(
    { plan, trace, isConcurrent }: Run,
    varied: ReadonlySet<string>,
  ): (change: Change) => boolean {
    const hidden = this.findHidden(plan.calls, varied);
    if (hidden === 'all') return () => true;
    const owners = trace.map(({ turn }) => turn.owner);
    const startsBeforeEnd = (a: string, b: string): boolean =>
      owners.indexOf(a) < owners.lastIndexOf(b);
    const overlaps = (own: string): boolean =>
      plan.calls.some(
        ({ id }) => id !== own && startsBeforeEnd(id, own) && startsBeforeEnd(own, id),
      );
    for (const { id, call } of plan.calls)
      if (varied.has(call[0]) && (isConcurrent || overlaps(id)))
        for (const source of this.#useOf(call[0]).written) hidden.delete(source);
    return ({ service, name, isTable }) =>
      hidden.has(service) || hidden.has(sourceOf(service, name, isTable));
  }

  #useOf(method: string): Use {
    const use: Use = this.#methods.get(method) ?? {
      named: new Set(),
      written: new Set(),
      countsMax: new Map(),
      scheduledMax: new Map(),
    };
    this.#methods.set(method, use);
    return use;
  }
}

const sourceOf = (service: string, name: string, isTable: boolean): string =>
  `${service} ${isTable ? bareName(name).toLowerCase() : groupOf(name)}`;
