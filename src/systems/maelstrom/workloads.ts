// The supported workloads, keyed by their Maelstrom names.

import { counterWorkload } from './counters.ts';
import { kafka } from './kafka.ts';
import { linKv } from './lin-kv.ts';
import { broadcast, gSet } from './sets.ts';
import type { Settings } from './settings.ts';
import { echo, uniqueIds } from './simple.ts';
import { transactionWorkload } from './transactions.ts';
import type { Workload } from './workload.ts';

export const WORKLOADS = {
  'lin-kv': linKv,
  echo: () => echo,
  'unique-ids': () => uniqueIds,
  broadcast,
  'g-set': () => gSet,
  'g-counter': () => counterWorkload(0),
  'pn-counter': () => counterWorkload(-5),
  kafka,
  'txn-list-append': (settings) => transactionWorkload('append', settings),
  'txn-rw-register': (settings) => transactionWorkload('w', settings),
} as const satisfies Record<string, (settings: Settings) => Workload>;
