// The registry of built-in systems under test, which can be selected by name.

import type { KvpaxosSystem } from './system.ts';
import { kvpaxos } from './system.ts';
import { MUTANTS } from './mutants/mutants.ts';
import { CORRECT_VARIANTS } from './mutants/correct-variants.ts';

/** Unmodified kvpaxos as a system under test. */
export const CORRECT_STORE = kvpaxos({
  name: 'kvpaxos',
  description: 'the replicated key-value store, unmodified',
  expected: 'linearizable',
  module: import.meta.url,
});

/**
 * All built-in systems except `kvpaxos:deployed`, in order: unmodified kvpaxos, the mutants (versions
 * with a deliberate bug), and the correct variants (versions with a similar but harmless change).
 */
export const SYSTEMS: readonly KvpaxosSystem[] = [
  CORRECT_STORE,
  ...MUTANTS.map(({ name, ...mutant }) =>
    kvpaxos({ ...mutant, name: `kvpaxos:${name}`, expected: 'violation', module: import.meta.url }),
  ),
  ...CORRECT_VARIANTS.map(({ name, twinOf, ...variant }) =>
    kvpaxos({
      ...variant,
      name: `kvpaxos:${name}`,
      twinOf: `kvpaxos:${twinOf}`,
      expected: 'linearizable',
      module: import.meta.url,
    }),
  ),
];

/** Returns the built-in system with the given name, or `undefined` if there is none. */
export function findSystem(name: string): KvpaxosSystem | undefined {
  return SYSTEMS.find((system) => system.name === name);
}
