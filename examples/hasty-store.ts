// Tests store-server.mjs in a mode that acknowledges a write before appending it to the log.
// Killing the server then loses acknowledged writes.

import { httpSystem } from 'linlab';

const server = `${import.meta.dirname}/store-server.mjs`;

export const system = httpSystem({
  name: 'hasty-store',
  expected: 'violation',
  command: ({ port, dir }) => ['node', server, String(port), dir, '--hasty'],
  operations: {
    get: { request: 'GET /{key}', answers: { 200: '{body}', 404: null } },
    put: { request: 'PUT /{key}', body: '{value}', answers: { 204: null } },
  },
});
