// Expands each client's `rounds` into an explicit list of operations, so that hosts need not handle
// repetition.

import type { StorePlan, StoreScenario } from '../store-scenario.ts';

function expandClientRounds({ rounds = 1, ...plan }: StorePlan): StorePlan {
  // Operations wait for their triggers only in the first round.
  const untriggeredRound = plan.operations.map(({ after: _event, ...planned }) => planned);
  const laterRounds = Array.from({ length: rounds - 1 }, () => untriggeredRound).flat();
  return { ...plan, operations: [...plan.operations, ...laterRounds] };
}

/**
 * Returns an equivalent scenario in which every client's repeated operations are listed explicitly.
 */
export function expandRounds(scenario: StoreScenario): StoreScenario {
  if (scenario.clients.every(({ rounds }) => rounds === undefined)) return scenario;
  return { ...scenario, clients: scenario.clients.map(expandClientRounds) };
}
