// Loads BullMQ and ioredis from the user's project. linlab installs beside any version of them, so
// the versions are checked here, where they are needed.

import { createRequire } from 'node:module';
import type * as bullmq from 'bullmq';
import type * as ioredis from 'ioredis';
import { CliError } from '../errors.ts';

const OLDEST_VERSIONS = { bullmq: '6.7.0', ioredis: '6.0.0' };

interface Libraries {
  readonly bullmq: typeof bullmq;
  readonly ioredis: typeof ioredis;
}

/** Returns null if the package hides its manifest, which none of the outdated versions does. */
function installedVersion(name: string): string | null {
  try {
    return (createRequire(import.meta.url)(`${name}/package.json`) as { version: string }).version;
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === 'ERR_PACKAGE_PATH_NOT_EXPORTED') return null;
    if (code !== 'MODULE_NOT_FOUND') throw error;
    const text =
      'the Redis backend requires two additional packages. Install them with: npm install bullmq ioredis';
    throw new CliError('backend', text, '--backend');
  }
}

/** Throws CliError if a library is missing or too old. */
export async function loadLibraries(): Promise<Libraries> {
  const outdated = Object.entries(OLDEST_VERSIONS).flatMap(([name, oldest]) => {
    const version = installedVersion(name);
    const isOlder = version !== null && version.localeCompare(oldest, 'en', { numeric: true }) < 0;
    return isOlder ? [`${name} ${oldest} or newer (found ${version})`] : [];
  });
  if (outdated.length > 0) {
    const text = `the Redis backend requires ${outdated.join(' and ')}. Upgrade with \`npm install bullmq@latest ioredis@latest\`, or split the campaign with --shard, which needs neither package`;
    throw new CliError('backend', text, '--backend');
  }
  return { bullmq: await import('bullmq'), ioredis: await import('ioredis') };
}
