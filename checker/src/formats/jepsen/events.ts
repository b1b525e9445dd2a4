/** Reads the events of a Jepsen history in any syntax, for linearizability and for isolation. */

import { readEtcdEvents } from '../etcd/log.ts';
import type { FormatName, Tally } from '../history-file.ts';
import type { TextWindow } from '../syntax/text-window.ts';
import { readEdnEvents } from './edn.ts';
import type { LocatedFields } from './fields.ts';
import { readJsonEvents } from './json.ts';
import { readTextEvents } from './lines.ts';

const SYNTAXES = {
  'jepsen-edn': readEdnEvents,
  maelstrom: readEdnEvents,
  'kv-text': readEdnEvents,
  'jepsen-json': readJsonEvents,
  'jepsen-text': readTextEvents,
  'etcd-log': readEtcdEvents,
} satisfies Partial<Record<FormatName, unknown>>;

export type EventFormat = keyof typeof SYNTAXES;

export const isEventFormat = (format: FormatName): format is EventFormat => format in SYNTAXES;

/**
 * Yields the events in line order, each while it is in the window. `reopen` starts another pass over
 * the text. Throws `FormatError` for invalid syntax.
 */
export function readEvents(
  window: TextWindow,
  format: EventFormat,
  tally: Tally,
  reopen: () => TextWindow,
): Generator<LocatedFields> {
  return window.read(() => SYNTAXES[format](window, tally, reopen));
}
