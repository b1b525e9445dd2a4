/** Runs the pruning tests on more histories. Set `RUNS_SHARE=10` to reach rare cases. */

import { runs } from '../../../test/support/runs.ts';
import { describePruning } from './pruning.ts';

describePruning(runs(1200));
