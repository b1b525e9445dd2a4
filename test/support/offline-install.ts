// Installs both packages in a project without npm, which would take seconds for each page.

import { execFileSync } from 'node:child_process';
import { chmodSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { Project } from './project.ts';
import { LINLAB } from './project.ts';
import { CHECKOUT, tarballs } from './tarballs.ts';
import { sharedFixture } from './shared-fixture.ts';

/** The dependencies of linlab, and the packages that the manual instructs readers to install. */
const LINKED_PACKAGES = [
  ...Object.keys({ ...LINLAB.dependencies, ...LINLAB.peerDependencies }),
  '@electric-sql/pglite',
  'mysql2',
  'pg',
  'tsx',
];

/** Replaces `npx`, which would try to download a program that is not installed. */
const LOCAL_NPX = '#!/bin/sh\nprogram=$1\nshift\nexec "${0%/*}/$program" "$@"\n';

function link(target: string, path: string): void {
  mkdirSync(dirname(path), { recursive: true });
  symlinkSync(target, path);
}

function unpack(tarball: string, directory: string): void {
  mkdirSync(directory, { recursive: true });
  execFileSync('tar', ['-xzf', tarball, '-C', directory, '--strip-components=1']);
}

/** Unpacks the two tarballs and links all other packages from the checkout. */
export async function installOffline(project: Project): Promise<void> {
  const installed = (...path: string[]): string => project.path(join('node_modules', ...path));
  const unpacked = await sharedFixture('unpacked', async (directory) => {
    const { linlab, checker } = await tarballs();
    unpack(linlab, join(directory, 'linlab'));
    unpack(checker, join(directory, 'porcupine-ts'));
  });
  execFileSync('cp', ['-R', `${unpacked}/.`, installed()]);
  for (const name of [...LINKED_PACKAGES, '.bin/esbuild', '.bin/tsx', '.bin/vitest']) {
    link(join(CHECKOUT, 'node_modules', name), installed(name));
  }
  for (const [name, file] of Object.entries(LINLAB.bin)) {
    chmodSync(installed('linlab', file), 0o755);
    link(installed('linlab', file), installed('.bin', name));
  }
  writeFileSync(installed('.bin/npx'), LOCAL_NPX, { mode: 0o755 });
}
