/** A key-value store with the atomic operations that a correct application needs. */
export function createStore(initial: Record<string, unknown> = {}) {
  const data = new Map(Object.entries(initial));
  const get = (key: string): unknown => data.get(key) ?? 0;
  return {
    get: async (key: string) => get(key),
    put: async (key: string, value: unknown) => void data.set(key, value),
    incr: async (key: string, by = 1) => Number(data.set(key, Number(get(key)) + by).get(key)),
    cas: async (key: string, old: unknown, value: unknown) =>
      get(key) === old && Boolean(data.set(key, value)),
  };
}

export type Store = ReturnType<typeof createStore>;

/** Stands for the part of a handler that reads settings. */
export async function readSettings(db: Store, count: number): Promise<void> {
  for (let index = 0; index < count; index++) await db.get(`setting:${index}`);
}
