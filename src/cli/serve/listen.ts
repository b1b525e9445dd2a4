// Opens the HTTP server's listening socket, and closes the socket and all connections on shutdown.

import type { Server } from 'node:http';
import { STATUS_CODES } from 'node:http';
import type { Duplex } from 'node:stream';
import { createAdaptorServer } from '@hono/node-server';
import { CliError } from '../../runner/errors.ts';
import { newApp } from './app.ts';
import type { ServerConfig } from './app.ts';
import { PLAIN_HEADERS } from './guard.ts';

export interface RunningServer {
  readonly port: number;
  readonly close: () => Promise<void>;
}

const REASONS: Partial<Record<string, string>> = {
  EADDRINUSE:
    'the port is already in use; choose another --port, or use --port 0 for any free port',
  EACCES: 'permission denied; choose a --port above 1023',
  EADDRNOTAVAIL: 'the address does not belong to this machine; check --host',
  ENOTFOUND: 'the hostname cannot be resolved; check --host',
};

function listenError(error: Error, host: string, port: number): CliError {
  const code = 'code' in error && typeof error.code === 'string' ? error.code : '';
  const text = `cannot listen on ${host}:${String(port)}: ${REASONS[code] ?? error.message}`;
  return new CliError('port', text, code === 'EADDRNOTAVAIL' ? '--host' : '--port');
}

/** HTTP status codes for requests that Node rejects, by error code. */
const CLIENT_ERROR_STATUS: Partial<Record<string, number>> = {
  ERR_HTTP_REQUEST_TIMEOUT: 408,
  HPE_HEADER_OVERFLOW: 431,
};

/**
 * Writes an error response directly to a socket that has no usable request, then closes the
 * connection.
 */
function rejectSocket(socket: Duplex, status: number): void {
  if (!socket.writable) return void socket.destroy();
  const lines = Object.entries(PLAIN_HEADERS).map(([name, value]) => `${name}: ${value}`);
  const statusLine = `HTTP/1.1 ${String(status)} ${STATUS_CODES[status] ?? ''}`;
  socket.end([statusLine, ...lines, 'Connection: close', '', ''].join('\r\n'));
}

/** Adds the security headers to responses that bypass the application. */
function enforceSecurityHeaders(server: Server): void {
  server.prependListener('request', (_request, response) => {
    for (const [name, value] of Object.entries(PLAIN_HEADERS)) response.setHeader(name, value);
  });
  server.on('checkExpectation', (_request, response) => {
    response.writeHead(417, { ...PLAIN_HEADERS, Connection: 'close' }).end();
  });
  server.on('connect', (_request, socket) => {
    rejectSocket(socket, 405);
  });
  server.on('clientError', (error, socket) => {
    const code = 'code' in error && typeof error.code === 'string' ? error.code : '';
    rejectSocket(socket, CLIENT_ERROR_STATUS[code] ?? 400);
  });
}

/**
 * Starts the HTTP server. `configFor` builds the configuration once the actual port is known.
 * Throws CliError.
 */
export async function listen(
  host: string,
  port: number,
  configFor: (port: number) => ServerConfig,
): Promise<RunningServer> {
  let app: ReturnType<typeof newApp> | null = null;
  const server = createAdaptorServer({
    fetch: (request, env) => app?.fetch(request, env) ?? new Response(null, { status: 503 }),
    overrideGlobalObjects: false,
    // Otherwise Node itself would reject a request with no Host header, and would omit the security
    // headers.
    serverOptions: { requireHostHeader: false },
  }) as Server;
  enforceSecurityHeaders(server);
  const boundPort = await new Promise<number>((resolve, reject) => {
    server.once('error', (error) => reject(listenError(error, host, port)));
    server.listen(port, host, () => {
      const address = server.address();
      resolve(typeof address === 'object' && address !== null ? address.port : port);
    });
  });
  app = newApp(configFor(boundPort));
  const close = async (): Promise<void> => {
    const closed = new Promise((done) => server.close(done));
    server.closeAllConnections();
    await closed;
  };
  return { port: boundPort, close };
}
