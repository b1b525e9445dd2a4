// Preloaded into the wiki. Keeps in SYNCED what a power loss must preserve: the names at the last
// sync of the directory, and the contents at the last sync of each file. CRASH selects a crash point.

import fs from 'node:fs';
import { join } from 'node:path';

const { DATA_DIR, SYNCED, CRASH } = process.env;
const handle = await fs.promises.open(DATA_DIR);
const methods = Object.getPrototypeOf(handle);
await handle.close();

// The descriptor stays open, so that no other file gets the same inode number.
const inodeOf = (name) => fs.fstatSync(fs.openSync(join(DATA_DIR, name))).ino;

methods.sync = methods.datasync = async function () {
  const stats = await this.stat();
  const entries = fs.readdirSync(DATA_DIR).map((name) => [name, inodeOf(name)]);
  if (stats.isDirectory()) fs.writeFileSync(join(SYNCED, 'names'), JSON.stringify(entries));
  for (const [name, inode] of entries) {
    if (inode === stats.ino) fs.copyFileSync(join(DATA_DIR, name), join(SYNCED, String(inode)));
  }
};

const { truncate, appendFile } = methods;
methods.truncate = async function (length) {
  if (CRASH === 'truncate' && (await this.stat()).size > 0) process.kill(process.pid, 'SIGKILL');
  return truncate.call(this, length);
};
methods.appendFile = async function (text) {
  // After a power loss, a file can have its new size without its new data.
  await appendFile.call(this, CRASH === 'append' ? Buffer.alloc(text.length) : text);
  if (CRASH === 'append') process.kill(process.pid, 'SIGKILL');
};
