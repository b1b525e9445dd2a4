// The access control and CSRF middleware of `linlab serve`.

import type { HttpBindings } from '@hono/node-server';
import type { Context as HonoContext, MiddlewareHandler } from 'hono';
import { getCookie, setCookie } from 'hono/cookie';
import type { Guard, RequestRejection } from './guard.ts';
import {
  checkCsrfToken,
  checkHostHeader,
  checkMethod,
  checkOrigin,
  PLAIN_HEADERS,
  tokensMatch,
} from './guard.ts';

export type Environment = { Bindings: HttpBindings };
export type RequestContext = HonoContext<Environment>;

function reject(c: RequestContext, rejection: NonNullable<RequestRejection>): Response {
  return c.text(`${rejection.why}\n`, rejection.status, PLAIN_HEADERS);
}

export function redirect(c: RequestContext, address: string): Response {
  return c.body(null, 303, { ...PLAIN_HEADERS, Location: address });
}

/** Middleware that validates a request's Host header, method and access token. */
export function accessControl(guard: Guard): MiddlewareHandler<Environment> {
  return async (c, next) => {
    const { host } = c.env.incoming.headers;
    const rejection = checkHostHeader(guard, host) ?? checkMethod(c.req.method);
    if (rejection !== null) return reject(c, rejection);
    const tokenResponse = checkAccessToken(c, guard, host ?? '');
    if (tokenResponse !== null) return tokenResponse;
    await next();
    return undefined;
  };
}

/** CSRF middleware that accepts a POST request only from this server's own pages. */
export function csrfProtection(guard: Guard): MiddlewareHandler<Environment> {
  return async (c, next) => {
    const { host, origin } = c.env.incoming.headers;
    const rejection = checkOrigin(host, origin) ?? checkCsrfToken(guard, await readCsrfToken(c));
    if (rejection !== null) return reject(c, rejection);
    await next();
    return undefined;
  };
}

async function readCsrfToken(c: RequestContext): Promise<unknown> {
  const type = c.req.header('Content-Type') ?? '';
  if (!type.startsWith('application/x-www-form-urlencoded')) return null;
  return (await c.req.parseBody())['word'];
}

/**
 * Enforces the access token, if one is set. The first request passes the token in the URL, and
 * later requests use a cookie. Returns null if the request may proceed.
 */
function checkAccessToken(c: RequestContext, { token }: Guard, host: string): Response | null {
  if (token === null) return null;
  // Cookies are shared across ports, so include the port in the cookie name.
  const cookie = `linlab_${host.replace(/^.*:/, '')}`;
  if (tokensMatch(getCookie(c, cookie), token)) return null;
  const queryToken = c.req.query('token');
  if (c.req.method === 'GET' && tokensMatch(queryToken, token)) {
    // With `Strict`, the links of a sandboxed report would arrive without the cookie.
    setCookie(c, cookie, token, { httpOnly: true, sameSite: 'Lax', path: '/' });
    return redirect(c, '/');
  }
  const why =
    'An access token is required. Open the full URL that linlab serve printed at startup.';
  return reject(c, { status: 401, why });
}
