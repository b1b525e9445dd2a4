// Lets a test adapt the arguments of a rule without hiding its assertions.

/** linlab reads the source of a rule that returns `undefined`, so the wrapper shows that of `rule`. */
export const wrapping = <Wrapper extends object>(rule: object, wrapper: Wrapper): Wrapper =>
  Object.assign(wrapper, { toString: () => Function.prototype.toString.call(rule) });
