// Confirms without linlab that node-json-db syncs nothing after its rename. Requires strace.

import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

// The last argument of Config syncs every save.
const SAVE = `
  import { fsyncSync, openSync } from 'node:fs';
  import { Config, JsonDB } from 'node-json-db';
  const dir = process.argv[1];
  await new JsonDB(new Config(dir + '/db.json', true, false, '/', true)).push('/x', 1);`;

const programs = {
  'A save, after which the caller syncs the directory': `${SAVE} fsyncSync(openSync(dir));`,
  'A save alone': SAVE,
};

for (const [name, program] of Object.entries(programs)) {
  const dir = mkdtempSync(join(tmpdir(), 'node-json-db-'));
  const file = join(dir, 'trace');
  const node = [process.execPath, '--input-type=module', '--eval', program, dir];
  execFileSync('strace', ['-fyqq', '-e', 'trace=/sync|rename', '-o', file, ...node], {
    // strace cannot see file operations that use io_uring.
    env: { ...process.env, UV_USE_IO_URING: '0' },
  });
  const trace = readFileSync(file, 'utf8').replaceAll(dir, 'DIR');
  rmSync(dir, { recursive: true });

  const isSynced = trace.lastIndexOf('sync') > trace.lastIndexOf('rename');
  console.log(`${name}: ${isSynced ? 'a' : 'no'} sync follows the last rename.\n${trace}`);
  if (!isSynced) process.exitCode = 1;
}
