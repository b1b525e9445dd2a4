/** Decodes the history embedded in the page into typed arrays for drawing. */

import type { PageData } from '../data.ts';

export interface PageHistory {
  readonly count: number;
  /**
   * Operation IDs. Like the other columns, this array is indexed by an operation's position in call
   * order.
   */
  readonly id: Int32Array;
  readonly call: Float64Array;
  /** The return time of each operation, or Infinity if it never returned. */
  readonly end: Float64Array;
  readonly lane: Int32Array;
  readonly part: Int32Array;
  readonly lanes: readonly string[];
  readonly parts: readonly string[];
  readonly isCore: Uint8Array;
  /**
   * The time at which each operation takes effect, or NaN if it is not part of the linearization.
   */
  readonly linearizationPoint: Float64Array;
  /** The longest linearizable prefixes, as lists of operation positions. */
  readonly partials: readonly (readonly number[])[];
  /** The positions of the operations that the page zooms to when it opens. */
  readonly conflict: readonly number[];
  readonly faults: PageData['faults'];
  /** The positions of each lane's operations, in call order. */
  readonly positionsByLane: readonly Int32Array[];
  /** The time range of the history, from the first call to the last call or return. */
  readonly from: number;
  readonly to: number;
  text(position: number): string;
  process(position: number): number;
  positionOf(id: number): number;
}

/** Decodes the output of `compressToBase64`. */
export async function decompressPageData(text: string): Promise<PageData> {
  const bytes = Uint8Array.from(atob(text), (character) => character.charCodeAt(0));
  const stream = new Blob([bytes]).stream().pipeThrough(new DecompressionStream('deflate-raw'));
  return (await new Response(stream).json()) as PageData;
}

export function readHistory(data: PageData): PageHistory {
  const count = data.id.length;
  const call = Float64Array.from(deltaDecode(data.call));
  const end = new Float64Array(count);
  const id = deltaDecode(data.id);
  const text = deltaDecode(data.text);
  let to = -Infinity;
  for (let i = 0; i < count; i++) {
    const timestamp = call[i] ?? 0;
    const duration = data.took[i] ?? -1;
    end[i] = duration < 0 ? Infinity : timestamp + duration;
    to = Math.max(to, duration < 0 ? timestamp : timestamp + duration);
  }
  const positions = new Map(id.map((operationId, position) => [operationId, position]));
  const positionOf = (operationId: number): number => positions.get(operationId) ?? -1;
  const { lane, lanes } = assignLanes(data);
  const isCore = new Uint8Array(count);
  for (const operationId of data.core) isCore[positionOf(operationId)] = 1;
  return {
    count,
    id: Int32Array.from(id),
    call,
    end,
    lane,
    part: Int32Array.from(data.part),
    lanes,
    parts: data.parts,
    isCore,
    linearizationPoint: computeLinearizationPoints(deltaDecode(data.witness), call, positionOf),
    partials: data.partials.map((ids) => ids.map(positionOf)),
    conflict: data.core.map(positionOf),
    faults: data.faults,
    positionsByLane: groupByLane(lane, lanes.length),
    from: call[0] ?? 0,
    to: Math.max(to, (call[0] ?? 0) + 1),
    text: (position) => data.texts[text[position] ?? -1] ?? '',
    process: (position) => data.process[position] ?? 0,
    positionOf,
  };
}

function deltaDecode(differences: readonly number[]): number[] {
  let sum = 0;
  return differences.map((difference) => (sum += difference));
}

function assignLanes(data: PageData): { lane: Int32Array; lanes: string[] } {
  const processes = [...new Set(data.process)].sort((a, b) => a - b);
  const laneOf = new Map(processes.map((process, index) => [process, index]));
  const lane = Int32Array.from(data.process, (process) => laneOf.get(process) ?? 0);
  return { lane, lanes: processes.map((process) => `process ${String(process)}`) };
}

/**
 * Places each operation's linearization point at the latest call time among that operation and its
 * predecessors in the linearization. This time always lies between the operation's call and return.
 */
function computeLinearizationPoints(
  witness: readonly number[],
  call: Float64Array,
  positionOf: (id: number) => number,
): Float64Array {
  const points = new Float64Array(call.length).fill(NaN);
  let latest = -Infinity;
  for (const id of witness) {
    const position = positionOf(id);
    latest = Math.max(latest, call[position] ?? latest);
    points[position] = latest;
  }
  return points;
}

function groupByLane(lane: Int32Array, lanes: number): Int32Array[] {
  const sizes = new Int32Array(lanes);
  for (const laneIndex of lane) sizes[laneIndex] = (sizes[laneIndex] ?? 0) + 1;
  const groups = Array.from(sizes, (size) => new Int32Array(size));
  sizes.fill(0);
  lane.forEach((laneIndex, position) => {
    const next = sizes[laneIndex] ?? 0;
    const group = groups[laneIndex];
    if (group !== undefined) group[next] = position;
    sizes[laneIndex] = next + 1;
  });
  return groups;
}
