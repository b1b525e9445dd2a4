/**
 * Compares `checkChains` with a brute-force search on random input. A chain is a sequence of states
 * that each derive from the previous one. A legal order keeps each chain's operations together and
 * sorted by stage.
 */

// @module-tag sampled

import { describe, expect, it } from 'vitest';
import {
  INITIAL_CHAIN,
  MEMBER,
  NONE,
  OPTIONAL,
  FAILED_CAS,
  checkChains,
} from '../../src/monitors/chains.ts';
import type { ChainPart, ChainColumns } from '../../src/monitors/chains.ts';
import type { RandomInt } from '../inputs.ts';
import { seededRandom } from '../../../test/support/seeded-random.ts';
import { runs } from '../../../test/support/runs.ts';

interface Item {
  readonly role: number;
  readonly chain: number;
  readonly stage: number;
  readonly call: number;
  readonly end: number;
}

/** Generates operations in a sequential order, then shifts some of their intervals. */
function generateItems(randomInt: RandomInt, hasFailedCas: boolean): readonly Item[] {
  const chains = 1 + randomInt(3);
  const items: Item[] = [];
  let time = 0;
  const push = (role: number, chain: number, stage: number): void => {
    time += randomInt(3);
    const shift = randomInt(3) === 0 ? randomInt(15) - 7 : 0;
    const call = time + shift - randomInt(4);
    const isPending =
      role === OPTIONAL || (role === MEMBER && stage % 2 === 0 && randomInt(6) === 0);
    items.push({
      role,
      chain,
      stage,
      call,
      end: isPending ? Infinity : time + shift + randomInt(4),
    });
  };
  const maybeAddFailedCas = (): void => {
    if (!hasFailedCas || randomInt(2) === 0) return;
    const chain = randomInt(chains + 2) - 1;
    push(
      FAILED_CAS,
      chain === NONE ? NONE : Math.min(chain, chains - 1),
      randomInt(6) === 0 ? 3 : 1,
    );
  };
  for (let chain = INITIAL_CHAIN; chain < chains; chain++) {
    const states = 1 + randomInt(2);
    for (let state = 0; state < states; state++) {
      if (chain !== INITIAL_CHAIN || state > 0) push(MEMBER, chain, 2 * state);
      maybeAddFailedCas();
      for (let reads = randomInt(3); reads > 0; reads--) push(MEMBER, chain, 2 * state + 1);
      maybeAddFailedCas();
    }
  }
  if (hasFailedCas && randomInt(3) === 0) push(OPTIONAL, chains, 0);
  return items.toSorted((a, b) => a.call - b.call).slice(0, 9);
}

function buildColumns(items: readonly Item[]): { part: ChainPart; chained: ChainColumns } {
  const partition = {
    callAt: Float64Array.from(items, ({ call }) => call),
    returnAt: Float64Array.from(items, ({ end }) => end),
    calls: Int32Array.from(items.keys()),
  };
  const chained = {
    role: Uint8Array.from(items, ({ role }) => role),
    chain: Int32Array.from(items, ({ chain }) => chain),
    stage: Int32Array.from(items, ({ stage }) => stage),
    chains: 6,
    isComplete: true,
    hasHeldRule: true,
  };
  return { part: partition, chained };
}

/**
 * The state of the reference implementation: the current chain and stage, and the finished chains.
 */
interface ChainState {
  readonly chain: number;
  readonly stage: number;
  readonly finishedChains: ReadonlySet<number>;
}

const INITIAL_STATE: ChainState = { chain: INITIAL_CHAIN, stage: 1, finishedChains: new Set() };

/** Returns the state after the item, or undefined if the item cannot come next. */
function applyItem(
  { chain, stage, finishedChains: left }: ChainState,
  item: Item,
): ChainState | undefined {
  if (item.role === FAILED_CAS) {
    return item.chain === chain && item.stage === (stage | 1)
      ? undefined
      : { chain, stage, finishedChains: left };
  }
  if (item.chain === chain) {
    return item.stage < stage ? undefined : { chain, stage: item.stage, finishedChains: left };
  }
  if (left.has(item.chain)) return undefined;
  return { chain: item.chain, stage: item.stage, finishedChains: new Set(left).add(chain) };
}

