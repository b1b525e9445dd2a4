// Concurrent edits must return and store what some sequential order of them does.

import { fc } from 'linlab';
import { race, resultOf } from 'linlab/porcupine/race';
import { app, reset } from './payload-app.mjs';

const id = resultOf('create', 'id');
const text = fc.constantFrom('x', 'y');

await race({
  services: [process.env.SERVICE],
  reset,
  object: () => app,
  calls: {
    create: [],
    retitle: [id, text],
    publish: [id],
    remove: [id],
    get: [id],
    setMotto: [text],
  },
  compareData: true,
  runs: 30,
  seed: 1,
});
process.exit(); // Payload keeps a connection open.
