import assert from 'node:assert/strict';
import fs from 'node:fs';
import { join } from 'node:path';
import { change, prove, serve } from './support.mjs';

const LINES = [1, 2, 3, 4, 5, 6];
const directory = () => fs.mkdtempSync(join(process.env.SERVICE, 'wiki-'));

function afterPowerLoss(synced) {
  const read = (name, fallback) =>
    fs.existsSync(join(synced, name)) ? fs.readFileSync(join(synced, name)) : fallback;
  const restored = directory();
  for (const [name, inode] of JSON.parse(read('names', '[]')))
    fs.writeFileSync(join(restored, name), read(String(inode), ''));
  return restored;
}

async function write({ request }) {
  for (const line of LINES) await request('POST', '/pages/a', { id: `edit-${line}`, line });
}
const linesOf = async ({ request }) => (await request('GET', '/pages/a'))?.lines;

const faultless = await serve(['wiki/server.mjs'], { DATA_DIR: directory() });
await write(faultless);
await write(faultless);
assert.deepEqual(await linesOf(faultless), LINES);

await prove(async () => {
  const CRASH = { replay: 'truncate', 'torn-record': 'append' }[change];
  const env = { DATA_DIR: directory(), SYNCED: directory(), CRASH };
  const before = await serve(['--import', './proofs/disk.mjs', 'wiki/server.mjs'], env);
  await write(before);
  before.child.kill('SIGKILL');
  await before.exited;
  const losesPower = change.endsWith('sync');
  const DATA_DIR = losesPower ? afterPowerLoss(env.SYNCED) : env.DATA_DIR;
  const after = await serve(['wiki/server.mjs'], { DATA_DIR });
  if (after.child.exitCode !== null) return 'The server does not start again.';
  if (!losesPower) await write(after);
  const lines = String(await linesOf(after));
  return lines === String(LINES) ? null : `The page has the lines [${lines}].`;
});
