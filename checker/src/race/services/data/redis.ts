/** Asks Redis which keys a command writes. For a script, its MONITOR feed shows the commands that ran. */

import { createHash } from 'node:crypto';
import type { Commands } from '../../../wire/protocol.ts';
import type { CommandInfo, RedisInspector } from '../../../wire/redis-inspector.ts';
import type { Row } from '../../engine/changes.ts';
import { outsideSimulation } from '../../engine/world.ts';
import { QUEUE_KEY } from '../../libraries/bullmq.ts';
import type { Effects } from '../effects.ts';
import { NO_EFFECTS, REDIS_SCRIPT } from '../effects.ts';
import { UndeclaredKeys } from './redis-undeclared.ts';
import type { Recording, Source, Store } from './store.ts';
import { ROWS_MAX, WATCHES_MAX, getOrCreate, parseCell, unreadableSource } from './store.ts';

type Words = readonly string[];

interface Script {
  watchCount: number;
  /** Some of the keys that it has written without declaring them. */
  readonly undeclared: Set<string>;
}

const UNDECLARED_KEYS_KEPT = 8;

/** If the server does not describe its commands, each may write its first argument. */
const UNKNOWN_COMMAND: CommandInfo = { flags: ['write'], first: 1, last: 1, step: 1 };

const REDIS_READS: Readonly<Record<string, readonly [command: string, ...args: string[]]>> = {
  string: ['get'],
  hash: ['hgetall'],
  list: ['lrange', '0', '-1'],
  set: ['smembers'],
  zset: ['zrange', '0', '-1', 'withscores'],
};

export const STREAM_FIELD = '(entries)';
const EXPIRY_FIELD = '(expiry)';

const pairsOf = (cells: readonly unknown[]): unknown[][] =>
  cells.flatMap((cell, at) => (at % 2 === 0 ? [[cell, cells[at + 1]]] : []));

/** Returns a Unix time in milliseconds, or a negative number if the key does not expire. */
async function readExpiry(
  inspector: RedisInspector,
  database: string,
  key: string,
): Promise<number> {
  try {
    return Number(await inspector.read(['pexpiretime', key], database));
  } catch {
    // That command needs Redis 7.
    const ttlMs = Number(await inspector.read(['pttl', key], database));
    return ttlMs < 0 ? ttlMs : outsideSimulation(() => Date.now()) + ttlMs;
  }
}

/** Returns one row, or a list with a row for each member of a set. */
async function readValue(
  inspector: RedisInspector,
  database: string,
  key: string,
): Promise<Row | Row[]> {
  // Most keys are strings, which need no second round trip.
  const text = await inspector.read(['get', key], database).then(
    ([row]) => row?.[0],
    () => undefined,
  );
  if (text !== undefined) return text === null ? [] : { value: parseCell(text) };
  const type = String(await inspector.read(['type', key], database));
  if (type === 'none') return [];
  if (type === 'stream') {
    const entries = await inspector.readStream(database, key, ROWS_MAX + 1);
    if (entries.length > ROWS_MAX) throw new Error(`it has more than ${ROWS_MAX} entries`);
    return {
      [STREAM_FIELD]: entries.map((cells) => Object.fromEntries(pairsOf(cells.map(parseCell)))),
    };
  }
  const [command, ...args] = REDIS_READS[type] ?? [];
  if (command === undefined) throw new Error(`it has the type ${type}`);
  const cells = ((await inspector.read([command, key, ...args], database))[0] ?? []).map(parseCell);
  const pairs = pairsOf(cells);
  if (type === 'hash') return Object.fromEntries(pairs) as Row;
  if (type === 'zset') return pairs.map(([value, score]) => ({ value, score }));
  if (type === 'list') return { value: cells };
  return cells.map((value) => ({ value }));
}

