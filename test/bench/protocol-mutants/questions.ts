// What the thread that searches is given and asked, and what it answers. Changes go by their numbers.

export interface Given {
  /** What is on while the sources are loaded. */
  readonly change: number | null;
  /** Counts the cases that were begun, for whoever waits. */
  readonly begun: Int32Array;
}

export interface Question {
  /** Null: the sound store. */
  readonly change: number | null;
  readonly cases: readonly number[];
}

export interface Answer {
  readonly finding: { readonly index: number; readonly as: string } | null;
  /** Of the sound store: the cases that come to the place of each change, and the places that loading comes to. */
  readonly reachedIn: ReadonlyMap<number, readonly number[]>;
  readonly whileLoading: readonly number[];
}
