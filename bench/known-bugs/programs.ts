// Finds the programs that the tests need.

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { CACHE } from './projects.ts';

export const PATH = `${process.env['PATH']}:${CACHE}`;

const SERVICES: Readonly<Record<string, string>> = { redis: 'redis-server', mongodb: 'mongod' };
const REMEDIES: Readonly<Record<string, string>> = {
  postgres: 'apt-get install postgresql',
  'redis-server': 'apt-get install redis-server',
  etcd: 'apt-get install etcd-server',
  mongod: 'micromamba create -p DIR -c conda-forge mongodb && PATH=$PATH:DIR/bin',
  'etcd-3.4.16': `micromamba create -y -p ${CACHE}/old-etcd -c conda-forge etcd=3.4.16 && ln -s old-etcd/bin/etcd ${CACHE}/etcd-3.4.16`,
};

/** Takes the name of a program or a service. Returns the remedy if it is not installed. */
export function describeMissing(name: string): string | null {
  const program = SERVICES[name] ?? name;
  // Debian keeps PostgreSQL's programs off the PATH.
  if (program === 'postgres' && existsSync('/usr/lib/postgresql')) return null;
  if (PATH.split(':').some((directory) => existsSync(join(directory, program)))) return null;
  return program in REMEDIES ? `${program} is missing. Run: ${REMEDIES[program]}` : null;
}
