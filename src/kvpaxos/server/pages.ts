// Reads a range of keys from a frozen version of the store, page by page.

import type { FrozenIndex, IndexSlice } from '../kv/ordered-index.ts';
import { positionOf, readSlice } from '../kv/ordered-index.ts';
import { BATCH_UNITS, scaleLimit } from '../protocol/limits.ts';
import type { PageRequest } from '../protocol/queries.ts';
import type { LocalSettings } from '../protocol/cluster-settings.ts';

/** The entry limit per page, which bounds how long a page blocks other requests. */
const PAGE_ENTRIES_MAX = 1 << 14;

/** Returns one page of the entries in `range`, starting at position `part` or later. */
export function readViewPage(
  view: FrozenIndex,
  part: number,
  { range: { prefix = '', from = '', to }, withValues }: PageRequest,
  settings: LocalSettings,
): IndexSlice {
  const start = Math.max(part, positionOf(view, from > prefix ? from : prefix));
  return readSlice(view, start, {
    entriesMax: settings.messageEntries ?? PAGE_ENTRIES_MAX,
    unitsMax: scaleLimit(BATCH_UNITS, settings),
    withValues,
    isPastEnd: (key) => !key.startsWith(prefix) || (to !== undefined && key >= to),
  });
}
