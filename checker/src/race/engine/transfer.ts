/**
 * Converts arguments and results at the boundary of a dependency. Data is copied, as a network
 * would copy it. Otherwise a row that a client changes before saving would change in the store too.
 */

import { isDeepStrictEqual, types } from 'node:util';
import { deepCopy, trackChanges } from './copy.ts';
import type { Discoveries } from './discoveries.ts';
import { visibleState } from './results.ts';
import {
  className,
  classTraits,
  hasOwnMethods,
  isContainer,
  isHandle,
  isPlain,
  isRecord,
  isReference,
  unwrap,
} from './values.ts';

export interface Handles {
  wrap(target: object, path: string): object;
  /** Returns the client's view of an object that has crossed the boundary by reference. */
  known(target: object): object | undefined;
}

/** Names a handle after its class, as in `connection.query`. */
export function handleName(value: object, fallback: string): string {
  const name = typeof value === 'function' ? '' : className(value);
  return name === '' || name === 'Object' ? fallback : name.charAt(0).toLowerCase() + name.slice(1);
}

/** Matches methods that release a resource. They need the original object, not a copy. */
const RELEASE = /\.(release|unlock|free|destroy|checkin|giveBack|putBack)\w*$/i;

const SAVE = /\.(save|put|set|update|upsert|persist|store|write|replace)\w*$/;

export class Transfer {
  readonly #handles: Handles;
  readonly #discoveries: Discoveries;
  readonly #isReal: boolean;
  /** Maps the client's version of a value to the dependency's version. */
  readonly #counterparts = new Map<unknown, object>();
  /** For each copied result, a function that applies the client's changes to the original. */
  readonly #changes = new Map<object, () => void>();
  /** Objects that a call has returned since they were last saved. */
  readonly #loaded = new Set<unknown>();
  readonly #savedStates = new Map<unknown, object>();

  constructor(handles: Handles, discoveries: Discoveries, isReal: boolean) {
    this.#handles = handles;
    this.#discoveries = discoveries;
    this.#isReal = isReal;
  }

  toClient(result: unknown, path: string, sharedCopies?: Map<object, object>): unknown {
    if (!isReference(result)) return result;
    const copies = sharedCopies ?? new Map<object, object>();
    const replace = (value: object, fieldPath: string): unknown => {
      if (this.#isOwnProxy(value)) return value;
      const known = this.#handles.known(value);
      this.#loaded.add(value);
      if (known !== undefined) return known;
      const isData = isContainer(value) && !(isPlain(value) && hasOwnMethods(value));
      if (isData || this.#isRow(value, 'received')) return undefined;
      if (!isHandle(value)) return value;
      const name = typeof value === 'function' && fieldPath !== 'tx' ? `${fieldPath}()` : fieldPath;
      return this.#handles.wrap(value, fieldPath === path ? handleName(value, name) : fieldPath);
    };
    const converted = deepCopy(result, replace, path, copies);
    for (const [original, copy] of copies) this.#counterparts.set(copy, original);
    const root = copies.get(result);
    if (root !== undefined && !Array.isArray(root))
      this.#changes.set(
        root,
        trackChanges(new Map([[result, root]]), (value) => this.toDependency(value)),
      );
    return converted;
  }

  toDependency(argument: unknown, copies?: Map<object, object>): unknown {
    const replace = (value: object): unknown => {
      const target = unwrap(value) as object;
      if (target !== value) {
        this.noteWrite(target);
        return value === argument || this.#isOwnProxy(value) ? target : value;
      }
      // A buffer may be an output parameter, and libraries cache template strings by identity.
      if (types.isTypedArray(value) || (Array.isArray(value) && 'raw' in value)) return value;
      return isContainer(value) || this.#isRow(value, 'sent') ? undefined : value;
    };
    return deepCopy(argument, replace, '', copies);
  }

  /**
   * Prepares copied arguments at the moment of execution. An argument that equals the dependency's
   * own version is replaced by it, so that lock tokens and object keys keep their identity.
   */
  deliver(
    args: readonly unknown[],
    copies: ReadonlyMap<object, object>,
    path: string,
  ): { readonly args: readonly unknown[]; readonly writeBack?: () => void } {
    if (copies.size === 0) return { args };
    const delivered = new Map<object, object>();
    const replacements = new Map<unknown, object>();
    // The parts of an argument follow it in `copies`, and are replaced together with it.
    let isReplaced = false;
    for (const [original, copy] of copies) {
      const counterpart = this.#counterparts.get(original);
      if (args.includes(copy)) {
        const applyChanges = RELEASE.test(path) ? this.#changes.get(original) : undefined;
        applyChanges?.();
        isReplaced = applyChanges !== undefined || isDeepStrictEqual(counterpart, copy);
      }
      const version = (isReplaced ? counterpart : undefined) ?? copy;
      this.#counterparts.set(original, version);
      delivered.set(original, version);
      replacements.set(copy, version);
    }
    return {
      args: args.map((argument) => replacements.get(argument) ?? argument),
      writeBack: trackChanges(delivered, (value) => this.toClient(value, path)),
    };
  }

  /** Records that the client treats a wrapped instance as a row: it saves it or assigns a field. */
  noteWrite(target: object): void {
    this.#isRow(target, 'sent');
  }

  /**
   * Records a save, and returns whether one uncopied instance went through a second cycle of load,
   * change and save. Its clients see each other's unsaved changes, which hides lost updates.
   */
  savesSharedRow(argument: unknown, path: string): boolean {
    const row = unwrap(argument);
    if (this.#isReal || row === argument || !isReference(row) || !SAVE.test(path)) return false;
    if (isRecord(row) || !this.#loaded.delete(row)) return false;
    const previousState = this.#savedStates.get(row);
    const state = visibleState(row);
    this.#savedStates.set(row, state);
    return previousState !== undefined && !isDeepStrictEqual(previousState, state);
  }

  #isOwnProxy(value: object): boolean {
    return this.#handles.known(unwrap(value) as object) === value;
  }

  /**
   * An instance with synchronous methods may be an entity or a handle such as a lock. It counts as
   * an entity if its class travels in both directions. A real dependency makes its own copies.
   */
  #isRow(value: object, direction: 'sent' | 'received'): boolean {
    if (!isRecord(value)) return false;
    if (!classTraits(value).hasMethods) return !this.#isReal || direction === 'received';
    return !this.#isReal && this.#discoveries.isEntity(handleName(value, ''), direction);
  }
}
