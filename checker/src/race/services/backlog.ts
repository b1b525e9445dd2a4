/**
 * Finds the work that the workers of any queue library might still do. After a run has been judged,
 * the workers continue until each of their timers has fired. The data that they poll is their queue.
 */

import type { Row } from '../engine/changes.ts';
import { subtract } from '../engine/changes.ts';
import { defaultSchedule } from '../engine/pending-event.ts';
import type { Backlog } from '../engine/real-services.ts';
import { drain } from '../engine/settle.ts';
import type { World } from '../engine/world.ts';
import type { Effects } from './effects.ts';
import type { Message } from './host.ts';
import type { Monitor } from '../../wire/protocol.ts';
import type { Server } from './server.ts';
import { serverSource } from './sources.ts';

/** Enough steps for several rounds of polling. */
const POLLING_STEPS = 60;

const FINISHED =
  /^(is_?)?(done|completed?|finished|succe(ss|eded)|processed|published|sent|delivered)(_?(at|on))?$/i;
const STATE_COLUMN = /stat(e|us)$/i;
const TIME = /^(\d{4}-\d\d-\d\d|\d{10})/;
const ID_COLUMN = /^id$|_id$|Id$/;
const RETRY_COLUMN = /attempt|retr[iy]|tries/i;

/** For each type of Redis key that can hold jobs, the command that counts them. */
const COUNTERS: Readonly<Record<string, string>> = {
  list: 'llen',
  zset: 'zcard',
  hash: 'hlen',
};

/** A column such as `published_at` may hold the time at which a job is due. */
const hasHappened = (value: string): boolean =>
  /^(t|true|y|yes|1)$/i.test(value) || (TIME.test(value) && Date.parse(value) <= Date.now());

const isFinished = (row: Row): boolean =>
  Object.entries(row).some(([column, value]) =>
    STATE_COLUMN.test(column)
      ? FINISHED.test(String(value))
      : FINISHED.test(column) && hasHappened(String(value)),
  );

/** A new time alone is only a heartbeat. */
const withoutTimes = (row: Row): Row =>
  Object.fromEntries(Object.entries(row).filter(([, value]) => !TIME.test(String(value))));

/** Keeps the values that could be the state of a job: nulls, flags, words and single digits. */
function stateOf(row: Row, { name, sql }: Polled): string {
  const words = new Set([...sql].join(' ').toLowerCase().match(/\w+/g));
  // A stored routine or the application itself may select the jobs.
  const showsColumns = words.has(name.toLowerCase()) && words.has('where');
  const isRelevant = (column: string): boolean =>
    !showsColumns || words.has(column.toLowerCase()) || RETRY_COLUMN.test(column);
  const isKept = (column: string, value: unknown): boolean =>
    value === null || (!ID_COLUMN.test(column) && /^(\d|[a-z_ -]+)$/i.test(String(value)));
  return Object.entries(row)
    .filter(([column]) => isRelevant(column))
    .map(([column, value]) => (isKept(column, value) ? `${column}=${String(value)}` : column))
    .sort()
    .join();
}

/** The items of a Redis key have no state, so the result has one row that is named after their number. */
async function countItems(monitor: Monitor, database: string, key: string): Promise<Row[]> {
  const ask = async (...words: string[]): Promise<string> =>
    String(await monitor.read(words, database));
  if (FINISHED.test(key.replace(/.*:/, ''))) return [];
  const type = await ask('type', key);
  const counter = COUNTERS[type];
  const counts =
    type === 'stream'
      ? (await ask('xinfo', 'groups', key)).match(/(?<=,(pending|lag),)\d+/g)
      : counter && [await ask(counter, key)];
  return [...(counts ?? [])].filter(Number).map((count) => ({ [count]: null }));
}

interface Polled {
  readonly name: string;
  /** The statements that have named it. */
  readonly sql: Set<string>;
  /** Resolves to null if the name is not that of a readable table. */
  readonly read: () => Promise<readonly Row[] | null>;
  /** The unfinished rows at the end of the run. */
  rows: ReturnType<Polled['read']>;
}

export class BacklogReader {
  /** It outlives a run, because a worker that waits for a rate limit does not poll its queue. */
  readonly #polled = new Map<string, Polled>();
  /** For each service, whether the data of every request could be read. */
  readonly #isReadable = new Map<string, boolean>();
  #usesClock = false;
  isReading = false;

  /** The request must wait for the result, because it may change the data. */
  async beforeRequest(
    { content }: Message,
    { named, usesClock }: Effects,
    { monitor, settings }: Server,
  ): Promise<void> {
    if (monitor === null || content === undefined) return;
    // Redis hides the clock in scripts and expiry times.
    this.#usesClock ||= usesClock || 'commands' in content;
    let isReadable = named.length === 0;
    for (const name of named) {
      const source = serverSource(settings, monitor, content, name);
      const read: Polled['read'] = () =>
        ('commands' in content
          ? countItems(monitor, content.database(), name)
          : source.read()
        ).then(
          (rows) => rows.filter((row) => !isFinished(row)),
          () => null,
        );
      const id = `${settings.name} ${name}`;
      const polled = this.#polled.get(id) ?? {
        name: source.name,
        sql: new Set(),
        read,
        rows: read(),
      };
      this.#polled.set(id, polled);
      if ('sql' in content) polled.sql.add(content.sql);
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
    const backlog = new Map<string, string>();
    // Each call and each fault may have left a job in a service that cannot be read.
    const cause = `${world.requests.size} ${earlier.some(({ mishap }) => mishap !== null)}`;
    for (const { turn } of world.trace.slice(earlier.length))
      if (turn.kind === 'question' && this.#isReadable.get(turn.of) !== true)
        backlog.set(`${turn.of} ${cause}`, turn.of);
    // Workers that ignore the time would keep getting the same responses.
    if (!hasSkippedTime && !world.looked && !this.#usesClock) return backlog;
    for (const [id, polled] of this.#polled) {
      const [rows, later] = [(await polled.rows) ?? [], (await polled.read()) ?? []];
      for (const row of rows) backlog.set(`${id} ${stateOf(row, polled)}`, polled.name);
      if (subtract(later.map(withoutTimes), rows.map(withoutTimes)).length > 0)
        backlog.set(`${id} changes`, polled.name);
    }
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
