// Words the gaps that faults leave if they did not run, each with the line that would leave them out.

import { joinWithAnd } from '../faults/describe.ts';
import type { FaultKind } from '../faults/fault.ts';
import type { SystemUnderTest } from '../run/system.ts';
import type { CampaignRequest } from './request.ts';
import type { Gap } from './statistics/evidence.ts';

const CUSTOM_PREFIX = 'custom:';

const isCustom = (kind: FaultKind): boolean => kind.startsWith(CUSTOM_PREFIX);

function describeLeavingOut(
  system: SystemUnderTest,
  enabled: readonly FaultKind[],
  omitted: readonly FaultKind[],
): string {
  const kept = enabled.filter((kind) => !omitted.includes(kind) && !isCustom(kind));
  const custom = omitted.filter(isCustom).map((kind) => kind.slice(CUSTOM_PREFIX.length));
  // kvpaxos has no definition that a user could edit.
  const line =
    system.operations === undefined
      ? `pass \`--faults ${kept.join(',') || 'none'}\``
      : `set \`faults: [${kept.map((kind) => `'${kind}'`).join(', ')}]\``;
  const changes = [
    ...(custom.length < omitted.length ? [line] : []),
    ...(custom.length > 0 ? [`remove ${joinWithAnd(custom)} from \`customFaults\``] : []),
  ];
  return `to test without ${omitted.length === 1 ? 'it' : 'them'}, ${changes.join(' and ')}`;
}

/** `abandoned` lists the enabled faults that even the extra cases have not applied. */
export function faultGaps(
  { system, leftOut = [] }: Pick<CampaignRequest, 'system' | 'leftOut'>,
  enabled: readonly FaultKind[],
  abandoned: readonly FaultKind[],
): Gap[] {
  const listed = leftOut.filter(({ isListed }) => isListed);
  const unavailable = listed.map(({ fault }) => fault);
  const causes = listed.map(({ why }) => why).join('. ');
  const reasons = [
    ...(listed.length === 0
      ? []
      : [`the definition lists ${joinWithAnd(unavailable)}, which did not run (${causes})`]),
    ...(abandoned.length === 0 ? [] : [`no case could apply ${joinWithAnd(abandoned)}`]),
  ];
  if (reasons.length === 0) return [];
  const remedy = describeLeavingOut(system, enabled, [...unavailable, ...abandoned]);
  return [{ reason: reasons.join(', and '), remedy }];
}
