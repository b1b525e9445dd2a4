// The operation and result types shared by the store, the client session, the workload generator
// and the sequential specification.

/**
 * One operation on the store. Keys and values are arbitrary strings. An absent key differs from a
 * key with the empty string as its value.
 */
export type KvOperation =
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

/**
 * The result of an operation. A `get` returns the value, or null if the key is absent. A `cas`
 * returns whether it succeeded. Other operations return null, except that an `append` returns false
 * if the value would exceed the size limit.
 */
export type KvResult = string | boolean | null;
