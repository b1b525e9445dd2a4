// A campaign for which the user has set no limit continues until it has applied every enabled fault.
// This file decides how long it keeps trying, and words the gap that remains.

import { pluralize } from '../../base/numbers.ts';
import { joinWithAnd } from '../faults/describe.ts';
import type { FaultKind } from '../faults/fault.ts';
import { capabilitiesOf } from '../run/system.ts';
import type { CaseStatistics } from './execution/batch.ts';
import type { CampaignRequest } from './request.ts';
import type { Gap } from './statistics/evidence.ts';

/**
 * A fault is given up after this many cases have scheduled it in vain. The plan for servers aims its
 * faults, whereas a random fault often misses.
 */
const MISSES_MAX = { planned: 10, random: 100 } as const;

/** After this many cases, even a fault that no case has scheduled is given up. */
const CASES_MAX = { virtual: 2000, live: 200 } as const;

type Counts = Pick<CaseStatistics, 'cases' | 'verdicts' | 'evidence'>;

const isCustom = (kind: FaultKind): boolean => kind.startsWith('custom:');

export class FaultWait {
  readonly #request: Pick<CampaignRequest, 'system' | 'host'>;
  readonly #faults: readonly FaultKind[];

  constructor(request: Pick<CampaignRequest, 'system' | 'host'>, faults: readonly FaultKind[]) {
    this.#request = request;
    this.#faults = faults;
  }

  /** A campaign that cannot pass anyway misses no fault. */
  #missingIn({ verdicts, evidence }: Counts): FaultKind[] {
    if (verdicts.violation + verdicts.unknown > 0) return [];
    return this.#faults.filter((kind) => (evidence?.faults[kind] ?? 0) === 0);
  }

  /** Returns the faults for which further cases must run. */
  awaited(sum: Counts): FaultKind[] {
    const { system, host } = this.#request;
    if (sum.cases >= CASES_MAX[host === 'live' ? 'live' : 'virtual']) return [];
    const { hasServerFaults } = capabilitiesOf(system, host);
    const missesMax = MISSES_MAX[hasServerFaults ? 'planned' : 'random'];
    return this.#missingIn(sum).filter(
      (kind) => (sum.evidence?.missedFaults?.[kind] ?? 0) < missesMax,
    );
  }

  /** Names the faults that were given up, with the line that leaves them out. */
  gaps(sum: Counts): Gap[] {
    const missing = this.#missingIn(sum);
    if (missing.length === 0 || this.awaited(sum).length > 0) return [];
    const reason = `${joinWithAnd(missing)} could not be applied in ${pluralize(sum.cases, 'case')}`;
    return [{ reason, remedy: describeLeavingOut(this.#request, this.#faults, missing) }];
  }
}

/** Returns the change that tests a system with `faults`, but without `omitted`. */
export function describeLeavingOut(
  { system }: Pick<CampaignRequest, 'system'>,
  faults: readonly FaultKind[],
  omitted: readonly FaultKind[],
): string {
  const kept = faults.filter((kind) => !omitted.includes(kind) && !isCustom(kind));
  const custom = omitted.filter(isCustom).map((kind) => kind.slice('custom:'.length));
  const line =
    system.operations === undefined
      ? `pass \`--faults ${kept.join(',') || 'none'}\``
      : `set \`faults: [${kept.map((kind) => `'${kind}'`).join(', ')}]\``;
  const changes = [
    ...(custom.length < omitted.length ? [line] : []),
    ...(custom.length > 0 ? [`remove ${joinWithAnd(custom)} from \`customFaults\``] : []),
  ];
  return `to test without ${omitted.length === 1 ? 'that fault' : 'those faults'}, ${changes.join(' and ')}`;
}
