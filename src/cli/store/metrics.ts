// The HTTP server of `kvpaxos serve --metrics`, which exposes Prometheus metrics and a health
// check.

import { InvalidArgumentError } from 'commander';
import { CliError } from '../../runner/errors.ts';
import { formatMetrics, hasDiverged } from '../../kvpaxos/runtime/metrics.ts';
import type { ReplicaStatus } from '../../kvpaxos/runtime/status.ts';

export interface HttpAddress {
  readonly host: string;
  readonly port: number;
}

const PORT_MAX = 65_535;
/** These connections must fit in the replica's reserve of file descriptors. */
const CONNECTIONS_MAX = 16;

/** Parses an address such as `9464` (loopback only), `0.0.0.0:9464` or `[::]:9464`. */
export function parseHttpAddress(text: string): HttpAddress {
  const [, host, port = ''] = /^(?:\[?([^\s[\]]+)\]?:)?(\d{1,5})$/.exec(text) ?? [];
  if (port === '' || Number(port) > PORT_MAX) {
    throw new InvalidArgumentError('Expected a port, such as 9464, or HOST:PORT.');
  }
  return { host: host ?? '127.0.0.1', port: Number(port) };
}

/** Returns the HTTP status code and body for a request path. */
function responseFor(path: string, status: ReplicaStatus | null): readonly [number, string] {
  switch (path) {
    case '/metrics':
      return status === null ? [503, 'the replica is starting\n'] : [200, formatMetrics(status)];
    case '/health':
      if (status === null) return [503, 'the replica is starting\n'];
      if (hasDiverged(status)) return [503, 'the data differs from that of other replicas\n'];
      if (status.diskStalledSeconds !== undefined) return [503, 'the disk has stalled\n'];
      if (status.leader === null) return [503, 'no known leader\n'];
      return [200, `${status.role}; replica ${String(status.leader)} leads\n`];
    default:
      return [404, 'not found; use /metrics or /health\n'];
  }
}

/**
 * Starts the server and resolves with a function that stops it. Throws CliError if the address
 * cannot be bound.
 */
export async function serveMetrics(
  { host, port }: HttpAddress,
  status: () => ReplicaStatus | null,
): Promise<() => void> {
  // Imported on demand, so that other commands start faster.
  const { createServer } = await import('node:http');
  const server = createServer(({ url = '/' }, response) => {
    const [code, text] = responseFor(url.replace(/\?.*/, ''), status());
    response.writeHead(code, { 'content-type': 'text/plain; version=0.0.4; charset=utf-8' });
    response.end(text);
  });
  server.maxConnections = CONNECTIONS_MAX;
  server.timeout = server.keepAliveTimeout;
  await new Promise<void>((resolve, reject) => {
    // The listener stays, because a failure to accept a connection must not end the replica.
    server.on('error', (error) => {
      reject(
        new CliError(
          'arguments',
          `cannot listen on the --metrics address: ${error.message}`,
          '--metrics',
        ),
      );
    });
    server.listen(port, host, resolve);
  });
  return () => {
    server.close();
    server.closeAllConnections();
  };
}
