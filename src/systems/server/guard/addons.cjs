// Guards the native code that the simulator replaces: SQLite, LevelDB and ZeroMQ. It opens files without
// Node's bindings, so each path is checked before the native code receives it.

'use strict';

const { closeSync, openSync, readSync } = require('node:fs');
const { join } = require('node:path');
const { fileURLToPath } = require('node:url');
const { checkChange, guardCalls, guardClass, refuse, withoutWarnings } = require('./boundary.cjs');

const SQL_STATEMENT = /(?:--.*|\/\*[^]*?\*\/|'[^']*'|"[^"]*"|`[^`]*`|\[[^\]]*\]|[^;])+/g;
const SQL_START = /^(?:\s|--.*|\/\*[^]*?\*\/)*/;
const VACUUM_INTO = /^vacuum\b[^]*?\binto\b/i;
const ATTACHED_FILE = /^attach\b(?!\s*(?:database\s*)?'(?::memory:)?'\s*as\b)/i;
const PATH_FUNCTION = 'linlab_checked_path';

const guarded = new WeakSet();

/** Even a read-only connection creates files beside a database that has a write-ahead log. */
function hasWriteAheadLog(path) {
  const version = Buffer.alloc(1);
  try {
    const descriptor = openSync(path, 'r');
    readSync(descriptor, version, 0, 1, 18);
    closeSync(descriptor);
  } catch {
    // SQLite reports a file that cannot be read.
  }
  return version[0] === 2;
}

/** @type {(location: unknown, isReadOnly?: boolean) => void} */
function checkDatabase(location, isReadOnly = false) {
  const text = location instanceof Uint8Array ? Buffer.from(location).toString() : String(location);
  const [, name = text, query = ''] = /^file:([^?#]*)(\?[^#]*)?/.exec(text) ?? [];
  const mode = new URLSearchParams(query).getAll('mode').at(-1);
  if (name === '' || name === ':memory:' || mode === 'memory') return;
  const path =
    name === text ? text : name.startsWith('/') ? fileURLToPath(text) : decodeURIComponent(name);
  if (!(isReadOnly || mode === 'ro') || hasWriteAheadLog(path)) checkChange(path);
}

/** Passes the target of `VACUUM INTO`, which may be any expression, through `PATH_FUNCTION`. */
function confineSql(script) {
  if (typeof script !== 'string' || !/attach|vacuum/i.test(script)) return script;
  return script.replace(SQL_STATEMENT, (whole) => {
    const statement = whole.replace(SQL_START, '');
    if (ATTACHED_FILE.test(statement)) refuse('attach a file in SQLite');
    const [start] = VACUUM_INTO.exec(statement) ?? [];
    return start ? `${start} ${PATH_FUNCTION}(${statement.slice(start.length)}\n)` : whole;
  });
}

/** `define` registers a SQL function with one parameter. */
function guardConnection(database, define) {
  const checkSql = (sql, ...rest) => {
    const confined = confineSql(sql);
    if (confined !== sql) define((path) => (checkDatabase(path), path));
    return [confined, ...rest];
  };
  for (const name of ['exec', 'prepare']) guardCalls(database, name, checkSql);
  guardCalls(database, 'loadExtension', () => refuse('load a SQLite extension'));
}

function guardBetterSqlite(addon) {
  const check = (path, _given, isInMemory, isReadOnly) =>
    isInMemory ? undefined : checkDatabase(path, isReadOnly);
  guardClass(addon, 'Database', check, (database) => {
    guardConnection(database, (call) => database.function(call, PATH_FUNCTION, 1, 1, false, false));
    guardCalls(database, 'backup', (_self, _schema, path) => checkDatabase(path));
  });
}

/** Returns the module's original exports, or null if this version of Node.js lacks it. */
function guardNodeSqlite() {
  const sqlite = withoutWarnings(() => process.getBuiltinModule?.('node:sqlite'));
  if (sqlite === undefined) return null;
  const original = { ...sqlite };
  const check = (location, options) => checkDatabase(location, options?.readOnly);
  for (const name of Object.keys(sqlite).filter((key) => original[key] === original.DatabaseSync))
    guardClass(sqlite, name, check, (database) =>
      guardConnection(database, (call) => database.function(PATH_FUNCTION, call)),
    );
  guardCalls(sqlite, 'backup', (_database, path) => checkDatabase(path));
  return original;
}

function guardLevel(addon) {
  const check = (location) => checkChange(join(String(location), 'LOCK'));
  guardCalls(addon, 'db_open', (_database, location) => check(location));
  for (const name of ['destroy_db', 'repair_db']) guardCalls(addon, name, check);
}

/** libzmq deletes the file at the path of an `ipc` endpoint. */
function guardZeromq(addon) {
  const check = (address) => {
    const [, path] = /^ipc:\/\/([^*@].*)/.exec(address) ?? [];
    if (path !== undefined) checkChange(path, { follows: false });
  };
  const guardSocket = (socket) => {
    // Version 6 seals its sockets, and its native methods cannot be replaced, so a subclass gets the guard.
    const owner = Object.isExtensible(socket) ? socket : Object.getPrototypeOf(socket);
    if (guarded.has(owner)) return;
    guarded.add(owner);
    for (const method of ['bind', 'bindSync']) guardCalls(owner, method, check);
  };
  for (const name of ['Socket', 'SocketBinding'])
    guardClass(addon, name, () => undefined, guardSocket);
}

/** Each guard follows the exports that identify its addon, whatever the name of the package. */
const GUARDS = [
  [['Database', 'Backup', 'setErrorConstructor'], guardBetterSqlite],
  [['Database', 'Backup', 'initialize'], guardBetterSqlite],
  [['db_open', 'destroy_db'], guardLevel],
  [['Socket', 'Context', 'curveKeyPair'], guardZeromq],
  [['SocketBinding', 'zmqVersion'], guardZeromq],
];

/**
 * Returns false if the addon is unknown.
 *
 * @type {(addon: object) => boolean}
 */
function guardAddon(addon) {
  const [, guard] = GUARDS.find(([names]) => names.every((name) => name in Object(addon))) ?? [];
  if (guard === undefined) return false;
  if (!guarded.has(addon)) guard(addon);
  guarded.add(addon);
  return true;
}

module.exports = { guardAddon, originalSqlite: guardNodeSqlite() };
