// vitest captures only `console`. Routing stderr through it hides warnings and evidence lines unless
// the test that caused them fails.

process.stderr.write = (chunk: string | Uint8Array, ...rest: unknown[]): boolean => {
  console.error(Buffer.from(chunk).toString().trimEnd());
  const callback = rest.at(-1);
  if (typeof callback === 'function') process.nextTick(callback);
  return true;
};
