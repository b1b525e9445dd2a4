// Runs each frozen test of the blind benchmark on its application, and on every change to it.

import { cpSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { classify } from './cases.ts';
import type { Application, Change } from './changes.ts';
import { APPLICATIONS, BLIND, BLIND_PACKAGES, changedSource, CHANGES } from './changes.ts';
import { table } from './page.ts';
import { projectWith } from './projects.ts';
import { runScript } from './script.ts';

interface Options {
  readonly filters: readonly string[];
  readonly logs: string;
  readonly env: NodeJS.ProcessEnv;
  readonly budget: number;
  readonly jobs: number;
  readonly only: string | undefined;
}

interface Subject {
  readonly name: string;
  readonly application: Application;
  readonly change?: Change;
}

const SUBJECTS = APPLICATIONS.flatMap((application): Subject[] => [
  { name: `${application.name}-unchanged`, application },
  ...CHANGES.filter((change) => change.application === application.name).map((change) => ({
    name: change.name,
    application,
    change,
  })),
]);

async function run({ name, application, change }: Subject, mode: string, options: Options) {
  const cwd = join(projectWith(BLIND_PACKAGES), `${name}.${mode}`);
  rmSync(cwd, { recursive: true, force: true });
  cpSync(BLIND, cwd, { recursive: true });
  if (change) writeFileSync(join(cwd, change.file), changedSource(change));
  const isProof = mode.endsWith('proof');
  const { outcome, cpuSeconds } = await runScript({
    file: isProof ? `proofs/${application.name}.mjs` : `${application.name}/test.mjs`,
    argument: name,
    cwd,
    env: { ...options.env, LOOP: mode === 'loop' ? 'until-stopped' : '' },
    service: application.service,
    log: join(options.logs, `${name}.${mode}.txt`),
    budget: options.budget,
  });
  const verdict = classify(outcome, '', change === undefined);
  console.log(`${name.padEnd(24)}${mode.padEnd(12)}${verdict.padEnd(15)}${cpuSeconds} CPU s`);
  if (verdict === 'error' || (isProof && verdict !== (change ? 'found' : 'passes')))
    process.exitCode = 1;
  return { cpuSeconds, cell: `${verdict}, ${cpuSeconds.toFixed(0)} s` };
}

/** Returns a table of verdicts and CPU times. */
export async function measureBlind(options: Options): Promise<string> {
  const { filters, only } = options;
  if (only !== undefined && !['linlab', 'loop', 'proof'].includes(only))
    throw new Error(`--only must be linlab, loop or proof, but is "${only}".`);
  if (!(options.budget > 0 && options.jobs >= 1))
    throw new Error('--cpu and --jobs must be positive numbers.');
  const subjects = (filters.length > 0 ? filters : ['']).flatMap((filter) => {
    const matches = SUBJECTS.filter(({ name }) => name.startsWith(filter));
    if (matches.length === 0) throw new Error(`No change matches "${filter}". See ${BLIND}.`);
    return matches.filter(({ change }) => change || only !== 'proof');
  });
  const modes = only === undefined ? ['linlab', 'loop'] : [only];
  const results = new Map<string, Awaited<ReturnType<typeof run>>>();
  const searches = new Map<Application, ReturnType<typeof run>>();
  const queue = modes.flatMap((mode) => subjects.map((subject) => ({ mode, subject }))).values();
  async function work(): Promise<void> {
    for (const { mode, subject } of queue) {
      const { name, application, change } = subject;
      if (mode === 'proof') await run({ name, application }, 'fixed-proof', options);
      // The loop gets the CPU time of linlab's whole search on the unchanged application.
      const search = mode === 'loop' ? await searches.get(application) : undefined;
      const budget = Math.min(options.budget, search?.cpuSeconds ?? Infinity);
      const result = run(subject, mode, { ...options, budget });
      if (mode === 'linlab' && !change) searches.set(application, result);
      results.set(`${name}.${mode}`, await result);
    }
  }
  await Promise.all(Array.from({ length: options.jobs }, work));
  const rows = subjects.map(({ name, change }) => [
    name,
    change?.bug ?? 'None',
    ...modes.map((mode) => results.get(`${name}.${mode}`)?.cell ?? ''),
  ]);
  return table(['Name', 'Change', ...modes], rows);
}
