/** Checks that pruning the search never changes a verdict. */

// @module-tag slow
// @module-tag sampled

import { runs } from '../../../test/support/runs.ts';
import { describePruning } from './pruning.ts';

describePruning(runs(600));
