// Lets a test adapt the arguments of a rule without hiding its assertions.

import type { SettledSystem } from '../../../src/index.ts';

/** linlab reads the source of a rule that returns `undefined`, so the wrapper shows that of `rule`. */
export const wrapping = (rule: object, wrapper: (system: SettledSystem) => unknown): never =>
  Object.assign(wrapper, { toString: () => Function.prototype.toString.call(rule) }) as never;
