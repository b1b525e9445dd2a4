// Decides whether code may change a real file. Every guard in this directory asks here. They stop the
// mistakes of an ordinary program, and are no sandbox for a hostile one.

'use strict';

const { lstatSync, readlinkSync } = require('node:fs');
const { devNull } = require('node:os');
const { dirname, isAbsolute, join, parse, sep } = require('node:path');

/**
 * @typedef {object} Boundary
 * @property {readonly string[]} directories Changes below these paths, which have no links, are allowed.
 * @property {string} [temp] Replaces the result of `os.tmpdir()`.
 * @property {string} [ports] A directory with a file for each port of the cluster. Default: any connection is allowed.
 * @property {(action: string) => void} onRefusal Receives a phrase such as `change /srv/db.json`.
 */

const LINKS_MAX = 40;
const IS_WINDOWS = sep === '\\';
const STREAM = /^\/dev\/(?:std(?:out|err)|fd\/[12]|tty)$/;
/** The root of another mount namespace. Reading this link would lead back into the own one. */
const OTHER_ROOT = /^\/proc\/\d+\/root(?=\/|$)/;

/** @type {Set<() => Boundary | undefined>} */
const sources = new Set();

/** Returns the boundary of the running code, or undefined if it has none. */
function currentBoundary() {
  for (const source of sources) {
    const boundary = source();
    if (boundary !== undefined) return boundary;
  }
  return undefined;
}

class Refusal extends Error {
  code = 'ERR_ACCESS_DENIED';
}

/** @type {(action: string) => never} */
function refuse(action) {
  currentBoundary()?.onRefusal(action);
  throw new Refusal(`linlab does not let a simulated test ${action}`);
}

/** @type {(path: string) => import('node:fs').Stats | undefined} */
function entryAt(path) {
  try {
    return lstatSync(path);
  } catch {
    return undefined;
  }
}

/** @type {(path: string) => string[]} */
const namesOf = (path) => path.slice(parse(path).root.length).split(IS_WINDOWS ? /[\\/]/ : '/');

/**
 * Resolves links as the kernel does, also if their target does not exist yet.
 *
 * @type {(path: string, followsLast: boolean) => string}
 */
function resolveLinks(path, followsLast) {
  const absolute = isAbsolute(path) ? path : process.cwd() + sep + path;
  const names = namesOf(absolute);
  let place = parse(absolute).root;
  for (let links = 0; names.length > 0;) {
    place = join(place, names.shift());
    const follows = (followsLast || names.length > 0) && place.replace(OTHER_ROOT, '') !== '';
    if (!follows || !entryAt(place)?.isSymbolicLink() || ++links > LINKS_MAX) continue;
    const target = readlinkSync(place);
    names.unshift(...namesOf(target));
    place = isAbsolute(target) ? parse(target).root : dirname(place);
  }
  return place;
}

/** @type {(path: string) => string} */
const withoutNamespace = (path) =>
  IS_WINDOWS ? path.replace(/^\\\\\?\\(?=\w:)/, '') : path.replace(OTHER_ROOT, '');

/** @type {(resolved: string) => boolean} */
const contains = (resolved) =>
  currentBoundary().directories.some((own) => withoutNamespace(resolved).startsWith(own + sep));

/** @type {(path: string) => boolean} */
const isWithin = (path) => contains(resolveLinks(path, true));

/**
 * Throws unless the path is within the boundary, or the call cannot change anything. `needs` is the state
 * that the call requires of the entry, and `follows` is false if it acts on a link itself.
 *
 * @type {(path: unknown, options?: { needs?: 'present' | 'absent', follows?: boolean }) => void}
 */
function checkChange(path, { needs, follows = true } = {}) {
  const text = path instanceof Uint8Array ? Buffer.from(path).toString() : String(path);
  if (needs === undefined && (text === devNull || STREAM.test(text))) return;
  const resolved = resolveLinks(IS_WINDOWS ? withoutNamespace(text) : text, follows);
  if (contains(resolved)) return;
  if (needs !== undefined && (needs === 'present') !== (entryAt(resolved) !== undefined)) return;
  refuse(`change ${withoutNamespace(resolved)}`);
}

/**
 * Lets `check` inspect the arguments of each call from code that has a boundary. After a refusal, the
 * call returns the result of `otherwise`, which rethrows by default. A missing function is skipped.
 *
 * @type {(owner: object, name: string, check: Function, otherwise?: (error: Error, args: unknown[]) => unknown) => void}
 */
function guardCalls(owner, name, check, otherwise) {
  replaceFunction(owner, name, {
    apply(original, self, args) {
      try {
        if (currentBoundary() !== undefined) args = check.apply(self, args) ?? args;
      } catch (error) {
        if (otherwise === undefined || !(error instanceof Refusal)) throw error;
        return otherwise(error, args);
      }
      return Reflect.apply(original, self, args);
    },
  });
}

/**
 * Does the same for a class. `onCreated` receives each instance that such code creates.
 *
 * @type {(owner: object, name: string, check: Function, onCreated?: (instance: object) => void) => void}
 */
function guardClass(owner, name, check, onCreated) {
  replaceFunction(owner, name, {
    construct(original, args, target) {
      if (currentBoundary() === undefined) return Reflect.construct(original, args, target);
      const instance = Reflect.construct(original, check(...args) ?? args, target);
      onCreated?.(instance);
      return instance;
    },
  });
}

/** @type {(owner: object | undefined, name: string, traps: ProxyHandler<Function>) => void} */
function replaceFunction(owner, name, traps) {
  if (typeof owner?.[name] !== 'function') return;
  const { enumerable = false } = Object.getOwnPropertyDescriptor(owner, name) ?? {};
  const value = new Proxy(owner[name], traps);
  Object.defineProperty(owner, name, { value, enumerable, writable: true, configurable: true });
}

/**
 * Hides a warning about an internal or experimental API, which users could do nothing about.
 *
 * @type {<T>(action: () => T) => T}
 */
function withoutWarnings(action) {
  const { emitWarning } = process;
  process.emitWarning = () => undefined;
  try {
    return action();
  } finally {
    process.emitWarning = emitWarning;
  }
}

/** @type {(name: string) => any} */
const bindingOf = (name) => withoutWarnings(() => process.binding(name));

module.exports = {
  bindingOf,
  isWithin,
  checkChange,
  currentBoundary,
  guardCalls,
  guardClass,
  refuse,
  replaceFunction,
  sources,
  withoutWarnings,
};
