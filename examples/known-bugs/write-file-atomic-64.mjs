// A server for durability.mjs, with one file for each key.

import { existsSync, readFileSync } from 'node:fs';
import writeFileAtomic from 'write-file-atomic';
import { dir, fsync, serve } from './support/serve.mjs';

serve({
  get: (key) => (existsSync(`${dir}/${key}`) ? readFileSync(`${dir}/${key}`, 'utf8') : null),
  async put(key, value) {
    await writeFileAtomic(`${dir}/${key}`, value);
    if (process.env.FIXED) fsync(dir);
  },
});
