// Runs a printed script as a person would, without the scheduler that produced it.

import { setTimeout as sleep } from 'node:timers/promises';
import { expect } from 'vitest';
import type { Connection } from '../../../src/systems/transactions/database.ts';
import { databaseAt } from '../../../src/systems/transactions/database.ts';

function expectResult(sql: string, note: string, rows: unknown): void {
  const [list, count] = [/returns \[(.*)\]/.exec(note)?.[1], /deletes (\d)/.exec(note)?.[1]];
  const { length, affectedRows } = rows as Record<string, number>;
  if (count !== undefined) expect(length ?? affectedRows, sql).toBe(Number(count));
  if (list !== undefined)
    expect((rows as object[]).flatMap(Object.values).join(' ').trim(), sql).toBe(list);
}

export async function expectScriptResults(url: string, script: string): Promise<void> {
  expect(script).toContain('returns');
  const connections = new Map<unknown, Connection>();
  const pending = new Map<unknown, Promise<void>>();
  try {
    for (const [, name, sql = '', note = ''] of script.matchAll(/\/\* (T\d+) \*\/ ([^;]*);(.*)/g)) {
      const connection = connections.get(name) ?? (await databaseAt(url, process.cwd()).connect());
      connections.set(name, connection);
      await pending.get(name);
      const response = connection.query(sql).then((rows) => expectResult(sql, note, rows));
      pending.set(name, response);
      await (note.includes('may wait') ? Promise.race([response, sleep(1000)]) : response);
    }
    await Promise.all(pending.values());
  } finally {
    await Promise.all([...connections.values()].map((connection) => connection.close()));
  }
}
