// The families with a single fault in each case. Their first cases are the fixed opening of a campaign.

import { firstNodes } from '../generate/stage.ts';
import { damageEntries } from './damage.ts';
import { outageEntries } from './durability.ts';
import type { Entry } from './entry.ts';
import { LOAD_COST } from './entry.ts';
import type { Cases, Context } from './family.ts';
import { keylessEntries } from './keyless.ts';
import { lastingEntries, turnEntries } from './turns.ts';

/** The simulator starts with the first listed fault, and an outage of all nodes. */
const SIMULATED_FIRST_ROWS = 2;

/** On real processes, such a row takes as long as many others, so it has its own share. */
const isSlowRow = ({ settings }: Context, { isBulk }: Entry): boolean =>
  isBulk === true && settings.workload.isLive === true;

export function rowCases(context: Context): Cases {
  const { settings, table } = context;
  const { workload, stage, tolerances } = settings;
  const rows = table.filter((row) => !isSlowRow(context, row));
  const firstCount = workload.isLive
    ? stage.faults.filter((kind) => table.some(({ fault }) => fault === kind)).length
    : SIMULATED_FIRST_ROWS;
  const opening = [
    ...rows.slice(0, firstCount),
    // If only the final state counts, the later writes of other cases can hide a loss.
    ...(settings.settles ? outageEntries(settings) : []),
    ...(workload.hasServerFaults
      ? [
          ...keylessEntries(settings, settings.seed),
          ...turnEntries(settings, tolerances),
          ...damageEntries(settings, tolerances),
        ]
      : []),
  ];
  const lasting = workload.hasServerFaults
    ? tolerances.flatMap((role) => lastingEntries(settings, role))
    : [];
  const later = rows.slice(firstCount);
  const rounds = firstNodes(Math.max(lasting.length, later.length));
  return {
    queue: [...opening, ...rounds.flatMap((nth) => [lasting[nth] ?? [], later[nth] ?? []].flat())],
    // A failure with a single fault is the easiest to shrink. Points have only one fault too.
    leading: () => (context.hasPeers || workload.isLive ? opening.length : 1),
  };
}

export const manyWriteCases = (context: Context): Cases => ({
  queue: context.table
    .filter((row) => isSlowRow(context, row))
    .map((row) => ({ ...row, cost: 2 * LOAD_COST })),
});
