/**
 * A key-value model whose state is the whole map. It represents a user-written model that does not
 * partition by key.
 */

import { ILLEGAL } from '../../src/index.ts';
import type { KvInput, KvModel, KvOutput, Model } from '../../src/index.ts';
import type { KvState } from '../../src/models/kv.ts';

export type MapState = ReadonlyMap<string, string>;

/** Builds a model of the whole map from a single-key model. `hooks` selects its pruning hooks. */
export function unpartitionedKv(
  keyModel: KvModel,
  hooks: 'reads only' | 'all',
): Model<MapState, KvInput, KvOutput> {
  const valueOf = (state: MapState, key: string): KvState => state.get(key) ?? keyModel.init();
  const baseModel: Model<MapState, KvInput, KvOutput> = {
    name: 'unpartitioned kv',
    init: () => new Map(),
    step(state, input, output) {
      const before = valueOf(state, input.key);
      const after = keyModel.step(before, input, output);
      if (after === ILLEGAL) return ILLEGAL;
      return after === before ? state : withEntry(state, input.key, after, keyModel.init());
    },
    equal: (a, b) => a.size === b.size && [...a].every(([key, value]) => b.get(key) === value),
    hash: hashMap,
    isReadOnly: (input, output) => keyModel.isReadOnly?.(input, output) === true,
  };
  if (hooks === 'reads only') return baseModel;
  return {
    ...baseModel,
    observes: (state, input, output) =>
      keyModel.observes?.(valueOf(state, input.key), input, output) !== false,
    overwrites: (input, output) => keyModel.overwrites?.(input, output) !== false,
    enables: (input, output, other, otherOutput) =>
      keyModel.enables?.(input, output, other, otherOutput) !== false,
    commutes: (input, _output, other) => input.key !== other.key,
  };
}

function withEntry(state: MapState, key: string, value: KvState, initial: KvState): MapState {
  const next = new Map(state);
  if (value === initial || value === null) next.delete(key);
  else next.set(key, value);
  return next;
}

/** Sums the hashes of the entries, so that key order does not matter. */
function hashMap(state: MapState): number {
  let sum = 0;
  for (const [key, value] of state) {
    let hash = value.length;
    for (let i = 0; i < key.length; i++) hash = (Math.imul(hash, 31) + key.charCodeAt(i)) | 0;
    for (let i = Math.max(0, value.length - 8); i < value.length; i++) {
      hash = (Math.imul(hash, 31) + value.charCodeAt(i)) | 0;
    }
    sum = (sum + Math.imul(hash, 0x9e3779b1)) | 0;
  }
  return sum;
}
