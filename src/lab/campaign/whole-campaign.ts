// Adds up the stages of the default campaign. In memory, the fields of a campaign describe its first stage,
// so every count that a user sees must come from here.

import type { Guarantee } from '../scenario/guarantee.ts';
import type { GuaranteeCounts } from './execution/batch.ts';
import type { EvidenceGap } from './inconclusive.ts';
import type { Evidence } from './statistics/evidence.ts';
import { addEvidence } from './statistics/evidence.ts';

export interface Totals {
  readonly cases: number;
  readonly casesPerSecond: number;
  readonly operations: number;
  readonly virtualSeconds: number;
  readonly verdicts: {
    readonly linearizable: number;
    readonly holds?: number | undefined;
    readonly violation: number;
    readonly unknown: number;
  };
  readonly guarantees?:
    | readonly (GuaranteeCounts & { readonly guarantee: Guarantee })[]
    | undefined;
  readonly evidence?: Evidence | undefined;
  readonly inconclusive?: readonly EvidenceGap[] | undefined;
  readonly faults?: readonly string[] | undefined;
  readonly leftOut?: readonly { readonly fault: string; readonly why: string }[] | undefined;
}

export const TOTAL_FIELDS = [
  'cases',
  'casesPerSecond',
  'operations',
  'virtualSeconds',
  'verdicts',
  'guarantees',
  'evidence',
  'inconclusive',
  'faults',
  'leftOut',
] as const satisfies readonly (keyof Totals)[];

interface Named {
  readonly system: string;
  readonly host: string;
}

interface Stage extends Totals, Named {
  readonly allowInconclusive?: boolean | undefined;
}

export const stageName = ({ system, host }: Named): string => `${system} on ${host}`;

const sumOf = <T>(items: readonly T[], countOf: (item: T) => number): number =>
  items.reduce((total, item) => total + countOf(item), 0);

const orAbsent = <T>(items: T[]): T[] | undefined => (items.length === 0 ? undefined : items);

/** Returns the fields of `Totals` for all stages together. Each gap names its stage. */
export function totalsOf(
  campaign: Stage & { readonly deployed?: readonly Stage[] | undefined },
): Totals {
  const { deployed = [], allowInconclusive } = campaign;
  if (deployed.length === 0) return campaign;
  const stages = [campaign, ...deployed];
  const cases = sumOf(stages, (stage) => stage.cases);
  const seconds = sumOf(
    stages,
    (stage) => stage.casesPerSecond && stage.cases / stage.casesPerSecond,
  );
  const count = (verdict: keyof Totals['verdicts']): number =>
    sumOf(stages, ({ verdicts }) => verdicts[verdict] ?? 0);
  const rows = stages.flatMap(({ guarantees = [] }) => guarantees);
  // A stage that runs without faults accepts its own gaps.
  const judged = stages.filter((stage) => allowInconclusive ?? stage.allowInconclusive !== true);
  const enabled = stages.flatMap(
    ({ faults, evidence }) => faults ?? Object.keys(evidence?.faults ?? {}),
  );
  return {
    cases,
    casesPerSecond: seconds && Math.round((100 * cases) / seconds) / 100,
    operations: sumOf(stages, ({ operations }) => operations),
    virtualSeconds: sumOf(stages, ({ virtualSeconds }) => virtualSeconds),
    verdicts: {
      linearizable: count('linearizable'),
      ...(campaign.verdicts.holds !== undefined && { holds: count('holds') }),
      violation: count('violation'),
      unknown: count('unknown'),
    },
    guarantees: campaign.guarantees?.map(({ guarantee }) => {
      const own = rows.filter((row) => row.guarantee === guarantee);
      return {
        guarantee,
        holds: sumOf(own, ({ holds }) => holds),
        violation: sumOf(own, ({ violation }) => violation),
        unknown: sumOf(own, ({ unknown }) => unknown),
      };
    }),
    evidence: stages.map(({ evidence }) => evidence).reduce((sum, next) => addEvidence(sum, next)),
    inconclusive: orAbsent(
      judged.flatMap((stage) =>
        (stage.inconclusive ?? []).map((gap) => ({
          ...gap,
          reason: `${stageName(stage)}: ${gap.reason}`,
        })),
      ),
    ),
    faults: [...new Set(enabled)],
    leftOut: orAbsent(stages.flatMap(({ leftOut = [] }) => leftOut)),
  };
}
