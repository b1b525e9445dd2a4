// Saved campaigns encode fault kinds by position, so every list of them must have the same order.

import { expect, it } from 'vitest';
import { STORE_FAULTS } from '../../src/kvpaxos/testing/fault-descriptors.ts';
import { FAULT_KINDS, OPTIONAL_FAULTS } from '../../src/kvpaxos/testing/faults.ts';

it('STORE_FAULTS describes every fault kind, in the order of FAULT_KINDS', () => {
  expect(Object.keys(STORE_FAULTS)).toEqual([...FAULT_KINDS, ...OPTIONAL_FAULTS]);
});

it('the bit that encodes each fault kind equals its index in FAULT_KINDS', () => {
  const bits = FAULT_KINDS.map((kind) => STORE_FAULTS[kind].bit);
  expect(bits).toEqual([...FAULT_KINDS.keys()]);
});
