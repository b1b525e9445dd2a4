// Derives a process's own classes from the native ones of a SQLite package. Their instances are native
// objects, so the package still checks the arguments and converts the values.

import { inspect } from 'node:util';
import { refuse } from '../process.ts';
import type { SqliteConnection } from './connection.ts';
import type { Sql } from './text.ts';
import { confine, statementsOf } from './text.ts';

export type NativeClass = (new (...args: unknown[]) => object) & { readonly prototype: object };
export type Method = (...args: unknown[]) => unknown;

/** The connection of a database or statement, and the words of a statement. */
interface Binding {
  readonly connection: SqliteConnection;
  readonly words: string;
  /** The source text of a statement. */
  readonly text?: string;
}

/** Handles a method call. `native` is the original method, bound to `self`. */
export type Handler = (
  call: Binding & { native: Method; self: object },
  ...args: never[]
) => unknown;

const bindings = new WeakMap<object, Binding>();

export function bind(
  object: object,
  connection: SqliteConnection,
  { words, text }: Pick<Sql, 'words' | 'text'> = { words: '', text: '' },
): object {
  bindings.set(object, { connection, words, text });
  return object;
}

/** Returns a method of `owner`, bound to `self`. */
export const methodOf = (owner: object, name: PropertyKey, self = owner): Method =>
  (Reflect.get(owner, name) as Method).bind(self);

export function defineMethod(owner: object, name: PropertyKey, value: unknown): void {
  Object.defineProperty(owner, name, { value, writable: true, configurable: true });
}

export const unchanged: Handler = ({ native }, ...args) => native(...args);

/** Overrides each inherited method. `before` runs at the start of every call. */
function override(
  { prototype }: NativeClass,
  handlerOf: (name: string | symbol) => Handler,
  before?: () => void,
): void {
  const parent = Object.getPrototypeOf(prototype) as object;
  for (const name of Reflect.ownKeys(parent)) {
    const original: unknown = Object.getOwnPropertyDescriptor(parent, name)?.value;
    if (name === 'constructor' || typeof original !== 'function') continue;
    const handler = handlerOf(name);
    defineMethod(prototype, name, function (this: object, ...args: never[]) {
      const binding = bindings.get(this);
      const native = original.bind(this) as Method;
      before?.();
      return binding ? handler({ ...binding, native, self: this }, ...args) : native(...args);
    });
  }
}

/** Replaces the path of the working copy in the result of `PRAGMA database_list`. */
function withSimulatedPath(value: unknown, connection: SqliteConnection): unknown {
  if (value === connection.realPath) return connection.copy?.path;
  if (typeof value === 'object' && value !== null)
    for (const [key, field] of Object.entries(value))
      Reflect.set(value, key, withSimulatedPath(field, connection));
  return value;
}

function recordStatement(
  { process }: SqliteConnection,
  text: string,
  args: readonly unknown[] = [],
): void {
  process.environment.recorder?.local(
    process,
    'local',
    '',
    args.length === 0 ? text : `${text} ${inspect(args)}`,
  );
}

function execute(
  { connection, words, text, native }: Binding & { native: Method },
  ...args: unknown[]
): unknown {
  if (text && !connection.isInternal) recordStatement(connection, text, args);
  const result = connection.execute(words, () => native(...args));
  return words.includes('database_list') ? withSimulatedPath(result, connection) : result;
}

function iterate(
  { connection, words, native }: Binding & { native: Method },
  ...args: unknown[]
): object {
  const iterator = connection.call(words, () => native(...args)) as object;
  const end = methodOf(iterator, 'return');
  connection.iterations.add(end);
  for (const name of ['next', 'return']) {
    const step = { connection, words, native: methodOf(iterator, name) };
    defineMethod(iterator, name, () => {
      const result = execute(step) as IteratorResult<unknown>;
      if (result.done === true) connection.iterations.delete(end);
      return result;
    });
  }
  return iterator;
}

/** The methods that run a statement. */
export const RUNNERS = { run: execute, get: execute, all: execute, iterate };

/** Makes two empty subclasses simulated. A database method without a handler is refused. */
export function simulateClasses(
  [Database, Statement]: readonly [NativeClass, NativeClass],
  handlers: Readonly<Record<string | symbol, Handler>>,
  before?: () => void,
): void {
  const all: typeof handlers = {
    function: unchanged,
    aggregate: unchanged,
    serialize: ({ connection, native }, ...args) => connection.call('', () => native(...args)),
    close: ({ connection, native }) => connection.close(native),
    exec({ connection, native }, script: unknown) {
      if (typeof script !== 'string') return void native(script);
      for (const sql of statementsOf(script)) {
        recordStatement(connection, sql.text);
        connection.execute(sql.words, () => native(confine(sql)));
      }
    },
    prepare({ connection, native }, source: unknown, ...rest) {
      if (typeof source !== 'string') return native(source, ...rest);
      const sql = statementsOf(source).next().value as Sql;
      const text = confine(sql) + source.slice(sql.text.length);
      const statement = connection.call(sql.words, () => native(text, ...rest)) as object;
      Object.setPrototypeOf(statement, Statement.prototype);
      return bind(statement, connection, sql);
    },
    ...handlers,
  };
  override(Database, (name) => all[name] ?? (() => refuse(`SQLite's ${String(name)}()`)), before);
  override(
    Statement,
    (name) => (Object.hasOwn(RUNNERS, name) ? RUNNERS[name as keyof typeof RUNNERS] : unchanged),
    before,
  );
}
