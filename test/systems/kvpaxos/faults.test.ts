// Kinds of faults stand in drafts, files and lists: each is described once, in the same order everywhere.

import { expect, it } from 'vitest';
import { FAULT_BITS } from '../../../src/lab/faults/fault.ts';
import { STORE_FAULTS } from '../../../src/systems/kvpaxos/fault-descriptors.ts';
import { FAULT_KINDS, FIRST_FAULT_KINDS } from '../../../src/systems/kvpaxos/faults.ts';

it('every kind that the store suffers is described, in the order of the list', () => {
  expect(Object.keys(STORE_FAULTS)).toEqual([...FAULT_KINDS]);
});

it('each has a bit of its own in drafts, which campaigns keep', () => {
  const bits = FAULT_KINDS.map((kind) => STORE_FAULTS[kind].bit);
  expect(bits).toEqual([...FAULT_KINDS.keys()]);
  expect(FIRST_FAULT_KINDS).toHaveLength(FAULT_BITS);
});
