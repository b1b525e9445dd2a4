// Compile-time assertions that a current type (`Now`) is compatible with a released one (`Then`).
// The parameters `T` and `N` repeat the first two, because constraints may not be circular.

/** Assignability alone does not detect the removal of an optional member. */
type KeepsMembers<Then, Now> = [Exclude<keyof Then, keyof Now>] extends [never]
  ? unknown
  : { readonly removedMembers: Exclude<keyof Then, keyof Now> };

/** Programs receive this type, so every current value must fit the released type. */
export type Output<Then, Now extends Then & KeepsMembers<Then, N>, N = Now> = Now;

/** Programs construct this type, so every released value must fit the current type. */
export type Input<Then extends N, Now extends KeepsMembers<T, N>, T = Then, N = Now> = Now;

/** Programs receive this type and also construct or implement it. */
export type Both<Then extends N, Now extends T & KeepsMembers<T, N>, T = Then, N = Now> = Now;
