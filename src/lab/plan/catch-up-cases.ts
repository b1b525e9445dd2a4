// The family of catch-ups, which reaches the file operations of replicas that no probe sees.

import { firstNodes } from '../generate/stage.ts';
import type { Cases, Context } from './family.ts';

/** Real processes cannot report their call sites, so their catch-ups are independent. */
const REAL_CATCH_UPS = 24;

/** In the simulator, each catch-up adds the next one. */
export function catchUpCases({ settings, sites }: Context): Cases {
  const count = settings.workload.isLive ? REAL_CATCH_UPS : 1;
  return {
    queue: firstNodes(settings.allowsDenseCases ? count : 0).flatMap((nth) => sites.catchUp(nth)),
  };
}
