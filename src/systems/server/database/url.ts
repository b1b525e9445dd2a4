// The addresses of private database servers.

import { randomBytes } from 'node:crypto';
import { HOST } from '../../../platform/ports.ts';
import type { DatabaseKind } from '../definition.ts';

/** Keeps the machine's other users out. Simulated nodes never see it, because it differs between replays. */
export const PASSWORD = randomBytes(12).toString('hex');

export function databaseUrl(kind: DatabaseKind, port: number, isSimulated = false): string {
  const secret = isSimulated ? '' : `:${PASSWORD}`;
  const address = `${HOST}:${String(port)}`;
  return kind === 'postgres'
    ? `postgres://postgres${secret}@${address}/postgres`
    : `redis://${secret && `${secret}@`}${address}`;
}
