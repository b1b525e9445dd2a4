// Socket options shared by replicas and clients: keepalive, reconnection and buffer limits.

import { isWindows } from '../../platform/host.ts';

/**
 * A connection is considered dead after this many seconds without a response. It is probed once a
 * second.
 */
export const DEAD_AFTER_S = 5;

/**
 * Detects dead connections when packets are silently dropped. By default, TCP retransmits with
 * backoff for minutes (tcp(7), TCP_USER_TIMEOUT). ZeroMQ heartbeats are unsafe on these sockets;
 * see `openHeartbeatSocket`.
 */
export const KEEPALIVE_OPTIONS = {
  tcpKeepalive: 1,
  tcpKeepaliveIdle: 1,
  tcpKeepaliveInterval: 1,
  tcpKeepaliveCount: DEAD_AFTER_S,
  // Windows gives up after five retransmissions anyway, and under Wine this option prevents connections.
  tcpMaxRetransmitTimeout: isWindows ? 0 : DEAD_AFTER_S * 1000,
} as const;

/**
 * Reconnects quickly after a lost connection, with exponential backoff while the peer is
 * unreachable.
 */
export const RECONNECT_OPTIONS = {
  ...KEEPALIVE_OPTIONS,
  connectTimeout: 1000,
  reconnectInterval: 20,
  reconnectMaxInterval: 500,
} as const;

/**
 * Whether an endpoint is an IPv6 literal. Sockets enable IPv6 only in that case, because the option
 * also makes host names resolve to IPv6 addresses.
 */
export const isIpv6 = (endpoint: string): boolean => endpoint.includes('[');

/**
 * Maximum message size. A sender that announces a larger message is disconnected. The largest valid
 * messages are Paxos promises: up to 18 Mi UTF-16 code units (54 MiB) if the undecided proposals
 * come from a single term.
 */
export const MESSAGE_BYTES_MAX = 256 << 20;

/** Maximum number of unread incoming frames. Further frames stay queued at their senders. */
export const RECEIVE_FRAMES_MAX = 1000;
