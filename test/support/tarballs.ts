import { execFile } from 'node:child_process';
import { join, resolve } from 'node:path';
import { promisify } from 'node:util';
import { VERSION } from '../../src/runner/version.ts';
import { sharedFixture } from './shared-fixture.ts';

export const CHECKOUT = resolve(import.meta.dirname, '../..');

/** Absolute paths of the packed packages. */
export interface Tarballs {
  readonly linlab: string;
  readonly checker: string;
}

/** Builds and packs both packages once per test run. The build stays in dist/ and checker/dist/. */
export async function tarballs(): Promise<Tarballs> {
  const folder = await sharedFixture('tarballs', async (destination) => {
    const pack = (...flags: string[]): Promise<unknown> =>
      promisify(execFile)('npm', ['pack', '--quiet', '--pack-destination', destination, ...flags], {
        cwd: CHECKOUT,
      });
    // The `prepack` script of linlab builds both packages.
    await pack();
    await pack('--workspace', 'checker', '--ignore-scripts');
  });
  return {
    linlab: join(folder, `linlab-${VERSION}.tgz`),
    checker: join(folder, `porcupine-ts-${VERSION}.tgz`),
  };
}
