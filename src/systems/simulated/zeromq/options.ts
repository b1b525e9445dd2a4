// The options, errors and argument checks of simulated ZeroMQ sockets.

import { constants } from 'node:os';
import { refuse } from '../process.ts';

const MESSAGES = {
  EADDRINUSE: 'Address already in use',
  EADDRNOTAVAIL: 'Cannot assign requested address',
  EAGAIN: 'Operation was not possible or timed out',
  EBADF: 'Socket is closed',
  EBUSY: 'Socket is blocked by a bind or unbind operation',
  EFSM: 'Operation cannot be accomplished in current state',
  EHOSTUNREACH: 'Host unreachable',
  EINVAL: 'Invalid argument',
  EMFILE: 'Too many open file descriptors',
  ENODEV: 'No such device',
  ENOENT: 'No such endpoint',
  ENOTSOCK: 'Socket operation on non-socket',
  ENOTSUP: 'Operation not supported',
  EPROTONOSUPPORT: 'Protocol not supported',
} as const;

const EFSM = 156_384_763;

export const zeromqError = (
  code: keyof typeof MESSAGES,
  fields: { message?: string; address?: string } = {},
): Error =>
  Object.assign(
    new Error(MESSAGES[code]),
    { code, errno: code === 'EFSM' ? EFSM : constants.errno[code] },
    fields,
  );

export const busy = (subject: string, call: string): Error =>
  zeromqError('EBUSY', {
    message: `${subject} is busy ${call === 'send' ? 'writing' : 'reading'}; only one ${call} operation may be in progress at any time`,
  });

/** Checks arguments as the addon does. Each rule has a pattern for `typeof`, and a message. */
export function check(args: readonly unknown[], ...rules: (readonly [RegExp, string])[]): void {
  for (const [at, [type, message]] of rules.entries())
    if (!type.test(typeof args[at])) throw new TypeError(message);
  if (args.length <= rules.length) return;
  const expected = `${String(rules.length)} argument${rules.length === 1 ? '' : 's'}`;
  throw new TypeError(`Expected ${expected} but received ${String(args.length)}`);
}

export const EMPTY: Buffer = Buffer.alloc(0);

/** The number from zmq.h, the default, and the lowest number or length. */
type Option = readonly [id: number, initial: number | Buffer, lowest?: number];

const SIMULATED = {
  routingId: [5, EMPTY, 1],
  subscribe: [6, EMPTY],
  unsubscribe: [7, EMPTY],
  type: [16, 0],
  linger: [17, -1],
  reconnectInterval: [18, 100, -1],
  reconnectMaxInterval: [21, 0],
  maxMessageSize: [22, -1, -Infinity],
  sendHighWaterMark: [23, 1000],
  receiveHighWaterMark: [24, 1000],
  receiveTimeout: [27, -1],
  sendTimeout: [28, -1],
  lastEndpoint: [32, EMPTY],
  mandatory: [33, 0],
  tcpKeepalive: [34, -1],
  tcpKeepaliveCount: [35, -1],
  tcpKeepaliveIdle: [36, -1],
  tcpKeepaliveInterval: [37, -1],
  immediate: [39, 0],
  verbose: [40, 0],
  ipv6: [42, 0],
  securityMechanism: [43, 0],
  correlate: [52, 0],
  relaxed: [53, 0],
  zapDomain: [55, EMPTY],
  handover: [56, 0],
  connectRoutingId: [61, EMPTY],
  handshakeInterval: [66, 30_000],
  noDrop: [69, 0],
  invertMatching: [74, 0],
  heartbeatInterval: [75, 0],
  heartbeatTimeToLive: [76, 0],
  heartbeatTimeout: [77, -1, 0],
  verboser: [78, 0],
  connectTimeout: [79, 0],
  tcpMaxRetransmitTimeout: [80, 0],
  threadSafe: [81, 0],
  zapEnforceDomain: [93, 0],
} satisfies Record<string, Option>;

