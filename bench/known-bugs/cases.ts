// Reads the list of known bugs, and classifies the outcomes of their tests.

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import { z } from 'zod';

export const CHECKOUT = join(import.meta.dirname, '../..');
export const TESTS = join(CHECKOUT, 'examples/known-bugs');

const caseSchema = z
  .strictObject({
    name: z.string(),
    bug: z.string(),
    report: z.url(),
    packages: z.string().regex(/^(\S+@\d+\.\d+\.\d\S*( |$))+$/),
    fix: z.string().regex(/^(caller|none|\d+\.\d+\.\d+)$/),
    kind: z.enum(['memory', 'postgres', 'redis', 'mongodb', 'directory', 'cluster', 'store']),
    symptom: z.string(),
    file: z.string().optional(),
    partial: z.boolean().default(false),
  })
  .transform((bug) => ({ ...bug, file: bug.file ?? `${bug.name}.mjs` }));

export type KnownBug = z.infer<typeof caseSchema>;

export const CASES: readonly KnownBug[] = z
  .array(caseSchema)
  .parse(parse(readFileSync(join(TESTS, 'cases.yaml'), 'utf8')));

export const isSimulated = ({ kind }: KnownBug): boolean => kind === 'cluster' || kind === 'store';

export function packagesOf(
  { packages, fix }: Pick<KnownBug, 'packages' | 'fix'>,
  isFixed: boolean,
): string[] {
  return (isFixed && /^\d/.test(fix) ? packages.replace(/@\d\S*/, `@${fix}`) : packages).split(' ');
}

/** The error that ended a test, or null if the test passed. */
export type Outcome = { readonly name: string; readonly message: string } | null;

export type Verdict =
  | 'found'
  | 'missed'
  | 'other failure'
  | 'passes'
  | 'fails'
  | 'inconclusive'
  | 'timeout'
  | 'error';

export function classify(outcome: Outcome, symptom: string, isFixed: boolean): Verdict {
  if (outcome === null) return isFixed ? 'passes' : 'missed';
  if (outcome.name === 'InconclusiveError') return 'inconclusive';
  if (outcome.name === 'Timeout') return 'timeout';
  if (!['RaceError', 'ViolationError', 'LoopError', 'ProofError'].includes(outcome.name))
    return 'error';
  if (isFixed) return 'fails';
  return new RegExp(symptom).test(outcome.message) ? 'found' : 'other failure';
}
