/** Models a counting semaphore, to detect that clients hold more permits than exist. */

import { assertKnownOptions } from '../base/option-names.ts';
import { ILLEGAL, UNKNOWN } from '../model.ts';
import type { Model } from '../model.ts';
import type { MutexOutput } from './mutex.ts';

/** A request to acquire or release permits. */
export interface SemaphoreInput {
  readonly kind: 'acquire' | 'release';
  /** The number of permits to acquire or release. Default: `1`. */
  readonly permits?: number;
}

/** The type of the model that `semaphore` creates. Its state is the number of free permits. */
export type SemaphoreModel = Model<number, SemaphoreInput, MutexOutput>;

/** A negative number of permits reverses the request. */
const takes = ({ kind, permits = 1 }: SemaphoreInput): boolean =>
  (kind === 'acquire') === permits >= 0;

/**
 * Creates a model of a semaphore with `permits` permits, all initially free. An output of false
 * means that the request was rejected, because too few permits were free (`acquire`) or held
 * (`release`).
 */
export function semaphore(options: { readonly permits: number }): SemaphoreModel {
  assertKnownOptions('semaphore', options, ['permits']);
  const { permits: capacity } = options;
  return {
    name: 'semaphore',
    init: () => capacity,
    step(free, { kind, permits = 1 }, output) {
      const next = kind === 'acquire' ? free - permits : free + permits;
      const succeeds = next >= 0 && next <= capacity;
      if (output !== UNKNOWN && succeeds === (output === false)) return ILLEGAL;
      return succeeds ? next : free;
    },
    isReadOnly: ({ permits }, output) => output === false || permits === 0,
    // A successful acquire enables a successful release or a rejected acquire. A successful release
    // enables a successful acquire or a rejected release.
    enables: (input, output, other, otherOutput) =>
      output !== false && (takes(input) === takes(other)) === (otherOutput === false),
    commutes: (input, output, other, otherOutput) =>
      output !== UNKNOWN &&
      otherOutput !== UNKNOWN &&
      (output === false) === (otherOutput === false) &&
      (output === false || takes(input) === takes(other)),
    describeOperation({ kind, permits = 1 }, output) {
      const result = output === false ? ' -> refused' : output === UNKNOWN ? ' -> ?' : '';
      return `${kind} ${permits}${result}`;
    },
    describeState: (free) => `${free} of ${capacity} free`,
  };
}
