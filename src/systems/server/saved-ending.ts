// Ends the replay of a saved failure in the same way as the run that was saved.

import { checkVerdict } from '../../lab/run/check-run.ts';
import { sessionMapping } from '../../lab/run/guarantees.ts';
import type { RunOutcome } from '../../lab/run/outcome.ts';
import { isSameSignature } from '../../lab/run/signature.ts';
import type { WatchedOutcome } from '../../lab/run/watch.ts';
import type { Guarantee } from '../../lab/scenario/guarantee.ts';
import { LINEARIZABLE } from '../../lab/scenario/guarantee.ts';
import type { Scenario } from '../../lab/scenario/scenario.ts';
import type { RunningServers, ServerOptions, ServerPurpose } from './purpose.ts';
import { behaviorOf, purposeOf } from './purpose.ts';

/** Makes a run end at a violation of these guarantees, and keeps the rest of its purpose. */
function asSearch(purpose: ServerPurpose, guarantees: readonly Guarantee[]): ServerPurpose {
  if ('of' in purpose) return { ...purpose, of: asSearch(purpose.of, guarantees) };
  if (purpose.kind === 'verdict') return { kind: 'search', guarantees };
  return purpose.kind === 'guess' ? { kind: 'guess', guarantees } : purpose;
}

export function withSavedEnding(running: RunningServers): RunningServers {
  const runInFull = async (scenario: Scenario, options: ServerOptions): Promise<RunOutcome> => ({
    ending: 'full',
    ...(await running.execute(scenario, options)),
  });
  return {
    stop: () => running.stop(),
    async execute(scenario, options = {}) {
      if (behaviorOf(options).endsAtViolationOf) return running.execute(scenario, options);
      const { expected, guarantees = expected?.guarantees ?? LINEARIZABLE } = scenario;
      if (expected?.verdict !== 'violation' || expected.ending === 'full')
        return runInFull(scenario, options);
      const purpose = asSearch(purposeOf(options), guarantees);
      const brief: WatchedOutcome = await running.execute(scenario, { ...options, purpose });
      // A real run cannot be repeated.
      if (!brief.hasSkippedWaits || brief.traceHash === null) return brief;
      // The saved failure may still follow another one.
      const { signature } = checkVerdict(brief, guarantees, sessionMapping(scenario));
      return isSameSignature(signature, expected.signature) ? brief : runInFull(scenario, options);
    },
  };
}
