// The `node:sqlite` module of a simulated process.

import { createRequire } from 'node:module';
import { unescape } from 'node:querystring';
import { pathToFileURL } from 'node:url';
import { writeGuard } from '../../server/write-guard.ts';
import type { SimulatedProcess } from '../process.ts';
import { refuse } from '../process.ts';
import type { Handler, Method, NativeClass } from './classes.ts';
import { RUNNERS, bind, defineMethod, methodOf, simulateClasses, unchanged } from './classes.ts';
import type { Library } from './connection.ts';
import { SqliteConnection, evaluatorOf } from './connection.ts';
import type { Sql } from './text.ts';
import { confine, statementsOf } from './text.ts';
import { outside } from '../world.ts';

type NodeSqlite = Readonly<Record<'DatabaseSync' | 'StatementSync', NativeClass>>;

const SQLITE_OK = 0;

function createLibrary({ DatabaseSync }: NodeSqlite): Library {
  const { prototype } = DatabaseSync;
  if (!('function' in prototype)) refuse('node:sqlite before Node.js 22.13');
  const prepare: Library['prepare'] = (database, sql) => {
    const statement = methodOf(prototype, 'prepare', database)(sql) as object;
    methodOf(statement, 'setReadBigInts')(true);
    return (...args) => Object.values(methodOf(statement, 'get')(...args) as object)[0] as unknown;
  };
  return {
    prepare,
    evaluate: evaluatorOf(prepare, new DatabaseSync(':memory:')),
    isInTransaction: (database) => Reflect.get(database, 'isTransaction') === true,
    close: (database) => void methodOf(prototype, 'close', database)(),
    define(database, { name, arity, isDeterministic, call }) {
      const options = {
        deterministic: isDeterministic,
        useBigIntArguments: true,
        varargs: arity < 0,
      };
      Object.defineProperty(call, 'length', { value: arity });
      methodOf(prototype, 'function', database)(name, options, call);
    },
  };
}

/** Returns the file that a location names, or null if the location is invalid or in memory. */
function parseLocation(location: unknown): { path: string; query: string } | null {
  const href: unknown = Object(location).href;
  const text =
    location instanceof Uint8Array
      ? Buffer.from(location).toString()
      : typeof href === 'string' && /^file:/i.test(href)
        ? href
        : location;
  if (typeof text !== 'string' || text.includes('\0')) return null;
  const [, encoded, query = ''] = /^file:(?:\/\/[^/]*)?([^?#]*)(\?[^#]*)?/.exec(text) ?? [];
  const path = encoded === undefined ? text : unescape(encoded);
  const options = new URLSearchParams(query);
  if (options.has('vfs') || options.getAll('cache').includes('shared'))
    refuse('a SQLite URI with `vfs` or `cache=shared`');
  const isInMemory =
    path === '' || path === ':memory:' || options.getAll('mode').at(-1) === 'memory';
  return isInMemory ? null : { path, query };
}

const HANDLERS: Readonly<Record<string | symbol, Handler>> = {
  createSession: unchanged,
  deserialize: unchanged,
  enableDefensive: unchanged,
  enableLoadExtension: unchanged,
  applyChangeset: RUNNERS.run,
  [Symbol.dispose]: ({ connection, native }) => connection.close(native),
  open({ connection, native, self }) {
    connection.beforeOpen();
    native();
    connection.afterOpen(self);
  },
  location({ connection, native }, ...args) {
    const path = native(...args);
    return path === connection.realPath ? connection.copy?.path : path;
  },
  setAuthorizer: ({ connection, native }, authorize: Method | null) =>
    native(
      typeof authorize === 'function'
        ? (...args: unknown[]) => (connection.isInternal ? SQLITE_OK : authorize(...args))
        : authorize,
    ),
  createTagStore({ connection, native: create }, ...args) {
    const store = create(...args) as object;
    for (const [name, run] of Object.entries(RUNNERS)) {
      const native = methodOf(store, name);
      defineMethod(store, name, (strings: unknown, ...values: unknown[]) => {
        const sql = statementsOf([strings].flat().join('?')).next().value as Sql;
        if (confine(sql) !== sql.text) refuse("SQLite's VACUUM INTO in a tag store");
        return run({ connection, words: sql.words, native }, strings, ...values);
      });
    }
    return store;
  },
};

let library: Library | null = null;

/** Throws the error of Node.js if it has no such module. */
export function simulatedNodeSqlite(process: SimulatedProcess): object {
  const real = outside(
    () =>
      (writeGuard().originalSqlite ?? createRequire(import.meta.url)('node:sqlite')) as NodeSqlite,
  );
  class StatementSync extends real.StatementSync {}
  class DatabaseSync extends real.DatabaseSync {
    constructor(...[location, ...rest]: unknown[]) {
      const file = parseLocation(location);
      library ??= createLibrary(real);
      const connection = new SqliteConnection(process, library, file?.path ?? null);
      const target = file ? pathToFileURL(connection.realPath).href + file.query : location;
      connection.beforeOpen();
      super(target, ...rest);
      bind(this, connection);
      if (Object(rest[0]).open !== false) connection.afterOpen(this);
    }
  }
  simulateClasses([DatabaseSync, StatementSync], HANDLERS);
  const own = new Map<unknown, unknown>([
    [real.DatabaseSync, DatabaseSync],
    [real.StatementSync, StatementSync],
  ]);
  const simulate = (name: string, value: unknown): unknown =>
    typeof value !== 'function' || name === 'Session'
      ? value
      : (own.get(value) ?? new Proxy(value, { apply: refusal(name), construct: refusal(name) }));
  return Object.fromEntries(
    Object.entries(real).map(([name, value]) => [name, simulate(name, value)]),
  );
}

const refusal = (name: string) => (): never => refuse(`${name}() of node:sqlite`);
