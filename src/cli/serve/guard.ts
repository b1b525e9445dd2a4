// Access control and security headers for `linlab serve`. Every request's Host header must name
// this server, which prevents DNS rebinding attacks. A request that deletes files or runs a
// scenario must have the same origin and include the CSRF token. Every user of this machine can
// connect, so every request also needs the access token, unless the user has turned that off.

import { createHash, randomBytes, timingSafeEqual } from 'node:crypto';
import { hostname, networkInterfaces } from 'node:os';

/** HTTP response headers. */
export type Headers = Readonly<Record<string, string>>;

/** Headers sent with every response. */
const COMMON_HEADERS: Headers = {
  'Cache-Control': 'no-store',
  'Cross-Origin-Opener-Policy': 'same-origin',
  'Cross-Origin-Resource-Policy': 'same-origin',
  'Permissions-Policy': 'camera=(), geolocation=(), microphone=()',
  'X-Content-Type-Options': 'nosniff',
};

/**
 * Returns the headers for one of the server's own pages. `policy` is a Content Security Policy that
 * allows the page's script and style by hash.
 */
export function pageHeaders(policy: string): Headers {
  return {
    ...COMMON_HEADERS,
    'Content-Security-Policy': policy,
    // A stricter policy would blank the Origin header of form submissions, which the CSRF check
    // needs.
    'Referrer-Policy': 'same-origin',
    'X-Frame-Options': 'DENY',
  };
}

/**
 * Returns the headers for untrusted campaign files. A report may run its inline script, but the
 * sandbox gives it a separate origin, and it cannot read from the server or make network requests.
 */
export function sandboxHeaders(allowsFraming: boolean): Headers {
  const policy = [
    'sandbox allow-scripts allow-downloads',
    "default-src 'none'",
    "script-src 'unsafe-inline'",
    "style-src 'unsafe-inline'",
    'img-src data:',
    "base-uri 'none'",
    "form-action 'none'",
    `frame-ancestors ${allowsFraming ? "'self'" : "'none'"}`,
  ].join('; ');
  return {
    ...COMMON_HEADERS,
    'Content-Security-Policy': policy,
    'Referrer-Policy': 'no-referrer',
    'X-Frame-Options': allowsFraming ? 'SAMEORIGIN' : 'DENY',
  };
}

/** Headers for responses that are not pages, such as errors, downloads and event streams. */
export const PLAIN_HEADERS: Headers = {
  ...COMMON_HEADERS,
  'Content-Security-Policy': "default-src 'none'; frame-ancestors 'none'",
  'Referrer-Policy': 'no-referrer',
  'X-Frame-Options': 'DENY',
};

const LOOPBACK = ['127.0.0.1', 'localhost', '::1'];

/** Whether an address is reachable only from this machine. */
export function isLoopback(address: string): boolean {
  return LOOPBACK.includes(address) || /^127(\.\d{1,3}){3}$/.test(address);
}

const bracketIpv6 = (address: string): string => (address.includes(':') ? `[${address}]` : address);

/**
 * Returns this machine's IP addresses and hostname, all of which reach a server bound to the
 * wildcard address.
 */
function localHostNames(): string[] {
  const addresses = Object.values(networkInterfaces()).flatMap((all = []) =>
    all.map(({ address }) => address),
  );
  return [...addresses, hostname()];
}

/**
 * Returns the valid Host header values for a server at this address, in lowercase and with the
 * port.
 */
export function allowedHostHeaders(
  address: string,
  port: number,
  allowed: readonly string[],
): Set<string> {
  const isWildcard = address === '0.0.0.0' || address === '::';
  const names = [...LOOPBACK, address, ...allowed, ...(isWildcard ? localHostNames() : [])];
  const hostNames = names.map((name) => bracketIpv6(name.toLowerCase()));
  // Browsers omit the default port 80 from the Host header.
  return new Set([
    ...hostNames.map((name) => `${name}:${String(port)}`),
    ...(port === 80 ? hostNames : []),
  ]);
}

export function urlOf(address: string, port: number): string {
  const name = address === '0.0.0.0' || address === '::' ? hostname() : address;
  return `http://${bracketIpv6(name)}:${String(port)}/`;
}

/** Generates a cryptographically random, URL-safe token. */
export function generateToken(): string {
  return randomBytes(24).toString('base64url');
}

/** Compares a received token with the expected token in constant time. */
export function tokensMatch(received: unknown, expected: string): boolean {
  if (typeof received !== 'string') return false;
  const [left, right] = [received, expected].map((text) =>
    createHash('sha256').update(text).digest(),
  );
  return left !== undefined && right !== undefined && timingSafeEqual(left, right);
}

export interface Guard {
  /** The valid Host header values. */
  readonly hosts: ReadonlySet<string>;
  /** The CSRF token embedded in every POST form. */
  readonly csrfToken: string;
  /** The access token that every request must present, or null if none is required. */
  readonly token: string | null;
}

/** The HTTP status and reason for rejecting a request, or null if the request is allowed. */
export type RequestRejection = {
  readonly status: 401 | 403 | 405 | 421;
  readonly why: string;
} | null;

export function checkHostHeader({ hosts }: Guard, host: string | undefined): RequestRejection {
  if (host !== undefined && hosts.has(host.toLowerCase())) return null;
  const why =
    'The Host header does not match this server. Use the URL that linlab serve printed at startup.';
  return { status: 421, why };
}

/** Rejects every method except GET and POST. */
export function checkMethod(method: string): RequestRejection {
  if (method === 'GET' || method === 'POST') return null;
  return { status: 405, why: 'Only GET and POST requests are supported.' };
}

/** Rejects a form submission unless its Origin header matches this server. */
export function checkOrigin(
  host: string | undefined,
  origin: string | undefined,
): RequestRejection {
  if (host !== undefined && origin?.toLowerCase() === `http://${host.toLowerCase()}`) return null;
  return {
    status: 403,
    why: 'Cross-origin requests are not allowed. Submit the form from a page on this server.',
  };
}

export function checkCsrfToken({ csrfToken }: Guard, received: unknown): RequestRejection {
  if (tokensMatch(received, csrfToken)) return null;
  return {
    status: 403,
    why: 'The form token is missing or invalid, probably because the server restarted. Reload the page.',
  };
}
