// What shrinking knows of a system. Called by whoever shrinks its scenarios.

import type { SystemUnderTest } from '../run/system.ts';
import { areRunsDear, faultsOn } from '../run/system.ts';
import type { ShrinkRequest } from './shrink.ts';

type Stock = Pick<
  ShrinkRequest,
  'faults' | 'known' | 'operations' | 'shrinking' | 'runsMax' | 'isThrifty'
>;

/** Who says what its clients can ask also says what is simpler of it; others have standard scenarios. */
export async function stockOf(system: SystemUnderTest): Promise<Stock> {
  const shrinking = await system.shrinking?.();
  const own = {
    ...(shrinking === undefined ? {} : { shrinking }),
    ...(system.shrinkRunsMax === undefined ? {} : { runsMax: system.shrinkRunsMax }),
    isThrifty: areRunsDear(system),
  };
  if (system.operations !== undefined) return { operations: system.operations, ...own };
  return { faults: faultsOn(system, 'sim'), known: (await system.known?.()) ?? [], ...own };
}