function expiriesOf([name = '', key = '', ...args]: readonly string[]): Effects['expiries'] {
  const text = /^set$/i.test(name) ? args.slice(1).join(' ') : `${name} ${args[0]}`;
  const [, unit, amount] = /\b([ep]x|p?expire|p?setex) (\d+)/i.exec(text) ?? [];
  return unit === undefined ? [] : [[key, Number(amount) * (/^p/i.test(unit) ? 1 : 1000)]];
}

const usesClock = ([name = '', script = '']: Words): boolean =>
  /^(time|xautoclaim|xclaim|xpending)$/i.test(name) ||
  (/^eval$/i.test(name) && /call\(\s*['"]time['"]/i.test(script));

const isScript = ([name = '']: Words): boolean => REDIS_SCRIPT.test(name);

export class RedisStore implements Store<Commands> {
  readonly #service: string;
  readonly #inspector: RedisInspector;
  readonly #recording: Recording;
  #commands: ReadonlyMap<string, CommandInfo> | undefined;
  /** The keys of commands whose keys have no fixed positions. */
  readonly #movableKeys = new Map<string, Words>();
  readonly #scripts = new Map<string, Script>();
  /** The script calls of this run, by database and text. */
  readonly #watched = new Map<string, Script>();
  /** The databases in which scripts write undeclared keys. */
  readonly #undeclared = new Map<string, UndeclaredKeys>();
  #feed: ReturnType<RedisInspector['startFeed']> | undefined;

  constructor(service: string, inspector: RedisInspector, recording: Recording) {
    this.#service = service;
    this.#inspector = inspector;
    this.#recording = recording;
  }

  async load(): Promise<void> {
    this.#commands ??= await this.#inspector.listCommands();
  }

  #infoOf([name = '', subcommand = '']: Words): CommandInfo {
    const find = (key: string): CommandInfo | undefined => this.#commands?.get(key.toLowerCase());
    return find(`${name}|${subcommand}`) ?? find(name) ?? UNKNOWN_COMMAND;
  }

  readonly #mayWrite = (words: Words): boolean =>
    isScript(words)
      ? !this.#infoOf(words).flags.includes('readonly')
      : this.#infoOf(words).flags.includes('write');

  readonly #keysOf = (words: Words): Words => {
    if (isScript(words)) return words.slice(3, 3 + Number(words[2]));
    const { first, last, step } = this.#infoOf(words);
    const range = first === 0 ? [] : words.slice(first, (last < 0 ? words.length : 0) + last + 1);
    return this.#movableKeys.get(words.join()) ?? range.filter((_, index) => index % step === 0);
  };

  #scriptOf([name = '', text = '']: Words): Script {
    const id = /^eval$/i.test(name)
      ? createHash('sha1').update(text, 'latin1').digest('hex')
      : text;
    return getOrCreate(this.#scripts, id, () => ({ watchCount: 0, undeclared: new Set() }));
  }

  effectsOf({ commands }: Commands): Effects {
    const writes = commands.filter(this.#mayWrite);
    const undeclared = writes
      .filter(isScript)
      .flatMap((words) => [...this.#scriptOf(words).undeclared]);
    return {
      ...NO_EFFECTS,
      isWrite: writes.length > 0,
      written: [...writes.flatMap(this.#keysOf), ...undeclared],
      named: commands.flatMap(this.#keysOf),
      usesClock: commands.some(usesClock),
      expiries: commands.flatMap(expiriesOf),
    };
  }

  async sourcesOf({ commands, database }: Commands, use: 'named' | 'written'): Promise<Source[]> {
    const sources: Source[] = [];
    for (const words of use === 'named' ? commands : commands.filter(this.#mayWrite)) {
      const name = String(words[0]).toUpperCase();
      const { flags, first } = this.#infoOf(words);
      if (isScript(words)) {
        if (use === 'written') await this.#watchScript(database(), words);
      } else if (flags.includes('movablekeys')) {
        const [keys = []] = await this.#inspector
          .read(['command', 'getkeys', ...words])
          .catch(() => []);
        this.#movableKeys.set(words.join(), keys.map(String));
      } else if (use === 'written' && first === 0 && name !== 'FUNCTION')
        sources.push(unreadableSource(name, 'this command names no keys'));
      sources.push(...this.#keysOf(words).map((key) => this.#sourceOf(database(), key)));
    }
    return sources;
  }

  #sourceOf(database: string, name: string): Source {
    return {
      id: `${database} ${name}`,
      name,
      isTable: false,
      read: () => this.#read(database, name),
    };
  }

  async #read(database: string, key: string): Promise<Row[]> {
    // In this order, a key that expires between the two reads is simply absent.
    const [expiryMs, value] = await Promise.all([
      readExpiry(this.#inspector, database, key),
      readValue(this.#inspector, database, key),
    ]);
    if (STREAM_FIELD in value)
      this.#recording.untraced.set(
        `the streams of ${this.#service}`,
        'entry IDs and consumer groups are not compared',
      );
    if (expiryMs < 0) return [value].flat();
    const expiry = { [EXPIRY_FIELD]: new Date(expiryMs) };
    if (!Array.isArray(value)) return [{ ...value, ...expiry }];
    return value.length === 0 ? [] : [...value, expiry];
  }

  async #watchScript(database: string, words: Words): Promise<void> {
    if (this.#keysOf(words).some((key) => QUEUE_KEY.test(key))) {
      const reason = 'the keys that the scripts of a queue do not declare are not compared';
      return void this.#recording.untraced.set(this.#service, reason);
    }
    const script = this.#scriptOf(words);
    if (script.watchCount++ >= WATCHES_MAX && !this.#recording.isRecording) return;
    this.#watched.set(`${database} ${words.slice(1).join()}`, script);
    await (this.#feed ??= this.#inspector.startFeed().catch(() => {
      this.#recording.untraced.set(
        this.#service,
        'its user may not run MONITOR, which shows the keys that scripts do not declare',
      );
      return async () => [];
    }));
  }

  async beginCalls(): Promise<Source[]> {
    await this.finishCalls();
    const sources: Source[] = [];
    for (const [database, keys] of this.#undeclared)
      for (const key of await keys.choose((count) => this.#listKeys(database, count)))
        sources.push(this.#sourceOf(database, key));
    return sources;
  }

  async #listKeys(database: string, count: number): Promise<string[] | null> {
    const [[cursor, ...keys] = []] = await this.#inspector
      .read(['scan', '0', 'count', `${count}`], database)
      .catch(() => []);
    return cursor === '0' ? keys.map(String) : null;
  }

  async finishCalls(): Promise<Source[]> {
    const feed = (await (await this.#feed)?.()) ?? [];
    const sources: Source[] = [];
    let script: Script | undefined = undefined;
    let declared: Words = [];
    // A script runs alone, so its commands directly follow its call.
    for (const { database, isScripted, words } of feed) {
      if (!isScripted) {
        script = this.#watched.get(`${database} ${words.slice(1).join()}`);
        declared = this.#keysOf(words).map((key) => this.#sourceOf(database, key).id);
      } else if (script !== undefined)
        for (const source of await this.sourcesOf(
          { commands: [words], database: () => database },
          'written',
        ))
          if (!declared.includes(source.id)) sources.push(this.#learn(script, database, source));
    }
    this.#feed = undefined;
    this.#watched.clear();
    return sources;
  }

  #learn({ undeclared }: Script, database: string, source: Source): Source {
    const recording = this.#recording;
    if (undeclared.size === 0) recording.revision++;
    if (undeclared.size < UNDECLARED_KEYS_KEPT) undeclared.add(source.name);
    if (!recording.isRecording || recording.unreadable.has(this.#service)) return source;
    if (getOrCreate(this.#undeclared, database, () => new UndeclaredKeys()).noteWrite(source.name))
      return source;
    recording.revision++;
    if (!recording.needsRepeat) {
      recording.unreadable.set(
        this.#service,
        'scripts write other undeclared keys of a large database in each run',
      );
      this.#undeclared.clear();
    }
    return source;
  }
}
