// A server for durability.mjs. NeDB does not promise to sync its appends, so the server syncs them.

import Datastore from 'nedb';
import { promisify } from 'node:util';
import { dir, fsync, serve } from './support/serve.mjs';

const db = new Datastore({ filename: `${dir}/db.json` });
await promisify(db.loadDatabase).call(db);

serve({
  get: async (key) => (await promisify(db.findOne).call(db, { key }))?.value,
  async put(key, value) {
    await promisify(db.update).call(db, { key }, { key, value }, { upsert: true });
    fsync(db.filename);
  },
});
