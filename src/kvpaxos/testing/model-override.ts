// Selects an extended model for histories with operations that the porcupine-ts key-value model
// does not support.

import { asChecker } from '../../lab/run/checker-errors.ts';
import type { RunOutcome } from '../../lab/run/outcome.ts';
import type { AnyModel } from '../../lab/run/operations.ts';
import type { RunContext } from './history/check.ts';
import { checkClientGuarantees } from './history/check.ts';
import { clientModel } from './history/model.ts';
import { modelFor } from '../kv/model.ts';
import { isStream } from '../kv/stream-operations.ts';

type History = RunOutcome['history'];

export function modelOverrideFor(history: History): Pick<RunOutcome, 'model'> {
  const needsClientModel = history.some(
    ({ input }) => input !== undefined && (isStream(input) || 'ttlMs' in input),
  );
  const model = needsClientModel ? clientModel(history, []) : modelFor(history);
  return model === undefined ? {} : { model: model as unknown as AnyModel };
}

/** Returns the fields of a run's outcome that make `checkRun` check all client guarantees. */
export function clientChecksFor(
  history: History,
  context: RunContext = {},
): Pick<RunOutcome, 'model' | 'witness' | 'complaint' | 'undecided'> {
  return asChecker(() => ({
    ...modelOverrideFor(history),
    ...checkClientGuarantees(history, context),
  }));
}
