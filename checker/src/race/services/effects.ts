/** Infers from the text of a request what it writes, and whether it depends on the server's clock. */

import type { Content, Monitor, Protocol } from '../../wire/protocol.ts';

export interface RequestText {
  readonly label: string;
  readonly content?: Content | undefined;
}

interface Database {
  readonly monitor: Monitor | null;
  readonly settings: { readonly protocol: Protocol };
}

export interface Effects {
  readonly isWrite: boolean;
  /** The tables or Redis keys that the request may change. */
  readonly written: readonly string[];
  /** The tables into which it inserts. */
  readonly inserted: readonly string[];
  /** The tables or Redis keys that it names. */
  readonly named: readonly string[];
  readonly usesClock: boolean;
  readonly setsLockTimeout: boolean;
  /** The relative times to live that it sets. */
  readonly expiries: readonly (readonly [key: string, ms: number])[];
}

const NONE: Effects = {
  isWrite: false,
  written: [],
  inserted: [],
  named: [],
  usesClock: false,
  setsLockTimeout: false,
  expiries: [],
};

const NAME = '(?:"[^"]+"|`[^`]+`|[\\p{L}_][\\p{L}\\d_$]*)';
const tableAfter = (keywords: string): RegExp =>
  new RegExp(`\\b(?:${keywords})\\s+(?:(?:only|ignore)\\s+)?(${NAME}(?:\\.${NAME})*)`, 'giu');

const INSERTED = tableAfter(String.raw`(?:insert|replace|merge)(?:\s+ignore)?\s+into|copy`);
const CHANGED = tableAfter(
  String.raw`(?<!\b(?:for|do|key|on|or|then|before|after)\s+)update|delete\s+from|truncate(?:\s+table)?`,
);
const NAMED = tableAfter('from|join|into|update');

