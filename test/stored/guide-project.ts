// Installs the current packages in a project that has the programs of the released manual.

import { cpSync, existsSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll } from 'vitest';
import { installOffline } from '../support/offline-install.ts';
import { Project } from '../support/project.ts';
import { CHECKOUT } from '../support/tarballs.ts';
import { RELEASE, UPGRADE_STEPS } from './guide-runs.ts';
import { copyPrograms } from './manual.ts';
import { newFolder, unpack } from './releases.ts';

/** Unpacks the manual, applies the upgrade steps, and returns its directory. */
export function unpackManual(): string {
  const manual = unpack(RELEASE, 'guides', newFolder());
  for (const { step, file, from, to } of UPGRADE_STEPS) {
    const text = readFileSync(join(manual, file), 'utf8');
    if (!text.includes(from)) throw new Error(`${step}: ${file} does not contain ${from}`);
    writeFileSync(join(manual, file), text.split(from).join(to));
  }
  return manual;
}

/** The project exists while the enclosing suite runs. */
export function createGuideProject(manual: string): Project {
  const project = new Project('module');
  beforeAll(async () => {
    await installOffline(project);
    for (const name of ['@types', 'node-zookeeper-client', 'vitest']) {
      const path = join('node_modules', name);
      if (!existsSync(project.path(path))) symlinkSync(join(CHECKOUT, path), project.path(path));
    }
    copyPrograms(manual, project.path('.'));
    cpSync(join(manual, 'findings'), project.path('findings'), { recursive: true });
  });
  return project;
}

/** Throws if the file does not match, because the program would then run with its own options. */
export function editProgram(project: Project, path: string, from: RegExp, to: string): void {
  const text = project.read(path);
  if (text.search(from) < 0) throw new Error(`${path} does not match ${String(from)}.`);
  project.write(
    path,
    text.replace(from, () => to),
  );
}
