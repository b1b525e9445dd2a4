// Tests how the HTTP adapter builds requests from templates and maps responses to results.

import { once } from 'node:events';
import type { RequestListener } from 'node:http';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { HttpOperation } from '../../../src/systems/http.ts';
import { httpSystem } from '../../../src/systems/http.ts';
import { buildRequest } from '../../../src/systems/server/http/request.ts';
import { performHttpOperation } from '../../../src/systems/server/http/response.ts';

const PUT: HttpOperation = { request: 'PUT /{key}', body: '{value}', answers: { 200: null } };
const OPERATION = { kind: 'put', key: 'a/b c', value: '"&<' };

const build = (changes: Partial<HttpOperation>, operation = OPERATION) =>
  buildRequest({ ...PUT, ...changes }, 'http://127.0.0.1', operation);

const define = (changes: object) =>
  httpSystem({ name: 'store', command: 'true', operations: { put: { ...PUT, ...changes } } });

async function serve(listener: RequestListener) {
  const server = createServer(listener).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  const { address: host, port } = server.address() as AddressInfo;
  const { signal } = new AbortController();
  const node = { id: 0, host, port, ports: {}, url: `http://${host}:${String(port)}`, signal };
  const send = (answers = PUT.answers, isReadOnly = false) =>
    performHttpOperation({ ...PUT, answers }, node, OPERATION, isReadOnly);
  return { server, send };
}

describe('buildRequest', () => {
  it.each([
    ['{value}', '"&<', null],
    ['{key}={value}', 'a/b c="&<', null],
    ['{"v":"{value}"}', '{"v":"\\"&<"}', 'application/json'],
    ['["\\"",{value}]', '["\\"","\\"&<"]', 'application/json'],
  ])('infers the content type of the body %s', (template, expected, type) => {
    const { body, headers } = build({ body: template });
    expect([body, headers.get('content-type')]).toEqual([expected, type]);
  });

  it.each([
    ['application/x-www-form-urlencoded', 'v={value}', 'v=%22%26%3C'],
    ['text/xml', '<v>{value}</v>', '<v>&#34;&#38;&#60;</v>'],
    ['application/merge-patch+json', '{"v":{value}}', '{"v":"\\"&<"}'],
  ])('escapes values in a request body of content type %s', (type, template, expected) => {
    const { body, headers } = build({ body: template, headers: { 'Content-Type': type } });
    expect([body, headers.get('content-type')]).toEqual([expected, type]);
  });

  it('fills in the path and the headers', () => {
    const headers = { 'x-value': '{value}' };
    expect(build({}).url.pathname).toBe('/a%2Fb%20c');
    expect(build({ headers }).headers.get('x-value')).toBe('"&<');
    expect(() => build({ headers }, { ...OPERATION, value: ' a' })).toThrow('cannot carry " a"');
    expect(define({ body: '', headers }).operations?.draw('put', 1, 1)).toHaveProperty('value');
  });
});

describe('performHttpOperation', () => {
  it('reports the expected and received status if `answers` does not list it', async () => {
    const { send } = await serve((_, response) => response.writeHead(204).end());
    await expect(send()).rejects.toThrow('expected status 200, received 204; add 204 to `answers`');
  });

  it('distinguishes a missing field from null', async () => {
    const { send } = await serve((_, response) => response.end('{"items":["a"],"none":null}'));
    const resultTemplate = { first: '{body.items.0}', rest: ['{body.none}', '{body.value?}'] };
    expect(await send({ 200: resultTemplate })).toEqual({ first: 'a', rest: [null, null] });
    await expect(send({ 200: '{body.value}' })).rejects.toThrow('has no {body.value}');
  });

  it.each([
    { status: 303, listed: 303, isReadOnly: false, methods: ['PUT'], result: 'ok' },
    { status: 303, listed: 200, isReadOnly: false, methods: ['PUT', 'GET'], result: 'ok' },
    { status: 307, listed: 200, isReadOnly: false, methods: ['PUT', 'PUT'], result: 'ok' },
    { status: 302, listed: 200, isReadOnly: true, methods: ['PUT', 'PUT'], result: 'ok' },
    { status: 302, listed: 200, isReadOnly: false, methods: ['PUT'], result: 'not followed' },
  ])(
    'sends $methods for redirect status $status (declared status: $listed, read-only: $isReadOnly)',
    async ({ status, listed, isReadOnly, methods, result }) => {
      const received: unknown[] = [];
      const { send } = await serve(({ method, url }, response) => {
        received.push(method);
        response.writeHead(url === '/next' ? 200 : status, { location: '/next' }).end();
      });
      expect(await send({ [listed]: 'ok' }, isReadOnly).catch(String)).toContain(result);
      expect(received).toEqual(methods);
    },
  );

  it('leaves a write indeterminate when the connection for its redirect is refused', async () => {
    const { server, send } = await serve((_, response) => {
      server.close();
      response.writeHead(303, { location: '/next', connection: 'close' }).end();
    });
    const failed = send();
    await expect(failed).rejects.toThrow(/redirect .* failed.*ECONNREFUSED/);
    await expect(failed).rejects.not.toHaveProperty('cause');
  });
});

it.each([
  [{ request: '/{key}' }, 'put.request must be a method and a path'],
  [{ request: 'GET /{key}' }, 'put.body cannot be sent with GET'],
  [{ body: { v: '{value}' } }, 'put.body must be a string'],
  [{ answers: { '2xx': null } }, 'put.answers must map status codes'],
  [{ answers: { 200: '{body.items[0]}' } }, 'put.answers cannot fill in'],
])('httpSystem rejects the invalid options %j', (changes, message) => {
  expect(() => define(changes)).toThrow(message);
});

it.each([
  [{ header: {} }, 'unknown option `header`. Did you mean `headers`?'],
  [{ headers: { Host: 'store' } }, 'remove `headers.host`'],
])('httpSystem rejects an operation with %j', (changes, message) => {
  expect(() => define(changes)).toThrow(message);
});
