import { expect, it } from 'vitest';
import { replicaId } from '../../../../src/systems/kvpaxos/protocol/ids.ts';
import { isDecisive } from '../../../../src/systems/kvpaxos/replica/witnesses.ts';

// `sources` gives the source of each voter's state, by ID.
it.each([
  ['two originals of three', true, [0, 1], [0, 1, 2]],
  ['an original and its copy', false, [0, 1], [0, 0, 2]],
  ['an original and a copy of the opponent', true, [0, 1], [0, 2, 2]],
  ['two copies of the opponent', false, [0, 1], [2, 2, 2]],
  ['two copies of each other', false, [0, 1], [1, 0, 2]],
  ['an original and a copy of unknown origin', false, [0, 1], [0, 7, 2]],
  ['an original and a copy of its copy', false, [0, 1], [0, 2, 0]],
  ['all voters', true, [0, 1, 2], [7, 7, 7]],
  ['two originals and one copy of five', false, [0, 1, 2], [0, 1, 1, 3, 4]],
  ['two originals and two copies of five', true, [0, 1, 2, 3], [0, 1, 1, 1, 4]],
])('%s are decisive: %s', (_, expected, group, sources) => {
  const sourceOf = (id: number) => sources.map(replicaId)[id];
  expect(isDecisive(group.map(replicaId), sources.length, sourceOf)).toBe(expected);
});
