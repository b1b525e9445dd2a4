// @module-tag search
/** Runs the pruning tests on more histories. Set `TEST_SCALE=10` to reach rare cases. */

import { runs } from '../../../test/support/runs.ts';
import { describePruning } from './pruning.ts';

describePruning(runs(1200));
