// Generates the table of waits from the file that computes them.

import { formatDuration } from '../../src/base/numbers.ts';
import type { WaitName } from '../../src/systems/server/waits.ts';
import { WAITS, waitsOf } from '../../src/systems/server/waits.ts';
import { paragraphs, table } from './markdown.ts';

const format = (ms: number): string => (ms > 0 && ms < Infinity ? formatDuration(ms) : 'none');

function defaultOf(name: WaitName): string {
  const sim = format(waitsOf({}, 'sim')[name]);
  const live = format(waitsOf({}, 'live')[name]);
  return sim === live ? sim : `${sim} on \`sim\`, ${live} on \`live\``;
}

export const waitsPage = (): string =>
  paragraphs(
    '# How long linlab waits',
    '[The consensus guide](../guides/consensus.md#how-long-a-test-waits) explains the waits that matter most. A case on servers passes through these phases, both in the simulator and on real processes:',
    table(
      ['Phase', 'Work'],
      [
        ['start', 'Start or reset the cluster, find its leader, and connect the clients.'],
        ['load', 'Run the clients and the faults.'],
        ['heal', 'End the faults, and restart the crashed nodes.'],
        ['recover', 'Wait for the nodes that have exited by themselves.'],
        ['check', 'Read every key, let the system settle, and check rules and liveness.'],
        [
          'turns',
          'Repeat the checks while [some nodes stay out](../guides/liveness.md#keep-serving-while-a-node-is-out).',
        ],
        ['stop', 'Take the last samples of `state`, and close the connections.'],
      ],
    ),
    "Most waits end long before their limit. The simulator spends virtual time on them, which costs only the CPU time of the programs' timers. The formulas count an unset `failoverMs` as 1 s. A [campaign's deadline](../guides/campaigns.md#the-deadline) or Ctrl+C ends any wait, and leaves its case without a verdict.",
    table(
      ['Phase', 'linlab waits for', 'Limit', 'Default', 'At the limit'],
      (Object.keys(WAITS) as WaitName[]).map((name) => {
        const { phase, subject, formula, atLimit } = WAITS[name];
        return [phase, subject, formula, defaultOf(name), atLimit];
      }),
    ),
  );
