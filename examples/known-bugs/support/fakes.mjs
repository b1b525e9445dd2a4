// In-memory dependencies for the tests of caches and locks.

export function createCounter() {
  let count = 0;
  return { next: async () => ++count, read: async () => count };
}
