// The faulty cache as a system under test.

import { defineSystem, fresh } from 'linlab';
import { kvModel } from 'linlab/porcupine';
import { cached, Database, key } from './race.ts';

export const system = defineSystem({
  name: 'cache',
  expected: 'violation',
  model: kvModel,
  operations: { get: { key }, put: { key, value: fresh() } },
  open: ({ slow }) => cached(slow(new Database())),
});
