// Race tests of a counter that loses updates, stored in each kind of service.

import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { Redis } from 'ioredis';
import pg from 'pg';
import { race } from 'porcupine-ts/race';

interface Counter {
  read(): Promise<number>;
  write(value: number): Promise<unknown>;
  close?(): Promise<unknown>;
}

const COUNTERS = {
  async postgres(connectionString: string): Promise<Counter> {
    const pool = new pg.Pool({ connectionString });
    await pool.query('create table if not exists counter as select 0 as value');
    return {
      read: async () => (await pool.query('select value from counter')).rows[0].value,
      write: (value) => pool.query('update counter set value = $1', [value]),
      close: () => pool.end(),
    };
  },
  async redis(url: string): Promise<Counter> {
    const redis = new Redis(url);
    await redis.ping();
    return {
      read: async () => Number(await redis.get('counter')),
      write: (value) => redis.set('counter', value),
      close: () => redis.quit(),
    };
  },
  async files(directory: string): Promise<Counter> {
    const file = join(directory, 'counter');
    return {
      read: async () => Number(await readFile(file, 'utf8')),
      write: (value) => writeFile(file, String(value)),
    };
  },
};

export async function raceCounter(
  name: keyof typeof COUNTERS,
  service: string,
  options: { keep: string | false; runs?: number; replay?: string },
): Promise<void> {
  const counter = await COUNTERS[name](service);
  const increment = async (): Promise<number> => {
    const value = (await counter.read()) + 1;
    await counter.write(value);
    return value;
  };
  await race({
    name,
    seed: 1,
    services: [service],
    reset: () => counter.write(0),
    object: () => ({ increment }),
    calls: { increment: [] },
    ...options,
  }).finally(() => counter.close?.());
}
