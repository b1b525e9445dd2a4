// A server for durability.mjs. lowdb never calls fsync, so the server does.

import low from 'lowdb';
import FileSync from 'lowdb/adapters/FileSync.js';
import { dir, fsync, serve } from './support/serve.mjs';

const file = `${dir}/db.json`;
const db = low(new FileSync(file));

serve({
  get: (key) => db.get(key).value(),
  put(key, value) {
    db.set(key, value).write();
    fsync(file);
  },
});
