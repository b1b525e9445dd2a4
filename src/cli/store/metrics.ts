// `kvpaxos serve --metrics`: a replica's numbers for Prometheus, and whether it can serve, over HTTP.

import { InvalidArgumentError } from 'commander';
import { metricsOf } from '../../systems/kvpaxos/hosts/live/metrics.ts';
import type { ReplicaStatus } from '../../systems/kvpaxos/hosts/live/status.ts';
import { CliError } from '../errors.ts';

export interface HttpAddress {
  readonly host: string;
  readonly port: number;
}

const PORT_MAX = 65_535;

/** `9464`, which only this machine reaches, `0.0.0.0:9464` or `[::]:9464`. */
export function httpAddress(text: string): HttpAddress {
  const [, host, port = ''] = /^(?:\[?([^\s[\]]+)\]?:)?(\d{1,5})$/.exec(text) ?? [];
  if (port === '' || Number(port) > PORT_MAX) {
    throw new InvalidArgumentError('a port, such as 9464, or HOST:PORT');
  }
  return { host: host ?? '127.0.0.1', port: Number(port) };
}

/** What is answered to a path: its status code and text. */
function answerTo(path: string, status: ReplicaStatus | null): readonly [number, string] {
  switch (path) {
    case '/metrics':
      return status === null ? [503, 'it starts\n'] : [200, metricsOf(status)];
    case '/health':
      if (status === null) return [503, 'it starts\n'];
      if (status.leader === null) return [503, 'it knows no leader\n'];
      return [200, `${status.role}; replica ${String(status.leader)} leads\n`];
    default:
      return [404, 'there are /metrics and /health\n'];
  }
}

/** Answers until the function is called to which it resolves. Throws CliError if the port cannot be had. */
export async function serveMetrics(
  { host, port }: HttpAddress,
  status: () => ReplicaStatus | null,
): Promise<() => void> {
  // Every other command would wait for it, too.
  const { createServer } = await import('node:http');
  const server = createServer(({ url = '/' }, response) => {
    const [code, text] = answerTo(url.replace(/\?.*/, ''), status());
    response.writeHead(code, { 'content-type': 'text/plain; version=0.0.4; charset=utf-8' });
    response.end(text);
  });
  await new Promise<void>((listening, reject) => {
    server.once('error', (error) => {
      reject(new CliError('arguments', `cannot listen there: ${error.message}`, '--metrics'));
    });
    server.listen(port, host, listening);
  });
  return () => {
    server.close();
    server.closeAllConnections();
  };
}
