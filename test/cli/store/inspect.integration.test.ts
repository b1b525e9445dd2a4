// Tests `kvpaxos inspect` on a log with more records than a function call can take as arguments.

import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { formatFiles, openFiles } from '../../../src/kvpaxos/runtime/files/files.ts';
import { acceptance } from '../../kvpaxos/storage/arbitrary.ts';
import { parseJsonOutput } from '../cli-harness.ts';
import { createStoreCli } from './cli-harness.ts';

const RECORD_COUNT = 150_000;
const BATCH_SIZE = 5000;

it('inspect reports the slot range of a log with 150,000 records', { tags: 'search' }, async () => {
  const cli = createStoreCli();
  onTestFinished(() => cli.cleanUp());
  const dir = join(cli.directory, 'r0');
  await formatFiles(dir, { records: [], snapshot: null });
  const files = await openFiles(dir, () => undefined);
  for (let offset = 0; offset < RECORD_COUNT; offset += BATCH_SIZE) {
    const records = Array.from({ length: BATCH_SIZE }, (_, index) =>
      acceptance(offset + index + 1),
    );
    files.disk.write({ kind: 'persist', records, upTo: offset + BATCH_SIZE });
    await files.settled();
  }
  await files.close();
  expect(parseJsonOutput(await cli.run('inspect', 'r0', '--json'))).toMatchObject({
    acceptances: RECORD_COUNT,
    firstSlot: 1,
    lastSlot: RECORD_COUNT,
  });
  expect((await cli.run('inspect', 'r0')).code).toBe(0);
});
