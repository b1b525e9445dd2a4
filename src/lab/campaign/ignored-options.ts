// Finds the campaign options that have no effect on a given system.

import type { CampaignStrategy } from '../generate/strategies.ts';
import { NOVELTY, PORTFOLIO } from '../generate/strategies.ts';
import type { SystemUnderTest } from '../run/system.ts';
import { supportedStrategies } from '../generate/generate.ts';
import { defaultHost, generatorSettingsFor } from '../run/system.ts';
import { joinWithAnd } from '../faults/describe.ts';

/** An option and the reason why it has no effect. */
export type IgnoredOption = readonly [option: 'replicas' | 'strategy', why: string];

/** `replicas` is undefined if the user did not choose a number. */
export async function ignoredOptions(
  system: SystemUnderTest,
  replicas: number | undefined,
  strategies: readonly CampaignStrategy[] = PORTFOLIO,
  host = defaultHost(system),
): Promise<IgnoredOption[]> {
  const { name, nodes = replicas } = system;
  const ignored: IgnoredOption[] = [];
  if (replicas !== undefined && replicas !== nodes) {
    ignored.push(['replicas', `${name} sets its own number of nodes (${String(nodes)})`]);
  }
  const supported = supportedStrategies(await generatorSettingsFor(system, host, 1));
  const unsupported = strategies.filter((name) => name !== NOVELTY && !supported.includes(name));
  if (unsupported.length > 0 && strategies.join() !== PORTFOLIO.join()) {
    const names = host === 'live' ? supported : [...supported, NOVELTY];
    ignored.push([
      'strategy',
      `${name} supports only ${joinWithAnd(names)} (received ${unsupported.join(', ')})`,
    ]);
  }
  return ignored;
}
