// Several workers must be able to install their schema at once.

import { race } from 'linlab/porcupine/race';
import { Logger, runMigrations } from 'graphile-worker';
import pg from 'pg';

const pgPool = new pg.Pool({ connectionString: process.env.SERVICE });
pgPool.on('error', console.error).on('connect', (client) => client.on('error', console.error));
const logger = new Logger(() => () => {});

await race({
  services: [process.env.SERVICE],
  reset: () => pgPool.query('drop schema if exists graphile_worker cascade'),
  object: () => ({ start: () => runMigrations({ pgPool, logger }) }),
  calls: { start: [] },
});
await pgPool.end();
