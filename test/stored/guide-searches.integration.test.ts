// Checks that the current packages find the documented bugs in the programs of the released manual.
// @module-tag search

import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { missing } from '../support/prerequisites.ts';
import { SEED } from '../support/seed.ts';
import { createGuideProject, editProgram, unpackManual } from './guide-project.ts';
import {
  CAMPAIGN_PROGRAMS,
  FAULTY_SYSTEMS,
  RACE_EXAMPLES,
  RACE_PROGRAMS,
  RELEASE,
  searchArguments,
} from './guide-runs.ts';

describe.skipIf(missing('shell'))(`a search in the manual of ${RELEASE}`, () => {
  const project = createGuideProject(unpackManual());
  const seed = `seed: ${String(SEED)}`;

  for (const system of FAULTY_SYSTEMS) {
    const { page, file, finding = '', needs = [] } = system;
    it.skipIf(missing(...needs))(`finds the bug of ${page}/${file}`, async () => {
      const command = `linlab ${searchArguments(system, SEED)} --no-shrink --json`;
      const output = await project.run(`cd ${page} && ${command}`, 1);
      expect(output).toMatch(new RegExp(`"signature":"[^"]*(${finding})`));
    });
  }

  for (const { page, file, command, code, output } of RACE_PROGRAMS) {
    it(`finds the race of ${page}/${file}`, async () => {
      const call = `((options) => race({ ...options, ${seed}, runs: 5000 }))(`;
      editProgram(project, join(page, file), /\brace\((?=\{)/, call);
      expect(await project.run(`cd ${page} && ${command}`, code)).toContain(output);
    });
  }

  it('passes the fix of examples/seats.test.mjs', async () => {
    // This copy of the examples has no edit of another test.
    const path = 'README.md/seats.test.mjs';
    editProgram(project, path, /seed: 1\b/, seed);
    const command = `DATABASE_URL= node --test-reporter tap --test-name-pattern bookSafely ${path}`;
    expect(await project.run(command)).toContain('# pass 1\n');
  });

  for (const { page, file, command, code, output } of CAMPAIGN_PROGRAMS) {
    it(`gets the documented result from ${page}/${file}`, async () => {
      const cases = code === 0 ? 100 : 5000;
      editProgram(
        project,
        join(page, file),
        /cases: \d+, seed: 1\b/g,
        `cases: ${String(cases)}, ${seed}`,
      );
      expect(await project.run(`cd ${page} && ${command}`, code)).toContain(output);
    });
  }

  it('finds the race in each faulty class, and passes its fix', async () => {
    project.write(
      'races.mts',
      `import { rejects } from 'node:assert/strict';
      for (const [name, [faulty, fixed]] of Object.entries(${JSON.stringify(RACE_EXAMPLES)})) {
        const example = await import('./races/' + name + '.ts');
        const options = { ${seed}, keep: false };
        await rejects(example.raceOf(example[faulty], { ...options, runs: 5000 }), /not linearizable/, name);
        await example.raceOf(example[fixed], { ...options, runs: 300 });
      }
      console.log('done');`,
    );
    expect(await project.run('tsx races.mts')).toContain('done');
  });
});