const NOW = String.raw`\b(?:(?:now|sysdate|curtime|timeofday|(?:clock|statement|transaction|unix|utc)_timestamp)\s*\(\d?\)|(?:current_|local)time(?:stamp)?\b(?:\(\d?\))?)`;
const CLOCK = new RegExp(NOW, 'i');
/** A time that is only stored, as in `set updated_at = now()`, decides nothing. */
const STAMP = new RegExp(
  String.raw`${NOW}(?=\s*(?:[,);]|$|(?:where|returning|not)\b))(?<=(?:[^<>!]=|\bdefault|\bvalues\s*\((?:[^()]*,)?|\bvalues\b[^;<>]*,)\s*${NOW})`,
  'gi',
);
const LOCK_TIMEOUT = /(lock|lock_wait|statement)_timeout|\bget_lock\s*\(|\bwait\s+\d/i;

const usesSqlClock = (sql: string): boolean =>
  CLOCK.test(sql) && CLOCK.test(sql.replaceAll(STAMP, ''));

/** Removes the quotes and the schema from the name of a table. */
export const bareName = (table: string): string => table.replaceAll(/.*\.|["`]/g, '');

export function sqlEffects(sql: string): Effects {
  const code = sql.replaceAll(/'[^']*'|\/\*[^]*?\*\/|--.*/g, ' ');
  const find = (pattern: RegExp): string[] =>
    [...code.matchAll(pattern)].map(([, table = '']) => table);
  const inserted = find(INSERTED);
  const written = [...inserted, ...find(CHANGED)];
  return {
    ...NONE,
    isWrite: written.length > 0,
    written,
    inserted,
    named: find(NAMED),
    usesClock: usesSqlClock(code),
    setsLockTimeout: LOCK_TIMEOUT.test(sql),
  };
}

export const REDIS_SCRIPT = /^(eval|fcall)/i;
const REDIS_KEYLESS =
  /^(multi|exec|discard|unwatch|time|ping|echo|auth|select|info|client|config|script|keys|scan|flush\w+|\w*publish|\w*subscribe|xread\w*)$/;
const REDIS_READ =
  /^(h?m?get|hgetall|hkeys|hvals|h?exists|p?ttl|type|watch|lindex|\w*(len|card|members?|score|rank|count|scan)|[lzx](rev)?range(by\w+)?)$/;

function keysOf([name = '', ...args]: readonly string[]): readonly string[] {
  if (REDIS_KEYLESS.test(name)) return [];
  if (REDIS_SCRIPT.test(name)) return args.slice(2, 2 + Number(args[1]));
  if (/^(del|unlink|mget|exists|watch)$/.test(name)) return args;
  if (name.startsWith('mset')) return args.filter((_, index) => index % 2 === 0);
  if (/^b[lrz]pop(min|max)?$/.test(name)) return args.slice(0, -1);
  return args.slice(0, /^(rename|copy|smove|b?lmove|b?rpoplpush)/.test(name) ? 2 : 1);
}

function expiriesOf([name = '', key = '', ...args]: readonly string[]): Effects['expiries'] {
  const text = name === 'set' ? args.slice(1).join(' ') : `${name} ${args[0]}`;
  const [, unit, amount] = /\b([ep]x|p?expire|p?setex) (\d+)/i.exec(text) ?? [];
  return unit === undefined ? [] : [[key, Number(amount) * (/^p/i.test(unit) ? 1 : 1000)]];
}

function redisEffects(list: readonly (readonly string[])[]): Effects {
  const commands = list.map(([name = '', ...args]) => [name.toLowerCase(), ...args]);
  const written = commands.filter(([name = '']) => !REDIS_READ.test(name)).flatMap(keysOf);
  const usesClock = commands.some(
    ([name = '', script = '']) =>
      /^(time|xautoclaim|xclaim|xpending)$/.test(name) ||
      (name === 'eval' && /call\(\s*['"]time['"]/i.test(script)),
  );
  return {
    ...NONE,
    isWrite: written.length > 0,
    written,
    named: commands.flatMap(keysOf),
    usesClock,
    expiries: commands.flatMap(expiriesOf),
  };
}

const SYSTEM_SCHEMAS = "('pg_catalog', 'information_schema', 'sys', 'mysql')";
const DEFINITIONS: Readonly<Record<string, string>> = {
  pg: `select proname, prosrc from pg_proc where oid >= 16384
    union all select relname, pg_get_viewdef(oid) from pg_class where oid >= 16384 and relkind = 'v'`,
  mysql: `select routine_name, routine_definition from information_schema.routines
    where routine_schema not in ${SYSTEM_SCHEMAS}`,
};

const CACHED_TEXTS_MAX = 1_000;

/** Classifies requests together with the stored routines and views that they name. */
export class EffectReader {
  readonly #definitions = new Map<string, string>();
  readonly #byText = new Map<string, Effects>();
  #isLoaded = false;

  async load(servers: readonly Database[]): Promise<void> {
    if (this.#isLoaded) return;
    this.#isLoaded = true;
    for (const { monitor, settings } of servers) {
      const sql = DEFINITIONS[settings.protocol.name];
      const rows = sql === undefined ? [] : await monitor?.read([sql]).catch(() => []);
      for (const [name, text] of rows ?? []) {
        const key = String(name).toLowerCase();
        this.#definitions.set(key, `${this.#definitions.get(key) ?? ''}\n;${text}`);
      }
    }
  }

  of({ content, label }: RequestText): Effects {
    if (content === undefined)
      return { ...NONE, isWrite: /^(post|put|patch|delete|write|rename|unlink|mkdir)/.test(label) };
    if ('commands' in content) return redisEffects(content.commands);
    if ('collections' in content) {
      const { collections: named, written, usesClock } = content;
      return { ...NONE, isWrite: written.length > 0, named, written, usesClock };
    }
    const known = this.#byText.get(content.sql);
    if (known !== undefined) return known;
    const texts = new Set([content.sql]);
    for (const text of this.#definitions.size === 0 ? [] : texts)
      for (const [word] of text.toLowerCase().matchAll(/\w+/g))
        texts.add(this.#definitions.get(word) ?? '');
    const effects = sqlEffects([...texts].join(''));
    if (this.#byText.size < CACHED_TEXTS_MAX) this.#byText.set(content.sql, effects);
    return effects;
  }
}
