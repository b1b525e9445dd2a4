// The operation and result types shared by the store, the client session, the workload generator
// and the sequential specification.

/**
 * An operation on one key. Keys and values are arbitrary strings. An absent key differs from a
 * key with the empty string as its value.
 */
export type SingleKeyOperation =
  | { readonly kind: 'get'; readonly key: string }
  | { readonly kind: 'put'; readonly key: string; readonly value: string }
  | { readonly kind: 'append'; readonly key: string; readonly value: string }
  | { readonly kind: 'delete'; readonly key: string }
  | {
      readonly kind: 'cas';
      readonly key: string;
      /** Expected current value; null expects the key to be absent. */
      readonly from: string | null;
      readonly to: string;
    };

/** Values by key. Null means that the key is absent. */
export type Values = Readonly<Record<string, string | null>>;

/** An atomic conditional write to several keys. */
export type Commit = {
  readonly kind: 'commit';
  /** The expected values. If any key has a different value, nothing is written. */
  readonly if: Values;
  /** The values to write. Null deletes the key. */
  readonly set: Values;
  /** The time to live of the written keys, in milliseconds. By default, the keys do not expire. */
  readonly ttlMs?: number;
};

/** An operation that the state machine executes. */
export type KvOperation = SingleKeyOperation | Commit;

/**
 * The result of an operation. A `get` returns the value, or null if the key is absent. A `cas`
 * returns whether it succeeded. Other operations return null, except that an `append` returns false
 * if the value would exceed the size limit. A commit returns true, or the values of the compared keys
 * if a condition fails. The retry of a failed commit returns false.
 */
export type KvResult = string | boolean | null | Values;