/** These tune the operating system, or a transport that is refused. */
const WITHOUT_EFFECT: Readonly<Record<string, Option>> = {
  affinity: [4, 0],
  rate: [8, 100, 1],
  recoveryInterval: [9, 10_000],
  sendBufferSize: [11, -1],
  receiveBufferSize: [12, -1],
  backlog: [19, 100],
  multicastHops: [25, 1, 1],
  typeOfService: [57, 0],
  multicastMaxTransportDataUnit: [84, 1500, 1],
  loopbackFastPath: [94, 0],
};

/** Any value but the default is refused. */
const REFUSED: Readonly<Record<string, Option>> = {
  tcpAcceptFilter: [38, EMPTY],
  plainServer: [44, 0],
  plainUsername: [45, EMPTY],
  plainPassword: [46, EMPTY],
  curveServer: [47, 0],
  curvePublicKey: [48, EMPTY],
  curveSecretKey: [49, EMPTY],
  curveServerKey: [50, EMPTY],
  probeRouter: [51, 0],
  conflate: [54, 0],
  socksProxy: [68, EMPTY],
  manual: [71, 0],
  welcomeMessage: [72, EMPTY],
  vmciBufferSize: [85, 0],
  vmciBufferMinSize: [86, 0],
  vmciBufferMaxSize: [87, 0],
  vmciConnectTimeout: [88, 0],
  interface: [92, EMPTY],
};

/** libzmq cannot read these back. */
const UNREADABLE = /^(?:mandatory|tcpAcceptFilter|curve.*Key|vmci.*)$/;
const ROUTING_ID_BYTES_MAX = 255;

export type Settings = { -readonly [Name in keyof typeof SIMULATED]: (typeof SIMULATED)[Name][1] };

const ALL = Object.entries<Option>({ ...SIMULATED, ...WITHOUT_EFFECT, ...REFUSED });

export const DEFAULTS = Object.fromEntries(
  ALL.map(([name, [, initial]]) => [name, initial]),
) as Readonly<Settings>;

const optionOf = (wanted: number): [string, Option] =>
  ALL.find(([, [id]]) => id === wanted) ?? refuse(`the ZeroMQ option number ${String(wanted)}`);

export function readOption(settings: Settings, id: number): number | Buffer {
  const [name] = optionOf(id);
  if (UNREADABLE.test(name)) throw zeromqError('EINVAL');
  return settings[name as keyof Settings];
}

/** Returns the name of the option. */
export function writeOption(settings: Settings, id: number, value: number | Buffer): string {
  const [name, [, initial, lowest = initial === -1 ? -1 : 0]] = optionOf(id);
  const size = typeof value === 'number' ? value : value.length;
  if (name in REFUSED && size !== 0) refuse(`the ZeroMQ option ${name}`);
  const highest =
    name === 'routingId' ? ROUTING_ID_BYTES_MAX : name === 'tcpKeepalive' ? 1 : Infinity;
  if (size < lowest || size > highest) throw zeromqError('EINVAL');
  Reflect.set(settings, name, value);
  if (name === 'verbose') settings.verboser = 0;
  return name;
}

/** Adds the addon's typed accessors, such as `setBoolOption`, to a class. */
export function defineAccessors<Owner extends object>(
  prototype: Owner,
  read: (owner: Owner, id: number) => number | Buffer,
  write: (owner: Owner, id: number, value: number | Buffer) => void,
): void {
  for (const type of ['Bool', 'Int32', 'Uint32', 'Int64', 'Uint64', 'String']) {
    const wanted = { Bool: 'boolean', String: 'string or buffer' }[type] ?? 'number';
    Object.assign(prototype, {
      [`get${type}Option`](this: Owner, id: number): unknown {
        const value = read(this, id);
        return type === 'String' ? String(value) || null : type === 'Bool' ? value !== 0 : value;
      },
      [`set${type}Option`](this: Owner, id: number, value: unknown): void {
        const isText = value === null || typeof value === 'string' || value instanceof Uint8Array;
        if (type === 'String' ? !isText : typeof value !== wanted)
          throw new TypeError(`Option value must be a ${wanted}`);
        if (isText) write(this, id, Buffer.from((value ?? '') as string));
        else if (type === 'Uint64') write(this, id, Math.max(0, Math.trunc(Number(value))));
        else write(this, id, type === 'Int64' ? Math.trunc(Number(value)) : Number(value) | 0);
      },
    });
  }
}
