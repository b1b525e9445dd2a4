// Gives property tests the same inputs in every run.

import fc from 'fast-check';
import { inject } from 'vitest';

declare module 'vitest' {
  interface ProvidedContext {
    /** The default seed of fast-check. */
    seed: number;
  }
}

fc.configureGlobal({ seed: inject('seed') });
