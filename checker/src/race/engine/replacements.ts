/** Replaces properties of shared objects, such as global functions, and restores them afterwards. */

import { syncBuiltinESMExports } from 'node:module';

type Names<T> = keyof T & string;

/** Every function and getter installed so far. None of them is wrapped a second time. */
const installed = new WeakSet<object>();

const contentOf = (property: PropertyDescriptor | undefined): object =>
  Object(property?.get ?? property?.value);

export class Replacements {
  readonly #undo: (() => void)[] = [];

  /**
   * Replaces a property. `make` receives the original value, which the replacement must call for
   * code outside a simulation.
   */
  replace<T extends object, K extends Names<T>>(
    owner: T,
    name: K,
    make: (before: T[K]) => T[K],
  ): void {
    this.#define(owner, name, () => ({ value: make(owner[name]), writable: true }));
  }

  /** Passes every read of the property through `map`. */
  replaceGetter<T extends object, K extends Names<T>>(
    owner: T,
    name: K,
    map: (value: T[K]) => T[K],
  ): void {
    this.#define(owner, name, (before) => {
      const original: T = Object.create(
        Object.getPrototypeOf(owner),
        before ? { [name]: before } : {},
      );
      return {
        get(): T[K] {
          return map(Reflect.get(original, name, this));
        },
      };
    });
  }

  onUndo(undo: () => void): void {
    this.#undo.push(undo);
  }

  /**
   * Makes the replacements visible to named ES imports, such as
   * `import { setTimeout } from 'node:timers'`.
   */
  publish(): void {
    syncBuiltinESMExports();
  }

  undo(): void {
    for (const undo of this.#undo.splice(0).reverse()) undo();
    this.publish();
  }

  #define(
    owner: object,
    name: string,
    make: (before: PropertyDescriptor | undefined) => PropertyDescriptor,
  ): void {
    const before = Object.getOwnPropertyDescriptor(owner, name);
    if (installed.has(contentOf(before))) return;
    const after = { ...make(before), configurable: true, enumerable: before?.enumerable ?? false };
    // This fails without an error on frozen intrinsics, which then keep their original behavior.
    Reflect.defineProperty(owner, name, after);
    installed.add(contentOf(after));
    this.onUndo(() => {
      // If other code has replaced the property in the meantime, keep its value.
      if (contentOf(Object.getOwnPropertyDescriptor(owner, name)) !== contentOf(after)) return;
      if (before === undefined) Reflect.deleteProperty(owner, name);
      else Object.defineProperty(owner, name, before);
    });
  }
}
