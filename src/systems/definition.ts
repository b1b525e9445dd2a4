// What people say of a system of their own, whichever way it runs: the nouns that define.ts,
// object/ and process/ share.

import type { Arbitrary } from 'linlab/porcupine/race';
import type { Operation } from '../lab/run/operations.ts';

/** Arguments by name, each with what it is drawn from. */
export type Arguments = Readonly<Record<string, Arbitrary<unknown>>>;

/** What clients can ask: kinds of operations, each with its arguments. */
export type Asked = Readonly<Record<string, Arguments>>;

type Drawn<A> = A extends Arbitrary<infer Value> ? Value : never;

/** An operation as it is performed, in scenario files and in histories: `{ kind: 'put', key: 'x', value: '1' }`. */
export type OperationOf<A extends Asked> = {
  [Kind in keyof A & string]: { readonly kind: Kind } & {
    readonly [Name in keyof A[Kind]]: Drawn<A[Kind][Name]>;
  };
}[keyof A & string];

/** All that has to be known of a model: that it takes the system's operations. */
export interface ModelOf<Operation> {
  readonly name: string;
  init(): unknown;
  step(state: never, operation: Operation, answer: never): unknown;
}

/** What every definition has. */
export interface Definition<A extends Asked> {
  /** As given to `--system`: letters, digits, `-` and `:`. */
  readonly name: string;
  /** One sentence for people. */
  readonly description?: string;
  /** What campaigns should find: a system with a planted bug is expected to be a `violation`. */
  readonly expected?: 'linearizable' | 'violation';
  /** By what answers are judged: a model of `linlab/porcupine`, or one's own. */
  readonly model: ModelOf<OperationOf<A>>;
  readonly operations: A;
}

/** Of whichever copy of linlab the adapter has brought. */
export const isRefusal = (error: unknown): error is Error =>
  error instanceof Error && error.name === 'Refused';

/** For people: `put("x", "1.")`. */
export function tellOperation({ kind, ...given }: Operation): string {
  const values = Object.values(given).map((value) => JSON.stringify(value));
  return `${kind}(${values.join(', ')})`;
}
