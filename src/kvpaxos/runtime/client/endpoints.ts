// Validates the endpoints and the secret key that a program passes to the client. Programs log
// error messages, so the messages never contain a key.

import { KvError } from './kv-error.ts';

const ENDPOINT = /^(tcp:\/\/[^\s#]+:\d+|ipc:\/\/[^#]+)(#[0-9a-fA-F]{64})?$/;
const SECRET_KEY = /^[0-9a-f]{64}\s*$/i;

/** Returns the endpoints in an array or a comma-separated string, without spaces or empty items. */
export function parseEndpoints(list: unknown): readonly string[] {
  const invalid = (received: string): KvError =>
    new KvError(
      'fail',
      `endpoints must be an array or a comma-separated string of tcp://HOST:PORT or tcp://HOST:PORT#PUBLIC_KEY; got ${received}`,
    );
  const items: readonly unknown[] = Array.isArray(list) ? list : [list];
  const endpoints = items.flatMap((item) => {
    if (typeof item !== 'string') throw invalid(`a value of type ${typeof item}`);
    return item.split(',').flatMap((text) => text.trim() || []);
  });
  if (endpoints.length === 0) throw invalid('an empty list');
  const malformed = endpoints.find((endpoint) => !ENDPOINT.test(endpoint));
  if (malformed !== undefined) throw invalid(`'${malformed.replace(/[0-9a-f]{64}/gi, 'KEY')}'`);
  return endpoints;
}

/**
 * Throws if a secret key is malformed, or if an endpoint would not use it. An empty key is allowed if
 * no endpoint uses encryption.
 */
export function checkSecretKey(key: unknown, endpoints: readonly string[]): void {
  const plain = endpoints.filter((endpoint) => !endpoint.includes('#'));
  const isEncrypted = plain.length < endpoints.length;
  if (key === undefined || (!isEncrypted && (key === '' || key === null))) return;
  if (typeof key === 'string' && SECRET_KEY.test(key)) {
    if (plain.length === 0) return;
    throw new KvError(
      'fail',
      `a secret key is given, but the connection to ${plain.join(', ')} would not be encrypted; end each endpoint in #PUBLIC_KEY, or omit the key`,
    );
  }
  const received =
    typeof key === 'string'
      ? `another string, of length ${String(key.length)}`
      : `a value of type ${typeof key}`;
  throw new KvError(
    'fail',
    `secretKey must be 64 hexadecimal digits; got ${received}; pass the \`secret\` value of a key file from kvpaxos keygen`,
  );
}
