import { createHash } from 'node:crypto';
import fs from 'node:fs';
import { join } from 'node:path';

const checksum = (text) => createHash('sha256').update(text).digest('hex').slice(0, 8);

/** Opens the journal in an existing directory. The process must exit if `persist` throws. */
export function openJournal(directory) {
  const path = join(directory, 'journal');
  const file = fs.openSync(path, 'a');
  const records = [];
  let validBytes = 0;
  for (const line of fs.readFileSync(path, 'utf8').split('\n').slice(0, -1)) {
    const text = line.slice(9);
    // Each record is synced before the next is written, so only the last can be torn.
    if (line.slice(0, 8) !== checksum(text)) break;
    records.push(JSON.parse(text));
    validBytes += Buffer.byteLength(line) + 1;
  }
  fs.ftruncateSync(file, validBytes);
  // The previous process may have crashed before it synced its last record.
  fs.fsyncSync(file);
  const parent = fs.openSync(directory, 'r');
  fs.fsyncSync(parent);
  fs.closeSync(parent);

  function persist(record) {
    const text = JSON.stringify(record);
    fs.appendFileSync(file, `${checksum(text)} ${text}\n`);
    fs.fsyncSync(file);
  }
  return { records, persist };
}