/** Returns whether the items have a legal order. `OPTIONAL` items may be omitted. */
function hasOrder(items: readonly Item[], state = INITIAL_STATE): boolean {
  const firstEnd = Math.min(...items.filter(({ role }) => role !== OPTIONAL).map(({ end }) => end));
  if (items.every(({ role }) => role === OPTIONAL)) return true;
  return items.some((item) => {
    const after = item.call > firstEnd ? undefined : applyItem(state, item);
    return after !== undefined && hasOrder(items.toSpliced(items.indexOf(item), 1), after);
  });
}

/** Returns the reason why an order is invalid, or undefined if it is valid. */
function findOrderError(items: readonly Item[], order: readonly number[]): string | undefined {
  let state: ChainState | undefined = INITIAL_STATE;
  let latestCall = -Infinity;
  for (const index of order) {
    const item = items[index] as Item;
    state = applyItem(state, item);
    if (state === undefined) return `operation ${index} is illegal at its position`;
    if (item.end < latestCall) return `operation ${index} violates real-time order`;
    latestCall = Math.max(latestCall, item.call);
  }
  const orderedIds = new Set(order);
  if (orderedIds.size !== order.length) return 'the order contains a duplicate operation';
  return items.every(({ role }, index) => role === OPTIONAL || orderedIds.has(index))
    ? undefined
    : 'the order omits a required operation';
}

/** Returns whether the write that creates each state is present, as `checkChains` requires. */
function hasAllWriters(items: readonly Item[]): boolean {
  return items.every(({ role, chain, stage }) => {
    if (role !== MEMBER) return true;
    const writerStages = Array.from({ length: (stage >> 1) + 1 }, (_, state) => 2 * state);
    return writerStages.every(
      (writerStage) =>
        (writerStage === 0 && chain === INITIAL_CHAIN) ||
        items.some(
          (item) => item.role === MEMBER && item.chain === chain && item.stage === writerStage,
        ),
    );
  });
}

describe('checkChains', () => {
  const RUNS = runs(6000);
  it.each([
    ['without failed cas operations', false],
    ['with failed cas operations', true],
  ])('agrees with a brute-force search %s', { tags: 'slow' }, (_name, hasFailedCas) => {
    const randomInt = seededRandom(20261124);
    const tally = { linearizable: 0, violation: 0, open: 0 };
    for (let run = 0; run < RUNS; run++) {
      const items = generateItems(randomInt, hasFailedCas);
      if (!hasAllWriters(items)) continue;
      const { part: partition, chained } = buildColumns(items);
      const result = checkChains(partition, chained);
      tally[result.kind]++;
      const isAccepted = result.kind === 'open' ? hasOrder(items) : result.kind === 'linearizable';
      if (isAccepted !== hasOrder(items)) throw new Error(JSON.stringify(items));
      if (result.kind !== 'linearizable') continue;
      const problem = findOrderError(items, Array.from(result.order));
      if (problem !== undefined) throw new Error(`${problem}: ${JSON.stringify(items)}`);
    }
    console.log(JSON.stringify(tally));
    expect(tally.linearizable).toBeGreaterThan(RUNS * 0.2);
    expect(tally.violation).toBeGreaterThan(RUNS * 0.2);
    expect(tally.open).toBeLessThanOrEqual(hasFailedCas ? RUNS * 0.01 : 0);
  });

  it('never returns linearizable when the input omits some operations', () => {
    const randomInt = seededRandom(7);
    const kinds = new Set<string>();
    for (let run = 0; run < runs(500); run++) {
      const { part: partition, chained } = buildColumns(generateItems(randomInt, run % 2 === 0));
      kinds.add(checkChains(partition, { ...chained, isComplete: false }).kind);
    }
    expect([...kinds].toSorted()).toEqual(['open', 'violation']);
  });

  it('returns an empty order for an empty history', () => {
    const { part: partition, chained } = buildColumns([]);
    expect(checkChains(partition, chained)).toEqual({
      kind: 'linearizable',
      order: new Int32Array(0),
    });
  });
});
