/**
 * Finds the work that the workers of any queue library might still do. After a run has been judged,
 * the workers continue until each of their timers has fired. The data that they poll is their queue.
 */

import type { Row } from '../engine/changes.ts';
import { subtract } from '../engine/changes.ts';
import { defaultSchedule } from '../engine/pending-event.ts';
import type { Backlog, Leftover } from '../engine/real-services.ts';
import { drain } from '../engine/settle.ts';
import type { World } from '../engine/world.ts';
import { countUnfinished } from '../libraries/bullmq.ts';
import type { Effects } from './effects.ts';
import type { Message } from './host.ts';
import type { LockInspector } from '../../wire/protocol.ts';
import type { Server } from './server.ts';
import { wordsOf } from './data/sql.ts';
import type { Source, Store } from './data/store.ts';
import { getOrCreate } from './data/store.ts';

/** Enough steps for several rounds of polling. */
const POLLING_STEPS = 60;

/** The servers write their date types in this way. */
const DATE = /^"\d{4}-\d\d-\d\d[ T]\d\d:/;
/** A column that is only returned does not select a job. */
const OUTPUT_LIST = /\bselect\b[^()]*?\bfrom\b|\breturning\b[^()]*/gi;

/** For the other types of Redis key that can hold jobs, the command that counts them. */
const COUNTERS: Readonly<Record<string, string>> = {
  list: 'llen',
  hash: 'hlen',
};

/** The items of a Redis key have no state, so only their number counts. */
async function countItems(inspector: LockInspector, database: string, key: string): Promise<Row[]> {
  const ask = async (...words: string[]): Promise<string> =>
    String(await inspector.read(words, database));
  const type = await ask('type', key);
  if (type === 'zset') {
    const [ids] = await inspector.read(['zrange', key, '0', '-1'], database);
    return [String(countUnfinished(key, ids))].filter(Number).map((count) => ({ count }));
  }
  const counter = COUNTERS[type];
  const counts =
    type === 'stream'
      ? (await ask('xinfo', 'groups', key)).match(/(?<=,(pending|lag),)\d+/g)
      : counter && [await ask(counter, key)];
  return [...(counts ?? [])].filter(Number).map((count) => ({ count }));
}

interface Polled {
  readonly source: Source;
  /** The words of the workers' requests for it. Null if they do not show which columns select a job. */
  words: Set<string> | null;
  /** Resolves to null if it cannot be read. */
  readonly read: () => Promise<readonly Row[] | null>;
  /** The rows at the end of the run. */
  rows: ReturnType<Polled['read']>;
  /** The rows before each write of a worker in this run, by their JSON. */
  readonly versions: Map<string, Row>;
}

function factsOf({ source: { id, idColumns = [], references = {} } }: Polled, row: Row): string[] {
  return Object.entries(row).flatMap(([column, value]) => {
    const name = `${id}\0${column}\0`;
    const text = JSON.stringify(value);
    if (value === null) return name + text;
    return idColumns.includes(column) || column in references || DATE.test(text)
      ? name
      : [name, name + text];
  });
}

function noteWords(polled: Polled, { content, describe }: Message, isPoll: boolean): void {
  const text =
    content && 'sql' in content ? content.sql.replaceAll(OUTPUT_LIST, ' ') : describe().join();
  const words = wordsOf(text);
  // A stored routine or the application itself may select the jobs.
  const hasFilter =
    /\bwhere\b|\b(filter|query|q): \{[^}]/i.test(text) &&
    text.toLowerCase().includes(polled.source.name.toLowerCase());
  if (isPoll && !hasFilter) polled.words = null;
  for (const word of words) polled.words?.add(word);
}

const sign = (place: string, fact: string): Leftover => ({
  place,
  facts: [fact],
  lastFacts: [],
  matters: () => true,
});

async function leftoversOf(polled: Polled): Promise<Leftover[]> {
  const { id, name: place } = polled.source;
  const rows = (await polled.rows) ?? [];
  const later = (await polled.read()) ?? [];
  const factsIn = (list: readonly Row[]): string[] => list.flatMap((row) => factsOf(polled, row));
  const columnOf = (fact: string): string => fact.split('\0')[1] ?? '';
  const matters = (fact: string): boolean =>
    wordsOf(columnOf(fact)).every((word) => polled.words?.has(word) !== false);
  const versions = [...polled.versions.values()];
  const replaced = new Set(factsIn(subtract(versions, rows)));
  const gone = new Set(factsIn(subtract(rows, later)));
  return [
    ...rows.map((row) => {
      const facts = factsOf(polled, row);
      const lastFacts = replaced.size === 0 ? [] : facts.filter((fact) => !replaced.has(fact));
      return { place, facts: [id, ...facts], lastFacts, matters };
    }),
    ...factsIn(subtract(later, rows))
      .filter((fact) => !gone.has(fact))
      .map((fact) => sign(place, `${id} changes ${columnOf(fact)}`)),
  ];
}

