/** Checks that pruning the search never changes a verdict. */

// @module-tag slow
// @module-tag sampled

import { runs } from '../trust/runs.ts';
import { describePruning } from './pruning.ts';

describePruning(runs(600));
