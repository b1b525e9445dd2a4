// Updates the process IDs and request numbers in overrides after a shrink pass removes clients, their
// pipelining or an operation.

import type { ClientPlan, Override, Scenario } from '../scenario/scenario.ts';
import { locateProcess, processAt } from '../scenario/size.ts';

/**
 * Rewrites overrides so that they match the same messages after the clients change from `before` to
 * `after`. `newIndexOf` returns a client's new index, or null if the client was removed.
 */
export function renumberOverrides(
  overrides: readonly Override[],
  before: readonly ClientPlan[],
  after: readonly ClientPlan[],
  newIndexOf: (client: number) => number | null,
): Override[] {
  const rename = (process: number): number => {
    const location = locateProcess(before, process);
    const client = location === null ? null : newIndexOf(location.client);
    return location === null || client === null
      ? process
      : processAt(after, { ...location, client });
  };
  const shift = (text: string): string =>
    text.replace(/^c(\d+)/, (_, digits: string) => `c${String(rename(Number(digits)))}`);
  return overrides.map((override) => {
    if (!('message' in override)) return override;
    const { from, to, about } = override;
    return { ...override, from: shift(from), to: shift(to), about: shift(about) };
  });
}

/**
 * Rewrites overrides so that they match the same requests after a client loses the operation at
 * `position`. Request 0 registers a session, and the operations follow in their order.
 */
export function renumberRequests(
  { clients, overrides }: Scenario,
  client: number,
  position: number,
): Override[] {
  const prefix = `c${String(processAt(clients, { client, lane: 0, generation: 0 }))}/`;
  return overrides.map((override) => {
    if (!('message' in override) || !override.about.startsWith(prefix)) return override;
    const request = Number(override.about.slice(prefix.length));
    return request > position + 1 ? { ...override, about: prefix + String(request - 1) } : override;
  });
}
