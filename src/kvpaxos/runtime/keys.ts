// Curve25519 keys for replicas and clients, as used by CurveZMQ (ZeroMQ RFC 26). Keys are written
// as 64 hexadecimal digits, so they need no escaping in a shell or in YAML.

import { createPrivateKey, createPublicKey, generateKeyPairSync } from 'node:crypto';
import type { ReplicaConfig } from './config.ts';
import { addressOf } from './config.ts';

export interface KeyPair {
  readonly public: string;
  readonly secret: string;
}

/** The DER prefix that precedes a 32-byte secret key (RFC 8410, section 7). */
const SECRET_DER_PREFIX = Buffer.from('302e020100300506032b656e04220420', 'hex');
const KEY_BYTES = 32;

/** Derives the public key from a secret key. */
export function derivePublicKey(secret: string): string {
  const der = Buffer.concat([SECRET_DER_PREFIX, Buffer.from(secret, 'hex')]);
  const key = createPublicKey(createPrivateKey({ key: der, format: 'der', type: 'pkcs8' }));
  return key.export({ format: 'der', type: 'spki' }).subarray(-KEY_BYTES).toString('hex');
}

export function newKeyPair(): KeyPair {
  const { privateKey } = generateKeyPairSync('x25519');
  const der = privateKey.export({ format: 'der', type: 'pkcs8' });
  const secret = der.subarray(-KEY_BYTES).toString('hex');
  return { public: derivePublicKey(secret), secret };
}

const Z85_ALPHABET =
  '0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ.-:+=^!/*?&<>()[]{}@%$#';

/**
 * Encodes a hexadecimal key in ZeroMQ's Z85 format, which uses five base-85 digits for every four
 * bytes (ZeroMQ RFC 32).
 */
export function encodeZ85(key: string): string {
  const bytes = Buffer.from(key, 'hex');
  let text = '';
  for (let offset = 0; offset < bytes.length; offset += 4) {
    const word = bytes.readUInt32BE(offset);
    for (let unit = 85 ** 4; unit >= 1; unit /= 85)
      text += Z85_ALPHABET[Math.floor(word / unit) % 85] ?? '';
  }
  return text;
}

/** The server's public key and the connecting side's secret key. */
export interface ClientKeys {
  readonly server: string;
  readonly secret: string;
}

/**
 * Returns the CURVE options with which a connecting socket verifies the server and identifies
 * itself.
 */
export function curveClientOptions(keys: ClientKeys | null) {
  if (keys === null) return {};
  return {
    curveServerKey: encodeZ85(keys.server),
    curvePublicKey: encodeZ85(derivePublicKey(keys.secret)),
    curveSecretKey: encodeZ85(keys.secret),
  };
}

/**
 * Returns the keys for connecting to replica `id`, or null if the cluster does not use encryption.
 */
export function keysForPeer({ keys, replicas }: ReplicaConfig, id: number): ClientKeys | null {
  const server = replicas.find((replica) => replica.id === id)?.key;
  return keys === undefined || server === undefined ? null : { server, secret: keys.secret };
}

/**
 * Checks that the replica's secret key matches its public key, which the schema cannot verify.
 * Returns an error message, or null if there is no mismatch.
 */
export function checkKeyPair(config: ReplicaConfig): string | null {
  const { keys, replica } = config;
  if (keys === undefined || derivePublicKey(keys.secret) === addressOf(config, replica)?.key)
    return null;
  const id = String(replica);
  return `keys.secret does not match the public key in replicas.${id}.key; set both from the key pair of replica ${id}`;
}

const LOOPBACK = /^tcp:\/\/(127(\.\d+){3}|localhost|\[::1\]):(\d+|\*)$/;

/**
 * Returns an error message if other machines could use the replica without a key, and its
 * configuration does not allow that. Otherwise returns null.
 */
export function checkExposure(config: ReplicaConfig): string | null {
  if (config.keys !== undefined || config.trustedNetwork === true) return null;
  const own = addressOf(config, config.replica);
  const endpoints = [config.listen?.client ?? own?.client, config.listen?.peer ?? own?.peer];
  const exposed = endpoints.find((endpoint) => endpoint !== undefined && !LOOPBACK.test(endpoint));
  if (exposed === undefined) return null;
  return `the replica has no keys, so anyone who can reach ${exposed} could read and write all data; run kvpaxos keygen to create keys, listen on 127.0.0.1, or set trustedNetwork: true`;
}

/**
 * A parsed endpoint of the form `tcp://HOST:PORT`, optionally followed by `#` and the replica's
 * public key.
 */
export interface KeyedEndpoint {
  readonly endpoint: string;
  readonly key: string | null;
}

export function parseKeyedEndpoint(text: string): KeyedEndpoint {
  const [endpoint = '', key = null] = text.split('#');
  return { endpoint, key };
}

export const formatKeyedEndpoint = (endpoint: string, key: string | undefined): string =>
  key === undefined ? endpoint : `${endpoint}#${key}`;
