// A real process that stalls, so that its finding has a thread dump.

import { httpSystem } from 'linlab';

const server = `${import.meta.dirname}/stall-server.mjs`;

export const system = httpSystem({
  name: 'stall',
  command: ({ port, dir }) => [process.execPath, server, String(port), dir],
  operations: { get: { request: 'GET /{key}', answers: { 200: '{body}', 404: null } } },
  progressWithinMs: 2000,
  faults: ['crash'],
});
