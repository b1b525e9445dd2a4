// Admits each incoming connection (ZAP, ZeroMQ RFC 27). A client needs a spare file descriptor, and
// in an encrypted cluster a known key. CURVE alone would admit anyone who knows the replica's key.
//
// zeromq.js does not reveal which key sent a message, so the routing ID carries the key's role.
// libzmq 4.3.5 takes a connection's routing ID from the `Identity` property of the ZAP reply
// (`parse_metadata` in mechanism.cpp), and never sends that ID to the client.

import { randomBytes } from 'node:crypto';
import type { SocketOptions } from 'zeromq';
import { Context, Router } from 'zeromq';
import type { ReplicaConfig } from './config.ts';
import { isPowerOfTwo } from './counters.ts';
import { descriptorRoom } from './descriptors.ts';
import { encodeZ85 } from './keys.ts';
import type { Logger } from './logger.ts';
import { STATUS_FULL } from './reconnecting.ts';
import type { ClientRole } from './roles.ts';
import { CLIENT_ROLES, KEY_LISTS } from './roles.ts';

/**
 * The socket being connected to: the peer socket or the client socket. Replicas may connect to
 * both.
 */
export type ZapDomain = 'peer' | 'client';

/**
 * The handler endpoint required by the RFC. It is bound in a private ZeroMQ context, because the
 * embedding application may have its own handler.
 */
const ZAP_ENDPOINT = 'inproc://zeromq.zap.01';

const STATUS_ALLOWED = '200';
/**
 * Unlike status 300, status 400 is reported to the connecting socket, which then stops retrying.
 * See `connectWithRetry`.
 */
const STATUS_REJECTED = '400';

/** A routing ID consists of the secret token of a role, followed by a connection number. */
const TOKEN_LENGTH = 32;

/**
 * The delay of a ZAP reply that assigns a routing ID. libzmq checks for the reply once before it
 * parses the client's own `Identity` property (`process_initiate` in curve_server.cpp). A reply that
 * has arrived by then is overridden, which leaves the connection without a role.
 */
const ASSIGNMENT_DELAY_MS = 5;

/** Encodes a routing ID as ZAP metadata: a name and a value, each preceded by its length. */
function encodeIdentity(routingId: string): Buffer {
  return Buffer.from(`\x08Identity\0\0\0${String.fromCharCode(routingId.length)}${routingId}`);
}

export class Authenticator {
  readonly #secret: string | undefined;
  /** The role of each public key that may connect. */
  readonly #roles: Readonly<Record<ZapDomain, ReadonlyMap<string, ClientRole>>>;
  readonly #hasRestrictedKeys: boolean;
  readonly #tokens = new Map<ClientRole, string>(
    CLIENT_ROLES.map((role) => [role, randomBytes(TOKEN_LENGTH / 2).toString('hex')]),
  );
  readonly #log: Logger;
  readonly #context = new Context();
  readonly #handler = new Router({ context: this.#context, linger: 0, sendTimeout: 0 });
  readonly #rejectionCounts: Record<ZapDomain | 'full', number> = { peer: 0, client: 0, full: 0 };
  #connectionCount = 0;
  /**
   * Whether the latest connection took a descriptor that is kept for operators. A handshake does not
   * identify an operator, so the replica admits the connection. Its `hello` makes other clients disconnect.
   */
  isFull = false;

  constructor({ keys, replicas }: ReplicaConfig, log: Logger) {
    const peers = replicas.flatMap(({ key }) => key ?? []);
    const peer = new Map<string, ClientRole>(peers.map((key) => [key, 'admin']));
    const client = new Map(peer);
    // A key in several lists gets the last of their roles, which is the least privileged.
    for (const role of CLIENT_ROLES)
      for (const key of keys?.[KEY_LISTS[role]] ?? []) client.set(key, role);
    this.#secret = keys?.secret;
    this.#roles = { peer, client };
    this.#hasRestrictedKeys = [...client.values()].some((role) => role !== 'admin');
    this.#log = log;
  }

  /** Starts the ZAP handler. The RFC requires this to happen before any other socket is bound. */
  async open(): Promise<void> {
    await this.#handler.bind(ZAP_ENDPOINT);
    // The handler loop ends when the socket is closed.
    this.#handleRequests().catch(() => undefined);
  }

  async #handleRequests(): Promise<void> {
    for await (const frames of this.#handler) {
      const [domain, address, , , key] = frames.slice(4);
      const publicKey = key?.toString('hex') ?? '';
      const role = this.#authenticate(String(domain), publicKey, String(address));
      const status = role === null ? STATUS_REJECTED : this.#admit(publicKey);
      const reply = (metadata: Buffer | string): void => {
        // The reply repeats the envelope, the version and the request ID.
        const message = [...frames.slice(0, 4), status, '', '', metadata];
        if (!this.#handler.closed) this.#handler.send(message).catch(() => undefined);
      };
      if (role !== null && this.#hasRestrictedKeys && String(domain) === 'client') {
        const routingId = `${String(this.#tokens.get(role))}${String(++this.#connectionCount)}`;
        setTimeout(reply, ASSIGNMENT_DELAY_MS, encodeIdentity(routingId));
      } else reply('');
    }
  }

  /**
   * Returns the role of a client connection, or null if this authenticator did not assign its
   * routing ID.
   */
  roleOf(routingId: Buffer): ClientRole | null {
    if (!this.#hasRestrictedKeys) return 'admin';
    const token = routingId.toString('latin1', 0, TOKEN_LENGTH);
    return CLIENT_ROLES.find((role) => this.#tokens.get(role) === token) ?? null;
  }

  /** Returns the ZAP status for an authenticated connection. Replicas may use the reserve. */
  #admit(key: string): string {
    const room = this.#roles.peer.has(key) ? 'everyone' : descriptorRoom();
    this.isFull = room !== 'everyone';
    if (!this.isFull) return STATUS_ALLOWED;
    const count = ++this.#rejectionCounts.full;
    if (isPowerOfTwo(count)) {
      const advice = 'close idle clients, or raise the limit on open files (ulimit -n)';
      this.#log(
        `refusing new clients to keep file descriptors free (${String(count)} connections so far); ${advice}`,
        'warn',
      );
    }
    return room === 'operators' ? STATUS_ALLOWED : String(STATUS_FULL);
  }

  /** Returns the role of a key, or null if the key may not connect. */
  #authenticate(domain: string, key: string, address: string): ClientRole | null {
    if (domain !== 'peer' && domain !== 'client') return null;
    const role = this.#secret === undefined ? 'admin' : this.#roles[domain].get(key);
    if (role !== undefined) return role;
    const count = ++this.#rejectionCounts[domain];
    if (isPowerOfTwo(count)) {
      const party = domain === 'peer' ? 'a replica' : 'a client';
      const times = `${String(count)} so far`;
      this.#log(`rejected ${party} at ${address} with the unknown key ${key} (${times})`, 'warn');
    }
    return null;
  }

  /**
   * Returns the options for a listening socket. `zapEnforceDomain` rejects all connections while no
   * handler is running.
   */
  socketOptions(domain: ZapDomain): SocketOptions<Router> {
    const options = { context: this.#context, zapDomain: domain, zapEnforceDomain: true };
    if (this.#secret === undefined) return domain === 'client' ? options : {};
    return { ...options, curveServer: true, curveSecretKey: encodeZ85(this.#secret) };
  }

  close(): void {
    this.#handler.close();
  }
}
