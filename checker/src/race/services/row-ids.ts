/** Tells the IDs that a run generated from those of rows that existed before its calls. */

import type { IdOrigin } from '../engine/id-origins.ts';
import type { World } from '../engine/world.ts';
import type { Effects } from './effects.ts';
import { bareName } from './effects.ts';
import type { Message } from './host.ts';
import type { GeneratedId } from '../../wire/protocol.ts';
import type { Server } from './server.ts';

/** Only the highest IDs are read. Lower ones count as fixed. */
const IDS_MAX = 200;

interface Column {
  readonly read: () => Promise<readonly (readonly unknown[])[] | undefined>;
  /** The IDs before the calls of this run, highest first. */
  ids: readonly string[];
}

export class RowIds {
  readonly #columns = new Map<string, Column>();
  readonly #inserted = new Set<string>();
  /** The effects of the latest request, by call and label. */
  readonly #requests = new Map<string, Effects>();

  /**
   * For each call, the integers that its writes have returned from a server without a catalog. Such
   * an integer may be an ID if the call goes on to store it.
   */
  readonly #issued = new Map<string, Set<string>>();

  /** All IDs of a column count as new in the run that discovers it. */
  get columnCount(): number {
    return this.#columns.size;
  }

  async beginCalls(): Promise<void> {
    this.#inserted.clear();
    this.#requests.clear();
    this.#issued.clear();
    for (const column of this.#columns.values())
      column.ids = ((await column.read().catch(() => [])) ?? []).map(String);
  }

  noteRequest({ ids }: World, message: Message, effects: Effects): void {
    const {
      content,
      origin: { owner },
    } = message;
    ids.isOpaque ||= effects.isWrite && message.service.kind === 'server' && content === undefined;
    const issued = effects.isWrite ? this.#issued.get(owner) : undefined;
    for (const id of issued === undefined ? [] : storedIntegers(message))
      if (issued?.has(id)) ids.add(id, { source: '', position: 'new', owner });
    for (const table of effects.inserted) this.#inserted.add(bareName(table));
    this.#requests.set(keyOf(message), effects);
    if (message.content !== undefined) this.#requests.set(message.origin.owner, effects);
  }

  noteResponse({ ids }: World, message: Message, server: Server): void {
    const { owner } = message.origin;
    const request = this.#requests.get(keyOf(message)) ?? this.#requests.get(owner);
    for (const generated of message.generatedIds ?? [])
      ids.add(generated.id, { ...this.#originOf(generated, request, server), owner });
    if (request?.isWrite !== true || message.generatedIds !== undefined) return;
    const received = integersIn(message.describe()[0] ?? '');
    this.#issued.set(owner, new Set([...(this.#issued.get(owner) ?? []), ...received]));
  }

  #originOf(
    { id, table, column }: GeneratedId,
    request: Effects | undefined,
    { monitor, settings }: Server,
  ): Omit<IdOrigin, 'owner'> {
    if (column === '') {
      const [inserted = '', other] = request?.inserted ?? [];
      return { source: other === undefined ? bareName(inserted) : '', position: 'new' };
    }
    if (table === '') {
      const hasNewRows = request?.named.some((name) => this.#inserted.has(bareName(name))) ?? true;
      return { source: '', position: hasNewRows ? 'new' : 'fixed' };
    }
    const sql = `select ${column} from ${table} order by 1 desc limit ${IDS_MAX}`;
    const key = `${settings.name} ${sql}`;
    const known = this.#columns.get(key) ?? { read: async () => monitor?.read([sql]), ids: [] };
    this.#columns.set(key, known);
    const index = known.ids.indexOf(id);
    const isLow = Number(id) < Number(known.ids[IDS_MAX - 1]);
    return { source: bareName(table), position: index >= 0 ? index : isLow ? 'fixed' : 'new' };
  }
}

const integersIn = (text: string): string[] => text.match(/\d+/g) ?? [];

/** A number that overwrites a whole value is a state, such as a version, and identifies nothing. */
function storedIntegers(message: Message): string[] {
  const { content } = message;
  if (content === undefined || !('commands' in content))
    return integersIn(message.describe()[0] ?? '');
  return content.commands.flatMap(([name = '', ...args]) => {
    const overwrites = /^h?set$/i.test(name) && /^\d+$/.test(args.at(-1) ?? '');
    return integersIn((overwrites ? args.slice(0, -1) : args).join());
  });
}

const keyOf = ({ origin, label }: Message): string => `${origin.owner} ${label.slice(0, -1)}`;
