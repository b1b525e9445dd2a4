/** Tells the IDs that a run generated from those of rows that existed before its calls. */

import type { IdOrigin } from '../engine/id-origins.ts';
import type { World } from '../engine/world.ts';
import type { Effects } from './effects.ts';
import { bareName } from './effects.ts';
import type { Message } from './host.ts';
import type { Content, GeneratedId } from '../../wire/protocol.ts';
import type { Server } from './server.ts';

/** Only the highest IDs are read. Lower ones count as fixed. */
const IDS_MAX = 200;

const ID_GAP = '7';

/** The responses to these Redis commands count the affected keys or members, so they contain no ID. */
const COUNT_RESPONSE = /^(hset|h?setnx|h?del|unlink|sadd|[slz]rem|p?expire)=$/;

interface Counter {
  readonly name: string;
  readonly advance: () => Promise<unknown>;
}

interface Column {
  readonly read: () => Promise<readonly (readonly unknown[])[] | undefined>;
  /** The IDs before the calls of this run, highest first. */
  ids: readonly string[];
}

export class RowIds {
  /** The session IDs and local ports of all connections so far. */
  readonly connectionIds = new Set<string>();
  /** For each call, its latest request. */
  readonly #contents = new Map<string, Content>();
  /** For each Redis counter that has issued IDs, a function that advances it. */
  readonly #counters = new Map<string, Counter['advance']>();
  readonly #columns = new Map<string, Column>();
  readonly #inserted = new Set<string>();
  /** The effects of the latest request, by call and label. */
  readonly #requests = new Map<string, Effects>();

  /**
   * For each call, the integers that its writes have returned from a server without a catalog. Such
   * an integer may be an ID if the call then stores it.
   */
  readonly #issued = new Map<string, Map<string, readonly Counter[]>>();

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

  async skipIds({ ids }: World): Promise<void> {
    ids.hasAlteredData = this.#counters.size > 0;
    for (const advance of this.#counters.values()) await advance();
  }

  noteRequest({ ids, direct, requests }: World, message: Message, effects: Effects): void {
    const {
      content,
      origin: { owner },
    } = message;
    ids.isOpaque ||= effects.isWrite && message.service.kind === 'server' && content === undefined;
    const isSql = content !== undefined && 'sql' in content;
    // If calls overlap, a pool or a batch may send the request of one in the context of another.
    const senders = direct ? [owner] : [owner, ...requests.keys()];
    if (isSql ? effects.inserted.length > 0 : effects.isWrite)
      for (const sender of senders) ids.creators.add(sender);
    const issued = effects.isWrite ? senders.flatMap((each) => this.#issued.get(each) ?? []) : [];
    for (const id of issued.length === 0 ? [] : storedIntegers(message)) {
      if (issued.some((each) => each.has(id))) ids.add(id, { source: '', position: 'new', owner });
      for (const { name, advance } of this.#issued.get(owner)?.get(id) ?? [])
        this.#counters.set(name, advance);
    }
    if (content !== undefined) this.#contents.set(owner, content);
    for (const table of effects.inserted) this.#inserted.add(bareName(table));
    this.#requests.set(keyOf(message), effects);
    if (message.content !== undefined) this.#requests.set(message.origin.owner, effects);
  }

  noteResponse({ ids }: World, message: Message, server: Server): void {
    const { owner } = message.origin;
    const request = this.#requests.get(keyOf(message)) ?? this.#requests.get(owner);
    for (const { session, socket } of server.connections)
      for (const id of [session?.id, session?.clientPort, socket.localPort])
        if (id) this.connectionIds.add(String(id));
    for (const generated of message.generatedIds ?? [])
      ids.add(generated.id, { ...this.#originOf(generated, request, server), owner });
    if (request?.isWrite !== true || message.generatedIds !== undefined) return;
    if (COUNT_RESPONSE.test(message.label)) return;
    const issued = this.#issued.get(owner) ?? new Map<string, readonly Counter[]>();
    const counters = countersIn(this.#contents.get(owner), server);
    for (const id of integersIn(message.describe()[0] ?? ''))
      issued.set(id, [...(issued.get(id) ?? []), ...counters]);
    this.#issued.set(owner, issued);
  }

  #originOf(
    { id, table, column }: GeneratedId,
    request: Effects | undefined,
    { inspector, settings }: Server,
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
    const known = this.#columns.get(key) ?? { read: async () => inspector?.read([sql]), ids: [] };
    this.#columns.set(key, known);
    const index = known.ids.indexOf(id);
    const isLow = Number(id) < Number(known.ids[IDS_MAX - 1]);
    return { source: bareName(table), position: index >= 0 ? index : isLow ? 'fixed' : 'new' };
  }
}

function countersIn(content: Content | undefined, { inspector, settings }: Server): Counter[] {
  if (content === undefined || !('commands' in content) || inspector === null) return [];
  const database = content.database();
  return content.commands.flatMap(([name = '', key = '', field = '']) => {
    if (!/^h?incr(by)?$/i.test(name)) return [];
    const command = /^h/i.test(name) ? ['hincrby', key, field, ID_GAP] : ['incrby', key, ID_GAP];
    const advance = (): Promise<unknown> => inspector.read(command, database).catch(() => null);
    return { name: [settings.name, database, ...command].join(), advance };
  });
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
