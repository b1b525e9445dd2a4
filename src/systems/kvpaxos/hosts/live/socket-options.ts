// What all sockets of free-running processes have in common: how soon they notice that a connection
// is dead and try again, and bounds on what they hold.

/** A connection is dead when the other end has not answered for so long. It is asked once a second. */
export const DEAD_AFTER_S = 5;

/**
 * Where packets vanish nothing says that a connection is dead: TCP sends them again ever more seldom, for minutes,
 * unless it is told otherwise (tcp(7), TCP_USER_TIMEOUT). ZeroMQ's heartbeats are not for these sockets: `silence.ts`.
 */
export const ALIVE = {
  tcpKeepalive: 1,
  tcpKeepaliveIdle: 1,
  tcpKeepaliveInterval: 1,
  tcpKeepaliveCount: DEAD_AFTER_S,
  tcpMaxRetransmitTimeout: DEAD_AFTER_S * 1000,
} as const;

/** A lost connection is tried again soon, and ever more seldom while nobody is there. */
export const RECONNECT = {
  ...ALIVE,
  connectTimeout: 1000,
  reconnectInterval: 20,
  reconnectMaxInterval: 500,
} as const;

/** Whether an endpoint is an IPv6 address: sockets must be told, and then ask for those of names too. */
export const isIpv6 = (endpoint: string): boolean => endpoint.includes('[');

/**
 * Nothing that the store sends is longer; whoever announces more is cut off. The longest messages are
 * promises, of up to 18 Mi code units where a single reign is open (`protocol/limits.ts`), or 54 MiB.
 */
export const MESSAGE_BYTES_MAX = 256 << 20;

/** Frames that wait to be read; more stay with their senders. */
export const RECEIVE_FRAMES_MAX = 1000;
