// A program that keeps its data in the store.

import type { KvClient } from 'linlab/client';
import { connect, KvError } from 'linlab/client';

/** Every operation once. */
export async function use(endpoints: readonly string[]): Promise<(string | boolean | null)[]> {
  const store: KvClient = await connect({ endpoints, timeoutMs: 30_000 });
  try {
    await store.put('greeting', 'hello');
    await store.append('greeting', ', world');
    const said = await store.get('greeting');
    const wasSet = await store.cas('greeting', said, 'bye');
    await Promise.all(['greeting'].map(store.delete));
    return [said, wasSet, await store.get('greeting', { read: 'here' })];
  } finally {
    await store.close();
  }
}

/** What is certain of an operation where nobody answers. */
export async function ask(endpoint: string): Promise<'fail' | 'unknown' | 'done'> {
  try {
    const store = await connect({ endpoints: [endpoint], timeoutMs: 50 });
    await store.close();
    return 'done';
  } catch (error) {
    if (error instanceof KvError) return error.code;
    throw error;
  }
}
