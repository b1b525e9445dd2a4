// Tests store-server.mjs under crashes, pauses and a full disk. With SYNCED=1, the server syncs
// every write, so it also survives a power failure (`--faults tear`).

import { httpSystem } from 'linlab';

const server = `${import.meta.dirname}/store-server.mjs`;
const flags = process.env.SYNCED === '1' ? ['--synced'] : [];

export const system = httpSystem({
  name: 'http-store',
  command: ({ port, dir }) => ['node', server, String(port), dir, ...flags],
  operations: {
    get: { request: 'GET /{key}', answers: { 200: '{body}', 404: null } },
    put: { request: 'PUT /{key}', body: '{value}', answers: { 204: null } },
  },
  faults: ['crash', 'pause', 'disk-full'],
  // The server exits if it cannot append, and repairs its log at the next start.
  exitsOnPurpose: ['disk-full'],
});
