// Usage: tsx guide-findings.ts MANUAL
// Run by guides.sh in a project of the release. Saves a finding of each faulty program in MANUAL/findings.

import { equal, ok, rejects } from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { FAULTY_SYSTEMS, RACE_EXAMPLES, RACE_PROGRAMS, searchArguments } from '../guide-runs.ts';
import { copyPrograms } from '../manual.ts';

const [manual = ''] = process.argv.slice(2);
const linlab = `node '${resolve('node_modules/linlab/dist/cli/linlab.js')}'`;
copyPrograms(manual, resolve('.'));

/** Runs a command that must find a violation, and returns its output. */
function find(page: string, command: string): string {
  console.log(`${page}: ${command}`);
  const { status, stdout, stderr } = spawnSync(command, {
    cwd: page,
    shell: true,
    encoding: 'utf8',
  });
  equal(status, 1, stdout + stderr);
  return stdout + stderr;
}

function save(page: string, name: string, text: string): void {
  mkdirSync(join(manual, 'findings', page), { recursive: true });
  writeFileSync(join(manual, 'findings', page, name), text);
}

for (const system of FAULTY_SYSTEMS) {
  const { page, file } = system;
  find(page, `${linlab} ${searchArguments(system, 1)} --out out/${file}`);
  const folder = join(page, 'out', file, 'findings');
  const [name = ''] = readdirSync(folder);
  save(page, `${file}.json`, readFileSync(join(folder, name), 'utf8'));
}

for (const { page, file, command } of RACE_PROGRAMS) {
  const output = find(page, command);
  // The output has the replay string as a JavaScript literal.
  const replay = /replay: (['"`].*['"`]) {2}to this test/.exec(output)?.[1];
  ok(replay !== undefined, output);
  save(page, `${file}.txt`, replay);
}

for (const [name, [faulty = '']] of Object.entries(RACE_EXAMPLES)) {
  const example = await import(resolve(`races/${name}.ts`));
  const options = { name, seed: 1, keep: join(manual, 'findings/races') };
  await rejects(example.raceOf(example[faulty], options), { name: 'RaceError' });
}
