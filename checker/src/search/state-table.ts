/**
 * Interns model states: equal states get the same small integer ID, so that the search only
 * compares integers. Lookups use the model's `hash` and `equal` if it defines them, and otherwise a
 * `Map` for primitives and the content of plain data.
 */

import { item } from '../base/ints.ts';
import { hashState, isObject, sameState, markCreated } from '../base/plain-state.ts';
import type { Model, UNKNOWN } from '../model.ts';

export interface StateTable<S> {
  readonly states: S[];
  /** The estimated size of all states, in bytes. */
  bytes: number;
  /**
   * The number of states up to which objects are compared by identity if the model has no `equal`.
   * A search that hardly backtracks gains nothing from reading their content.
   */
  readonly identityMax: number;
  /**
   * Maps states to IDs. Created once there are more than `LINEAR_SCAN_MAX` states. Until then,
   * lookups scan `states`.
   */
  byValue: Map<S, number> | undefined;
  byHash: Map<string | number, number | number[]> | undefined;
}

const LINEAR_SCAN_MAX = 12;
const SPARE_STATES = 64;
const BYTES_PER_STATE = 64;
const BYTES_PER_ELEMENT = 16;

export function newStateTable<S>(operations = 0): StateTable<S> {
  return {
    states: [],
    bytes: 0,
    identityMax: operations + SPARE_STATES,
    byValue: undefined,
    byHash: undefined,
  };
}

/** Returns the ID of `state`, assigning a new ID if the table has no equal state. */
export function stateId<S, I, O>(table: StateTable<S>, model: Model<S, I, O>, state: S): number {
  if (model.hash !== undefined) return idByHash(table, model, state, model.hash(state));
  if (model.equal !== undefined) return idByHash(table, model, state, 0);
  const { states } = table;
  if (states.length <= LINEAR_SCAN_MAX) {
    const existing = states.indexOf(state);
    return existing >= 0 ? existing : addByValue(table, state);
  }
  return (
    table.byValue?.get(state) ??
    (isObject(state) && comparesContent(table)
      ? idByHash(table, model, state, hashState(state))
      : addByValue(table, state))
  );
}

/** Like `stateId`, for the state that `model.step(before, input, output)` has returned. */
export function successorId<S, I, O>(
  table: StateTable<S>,
  model: Model<S, I, O>,
  before: S,
  input: I,
  output: O | typeof UNKNOWN,
  state: S,
): number {
  if (model.equal === undefined && isObject(state) && state !== before && comparesContent(table))
    markCreated(state, model.step(before, input, output));
  return stateId(table, model, state);
}

function comparesContent<S>({ states, identityMax }: StateTable<S>): boolean {
  return states.length > identityMax;
}

function addByValue<S>(table: StateTable<S>, state: S): number {
  const id = append(table, state);
  if (id < LINEAR_SCAN_MAX) return id;
  if (table.byValue === undefined) {
    table.byValue = new Map(table.states.map((value, index) => [value, index]));
  }
  table.byValue.set(state, id);
  return id;
}

function append<S>(table: StateTable<S>, state: S): number {
  table.bytes += estimateBytes(state);
  return table.states.push(state) - 1;
}

/**
 * Estimates the size of a state in bytes. The estimate suits typical states: strings, arrays, maps
 * and small objects.
 */
function estimateBytes(state: unknown): number {
  if (typeof state === 'string') return BYTES_PER_STATE + 2 * state.length;
  if (typeof state !== 'object' || state === null) return BYTES_PER_STATE;
  if (Array.isArray(state)) return BYTES_PER_STATE + BYTES_PER_ELEMENT * state.length;
  if (state instanceof Set || state instanceof Map) {
    return BYTES_PER_STATE + 2 * BYTES_PER_ELEMENT * state.size;
  }
  return BYTES_PER_STATE + BYTES_PER_ELEMENT * Object.keys(state).length;
}

function idByHash<S, I, O>(
  table: StateTable<S>,
  model: Model<S, I, O>,
  state: S,
  hash: string | number,
): number {
  table.byHash ??= new Map();
  const existing = table.byHash.get(hash);
  if (existing === undefined) {
    const id = append(table, state);
    table.byHash.set(hash, id);
    return id;
  }
  if (typeof existing === 'number') {
    if (isEqual(table, model, item(table.states, existing), state)) return existing;
    const id = append(table, state);
    table.byHash.set(hash, [existing, id]);
    return id;
  }
  for (const id of existing) {
    if (isEqual(table, model, item(table.states, id), state)) return id;
  }
  const id = append(table, state);
  existing.push(id);
  return id;
}

function isEqual<S, I, O>(table: StateTable<S>, model: Model<S, I, O>, a: S, b: S): boolean {
  if (model.equal !== undefined) return model.equal(a, b);
  return a === b || (comparesContent(table) && sameState(a, b));
}
