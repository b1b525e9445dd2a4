// Clients that go through their operations again and again. Hosts know only what is written out.

import type { ClientPlan, Scenario } from '../../../../lab/scenario/scenario.ts';

function inOneRound({ rounds = 1, ...plan }: ClientPlan): ClientPlan {
  // An event is waited for once.
  const again = plan.operations.map(({ after: _event, ...planned }) => planned);
  const later = Array.from({ length: rounds - 1 }, () => again).flat();
  return { ...plan, operations: [...plan.operations, ...later] };
}

/** The same scenario, with every round of every client written out. */
export function writtenOut(scenario: Scenario): Scenario {
  if (scenario.clients.every(({ rounds }) => rounds === undefined)) return scenario;
  return { ...scenario, clients: scenario.clients.map(inOneRound) };
}
