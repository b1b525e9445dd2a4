// The native addon of better-sqlite3 for a simulated process. The package's JavaScript runs unchanged.

import process from 'node:process';
import { afterChange } from '../fs/paths.ts';
import type { SimulatedProcess } from '../process.ts';
import { refuse } from '../process.ts';
import type { Handler, Method, NativeClass } from './classes.ts';
import { bind, defineMethod, methodOf, simulateClasses, unchanged } from './classes.ts';
import type { Library } from './connection.ts';
import { SqliteConnection, evaluatorOf } from './connection.ts';
import { SYNCHRONOUS } from './files.ts';
import { outside } from '../world.ts';

type Addon = Readonly<Record<'Database' | 'Statement', NativeClass>>;

/** The positions of arguments of the addon's `Database` constructor. */
const ARGUMENT = { path: 0, isInMemory: 2, logger: 6, descriptor: 8 } as const;

const addons = new Map<string, { addon: Addon; library: Library }>();

/** Loads a private instance, because the addon stores the error class of its last user. */
function loadAddon(file: string): { addon: Addon; library: Library } {
  const module = { exports: {} as Addon };
  process.dlopen(module, file);
  const { Database } = module.exports;
  const { prototype } = Database;
  const prepare: Library['prepare'] = (database, sql) => {
    const statement = methodOf(prototype, 'prepare', database)(sql, {}, false, false) as object;
    for (const mode of ['pluck', 'safeIntegers']) methodOf(statement, mode)();
    return methodOf(statement, 'get');
  };
  const plain = new Database(':memory:', '', true, false, false, 0, null, null, null, null);
  const library: Library = {
    prepare,
    evaluate: evaluatorOf(prepare, plain),
    isInTransaction: (database) => Reflect.get(database, 'inTransaction') === true,
    close: (database) => void methodOf(prototype, 'close', database)(),
    define: (database, { name, arity, isDeterministic, call }) =>
      void methodOf(prototype, 'function', database)(call, name, arity, 1, isDeterministic, false),
  };
  return { addon: module.exports, library };
}

const HANDLERS: Readonly<Record<string, Handler>> = {
  table: unchanged,
  defaultSafeIntegers: unchanged,
  unsafeMode: unchanged,
  backup({ connection, native }, database: object, schema: string, path: string, isNew: boolean) {
    const { process, library } = connection;
    const { copy, realPath } = new SqliteConnection(process, library, path);
    copy?.load(process);
    const backup = connection.call('', () => native(database, schema, realPath, isNew)) as object;
    const close = methodOf(backup, 'close');
    defineMethod(backup, 'close', () => {
      close();
      if (!process.isDead && copy?.store(process, SYNCHRONOUS.full, false) === 'fsync')
        afterChange(process, 'fsync');
    });
    return backup;
  },
};

export function simulatedBetterSqlite(process: SimulatedProcess, addonFile: string): object {
  const { addon, library } = addons.get(addonFile) ?? outside(() => loadAddon(addonFile));
  addons.set(addonFile, { addon, library });
  // Version 13 renamed the function that receives the error class.
  const setup = 'initialize' in addon ? 'initialize' : 'setErrorConstructor';
  let settings: unknown[] = [];
  const activate = (): void => void methodOf(addon, setup)(...settings);
  class Statement extends addon.Statement {}
  class Database extends addon.Database {
    constructor(...args: unknown[]) {
      if (typeof args[ARGUMENT.descriptor] === 'number')
        refuse('a SQLite database in a file descriptor');
      const path = args[ARGUMENT.isInMemory] === true ? null : String(args[ARGUMENT.path]);
      if (path?.startsWith('file:') === true) refuse('a URI as the file name for better-sqlite3');
      const connection = new SqliteConnection(process, library, path);
      const log = args[ARGUMENT.logger] as Method | null;
      if (path !== null) args[ARGUMENT.path] = connection.realPath;
      if (log !== null) args[ARGUMENT.logger] = (sql: string) => connection.isInternal || log(sql);
      activate();
      connection.beforeOpen();
      super(...args);
      connection.afterOpen(bind(this, connection));
    }
  }
  simulateClasses([Database, Statement], HANDLERS, activate);
  return { Database, Statement, [setup]: (...args: unknown[]) => void (settings = args) };
}
