// A server for durability.mjs. The last argument of Config syncs every save.

import library from 'node-json-db';
import { dir, serve } from './support/serve.mjs';

const { Config } = library.Config ? library : await import('node-json-db/dist/lib/JsonDBConfig.js');
const db = new library.JsonDB(new Config(`${dir}/db.json`, true, false, '/', true));

serve({
  get: async (key) => (await db.getData('/'))[key],
  put: (key, value) => db.push(`/${key}`, value),
});
