// A server for durability.mjs. node-persist never calls fsync, so the server does.

import storage from 'node-persist';
import { dir, fsync, serve } from './support/serve.mjs';

await storage.init({ dir: `${dir}/items`, writeQueue: false });

serve({
  get: (key) => storage.getItem(key),
  put: async (key, value) => fsync((await storage.setItem(key, value)).file),
});
