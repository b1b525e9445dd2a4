// A server for durability.mjs. LokiJS never calls fsync, so the server does.

import Loki from 'lokijs';
import { promisify } from 'node:util';
import { dir, fsync, serve } from './support/serve.mjs';

const db = new Loki(`${dir}/db.json`);
await new Promise((resolve) => db.loadDatabase({}, resolve));
const rows = db.getCollection('rows') ?? db.addCollection('rows');

serve({
  get: (key) => rows.findOne({ key })?.value,
  async put(key, value) {
    const row = rows.findOne({ key });
    if (row) rows.update(Object.assign(row, { value }));
    else rows.insert({ key, value });
    await promisify(db.saveDatabase).call(db);
    fsync(db.filename);
  },
});
