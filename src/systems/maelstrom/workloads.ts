// The supported workloads, keyed by their Maelstrom names.

import { gCounter, pnCounter } from './counters.ts';
import { kafka } from './kafka.ts';
import { linKv } from './lin-kv.ts';
import { broadcast, gSet } from './sets.ts';
import { echo, uniqueIds } from './simple.ts';
import { TRANSACTION_WORKLOADS } from './transactions.ts';
import type { Workload } from './workload.ts';

export const DEFAULT_CONSISTENCY = 'strict-serializable';

export const WORKLOADS: Readonly<Record<string, Workload>> = {
  'lin-kv': linKv,
  echo,
  'unique-ids': uniqueIds,
  broadcast,
  'g-set': gSet,
  'g-counter': gCounter,
  'pn-counter': pnCounter,
  kafka,
  'txn-list-append': TRANSACTION_WORKLOADS['txn-list-append'][DEFAULT_CONSISTENCY] as Workload,
  'txn-rw-register': TRANSACTION_WORKLOADS['txn-rw-register'][DEFAULT_CONSISTENCY] as Workload,
};

/**
 * The workloads that also support weaker consistency models, keyed by workload name and then by
 * consistency model.
 */
export const CONSISTENCY_VARIANTS: Readonly<Record<string, Readonly<Record<string, Workload>>>> =
  TRANSACTION_WORKLOADS;
