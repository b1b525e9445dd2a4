// Run by project.sh in the project's directory. Saves one race failure for each kind of service.

import { rejects } from 'node:assert/strict';
import { resolve } from 'node:path';
import type * as Program from '../programs/services.ts';
import { SERVICES } from '../services.ts';

const { raceCounter } = (await import(resolve('services.ts'))) as typeof Program;
for (const { name, start } of SERVICES) {
  const server = await start();
  const search = raceCounter(name, server.url, { keep: 'service-failures', runs: 300 });
  await rejects(search, { name: 'RaceError' }).finally(() => server.stop());
}
