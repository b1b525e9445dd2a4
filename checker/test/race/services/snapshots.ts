/** Checks the snapshots of a source against reads of all its rows. */

import { expect, onTestFinished } from 'vitest';
import { subtract } from '../../../src/race/engine/changes.ts';
import { diffSnapshots } from '../../../src/race/services/data/snapshot.ts';
import type { Source } from '../../../src/race/services/data/store.ts';
import { SocketClient } from '../../../src/wire/client.ts';
import type { Protocol } from '../../../src/wire/protocol.ts';
import { deepOnly } from '../../../../test/support/runs.ts';

/** More rows than one read returns. */
export const [MANY = 5_100] = deepOnly(20_000);

export const WRITES = [
  'update big set a = 1 where id = 7',
  'update big set a = b, b = a where id = 7',
  'update big set b = case id when 7 then null else 1 end where id in (7, 8)',
  'delete from big where id in (1, 255, 256, 1200)',
  'insert into big (id) values (1), (5000)',
  'update big set id = -9 where id = 9',
  'alter table big add c int default 3',
];

export async function openInspector(protocol: Protocol, address: string) {
  const url = new URL(address);
  const client = new SocketClient({ protocol, url, isLocal: true });
  onTestFinished(() => client.destroy());
  return (await protocol.createInspector?.(client, url)) ?? expect.unreachable();
}

const sorted = (rows: readonly object[]) => rows.map((row) => JSON.stringify(row)).sort();

/** The first write must be small, so that most blocks stay the same. */
export async function expectExactSnapshots(
  source: Required<Pick<Source, 'read' | 'snapshot'>>,
  writes: readonly (() => Promise<unknown>)[],
) {
  let oldRows = await source.read();
  for (const [index, write] of writes.entries()) {
    const before = await source.snapshot(true);
    await write();
    const [after, rows] = [await source.snapshot(false), await source.read()];
    const { added, removed, rowCount } = diffSnapshots(before, after);
    expect([sorted(added), sorted(removed), rowCount], `write ${index}`).toEqual([
      sorted(subtract(rows, oldRows)),
      sorted(subtract(oldRows, rows)),
      rows.length,
    ]);
    const shared = [...after].filter(([digest, block]) => before.get(digest) === block);
    if (index === 0) expect(shared.length).toBeGreaterThanOrEqual(after.size / 2);
    oldRows = rows;
  }
}
