// Reads a view, the store's contents at one log slot, for the `keys`, `export` and `backup` commands.

import type { ListedPage } from '../../client/listing.ts';
import type { OpenedView, PageRequest, ViewMode, ViewPage } from '../../protocol/queries.ts';
import type { ClusterConnection } from './cluster.ts';
import { liveClientOver } from './live-client.ts';

/** One page of entries. `done` is the fraction of the view that precedes the next page. */
export interface Page extends Required<Pick<ViewPage, 'entries' | 'ends'>> {
  readonly done: number;
}

export interface StateView extends OpenedView {
  /**
   * The entries in key order. Iteration rejects with a `KvError` with code `fail` if the replica
   * stops.
   */
  readonly pages: AsyncIterable<Page>;
}

/**
 * Opens a view on the first replica that can provide one. In `here` mode, the view includes every
 * write acknowledged before this call. Rejects with a `KvError` with code `fail` on timeout.
 */
export async function openView(
  connection: ClusterConnection,
  mode: ViewMode,
  request: PageRequest,
  timeoutMs: number,
): Promise<StateView> {
  const client = liveClientOver(connection, timeoutMs);
  const listing = client.core.list(mode, request);
  const first = await client.next(listing);
  async function* pages(page: ListedPage): AsyncGenerator<Page> {
    for (; ; page = await client.next(listing)) {
      const { entries, ends = [], next, view } = page;
      yield { entries, ends, done: next === null ? 1 : next / view.parts };
      if (next === null) return;
    }
  }
  return { ...first.view, pages: pages(first) };
}
