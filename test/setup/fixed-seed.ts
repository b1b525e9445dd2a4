// Gives property tests the same inputs in every run. The deep tier repeats them with random seeds.

import fc from 'fast-check';

fc.configureGlobal({ seed: 1 });
