// The knowledge that the runs of one started system pass on to each other. It ends when the system
// stops, so that neither another system nor an edited program inherits it.

/** Holds one value for each initializer, so that a module keeps the type of its knowledge private. */
export class Learned {
  readonly #values = new Map<() => object, object>();

  /** Returns the value of `create`, which is called on first use. */
  get<Value extends object>(create: () => Value): Value {
    if (!this.#values.has(create)) this.#values.set(create, create());
    return this.#values.get(create) as Value;
  }
}
