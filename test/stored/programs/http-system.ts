// An HTTP server that acknowledges every write and stores nothing.

import { httpSystem } from 'linlab';

const server = `require('node:http')
  .createServer(({ method }, response) => response.writeHead(method === 'PUT' ? 204 : 404).end())
  .listen(Number(process.argv[1]), '127.0.0.1')`;

export const system = httpSystem({
  name: 'forgetful',
  version: '1.0',
  expected: 'violation',
  command: ({ port }) => [process.execPath, '-e', server, String(port)],
  operations: {
    get: { request: 'GET /{key}', answers: { 200: '{body}', 404: null } },
    put: { request: 'PUT /{key}', body: '{value}', answers: { 204: null } },
  },
  timeoutMs: 30_000,
  faults: ['crash'],
});
