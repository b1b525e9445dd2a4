import type { Faults } from '../../src/lab/faults/fault.ts';
import type { OPERATOR_FAULTS, OPTIONAL_FAULTS } from '../../src/systems/kvpaxos/testing/faults.ts';
import type { COMMON_FAULTS } from '../../src/lab/faults/common.ts';
import type { SERVER_FAULTS } from '../../src/lab/faults/server-faults.ts';

/** The fault kinds that were added after 0.3.0. */
export type LaterFaults = Pick<
  Faults,
  | (typeof OPERATOR_FAULTS | typeof OPTIONAL_FAULTS)[number]
  | Exclude<keyof typeof SERVER_FAULTS, keyof typeof COMMON_FAULTS>
>;
