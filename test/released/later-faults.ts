import type { Faults } from '../../src/lab/faults/fault.ts';
import type { OPERATOR_FAULTS } from '../../src/systems/kvpaxos/testing/faults.ts';

/** The fault kinds that were added after 0.3.0. */
export type LaterFaults = Pick<Faults, (typeof OPERATOR_FAULTS)[number]>;