export class BacklogReader {
  /** It outlives a run, because a worker that waits for a rate limit does not poll its queue. */
  readonly #polled = new Map<string, Polled>();
  /** For each service, whether the data of every request could be read. */
  readonly #isReadable = new Map<string, boolean>();
  #usesClock = false;
  isReading = false;

  beginRun(): void {
    for (const { versions } of this.#polled.values()) versions.clear();
  }

  /** Records the state that a job is about to leave. */
  async beforeJobWrite(message: Message, store: Store | undefined): Promise<void> {
    const { content, service } = message;
    for (const { id, isTable } of (content &&
      (await store?.sourcesOf(content, 'written').catch(() => []))) ??
      []) {
      const polled = this.#polled.get(`${service.name} ${id}`);
      if (polled === undefined || !isTable) continue;
      noteWords(polled, message, false);
      for (const row of (await polled.read()) ?? []) polled.versions.set(JSON.stringify(row), row);
    }
  }

  /** The request must wait for the result, because it may change the data. */
  async beforePoll(
    message: Message,
    { named, usesClock }: Effects,
    { inspector, settings }: Server,
    store: Store | undefined,
  ): Promise<void> {
    const { content } = message;
    if (inspector === null || store === undefined || content === undefined) return;
    // Redis hides the clock in scripts and expiry times.
    this.#usesClock ||= usesClock || 'commands' in content;
    let isReadable = named.length === 0;
    for (const source of await store.sourcesOf(content, 'named').catch(() => [])) {
      if (source.isRestricted === true) continue;
      const read: Polled['read'] = () =>
        ('commands' in content
          ? countItems(inspector, content.database(), source.name)
          : source.read()
        ).catch(() => null);
      const polled = getOrCreate(this.#polled, `${settings.name} ${source.id}`, () => ({
        source,
        words: source.isTable ? new Set<string>() : null,
        read,
        rows: read(),
        versions: new Map(),
      }));
      noteWords(polled, message, true);
      if ((await polled.rows) !== null) isReadable = true;
    }
    if (this.#isReadable.get(settings.name) !== false)
      this.#isReadable.set(settings.name, isReadable);
  }

  async read(world: World): Promise<Backlog> {
    const earlier = [...world.trace];
    world.looked = false;
    this.#isReadable.clear();
    for (const polled of this.#polled.values()) await (polled.rows = polled.read());
    this.isReading = true;
    const hasSkippedTime = await fireEveryTimer(world).finally(() => (this.isReading = false));
    const backlog: Leftover[] = [];
    // Each call and each fault may have left a job in a service that cannot be read.
    const cause = `${world.requests.size} ${earlier.some(({ mishap }) => mishap !== null)}`;
    for (const { turn } of world.trace.slice(earlier.length))
      if (turn.kind === 'question' && this.#isReadable.get(turn.of) !== true)
        backlog.push(sign(turn.of, `${turn.of} ${cause}`));
    // Workers that ignore the time would keep getting the same responses.
    if (!hasSkippedTime && !world.looked && !this.#usesClock) return backlog;
    for (const polled of this.#polled.values()) backlog.push(...(await leftoversOf(polled)));
    return backlog;
  }
}

/** Returns whether frequent timers held back a rarer one, so that time had to jump. */
async function fireEveryTimer(world: World): Promise<boolean> {
  const runUntil = async (isOver: () => boolean): Promise<void> => {
    await world.run(defaultSchedule, isOver, world.trace.length + POLLING_STEPS);
    await drain(world);
  };
  const first = [...world.pending];
  await runUntil(() => world.pending.length === 0);
  const late = first.filter((timer) => world.pending.includes(timer));
  for (const timer of late.sort((a, b) => (a.dueMs ?? 0) - (b.dueMs ?? 0))) {
    world.nowMs = Math.max(world.nowMs, timer.dueMs ?? 0);
    await runUntil(() => !world.pending.includes(timer));
  }
  return late.length > 0;
}
