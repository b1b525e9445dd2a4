// Concurrent writes to different keys must all be kept.

import { race } from 'linlab/porcupine/race';
import { fc } from 'linlab';
import { JsonDB } from 'node-json-db';
import { Config } from 'node-json-db/dist/lib/JsonDBConfig.js';
import { writeFile } from 'node:fs/promises';

const file = `${process.env.SERVICE}/db.json`;
const path = fc.constantFrom('/x', '/y');

await race({
  services: [process.env.SERVICE],
  reset: () => writeFile(file, '{}'),
  object: () => new JsonDB(new Config(file)),
  calls: { push: [path, fc.constantFrom(1, 2)], exists: [path] },
});
