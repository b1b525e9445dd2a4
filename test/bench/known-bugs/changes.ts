// Reads the changes of the blind benchmark, and applies them to its applications.

import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { parse } from 'yaml';
import { z } from 'zod';

export const BLIND = join(import.meta.dirname, 'blind');
export const BLIND_PACKAGES = ['express@5.3.0', 'ioredis@6.0.0', 'knex@3.3.0', 'pg@8.23.1'];

export const APPLICATIONS = [
  { name: 'courses', service: 'postgres' },
  { name: 'lobby', service: 'redis' },
  { name: 'wiki', service: 'directory' },
  { name: 'sandboxes', service: 'postgres' },
] as const;

export type Application = (typeof APPLICATIONS)[number];

const changeSchema = z
  .strictObject({
    name: z.string(),
    bug: z.string(),
    file: z.string(),
    find: z.string(),
    replace: z.string(),
  })
  .transform((change) => ({ ...change, application: dirname(change.file) }));

export type Change = z.infer<typeof changeSchema>;

export const CHANGES: readonly Change[] = z
  .array(changeSchema)
  .parse(parse(readFileSync(join(BLIND, 'changes.yaml'), 'utf8')));

export function changedSource({ name, file, find, replace }: Change): string {
  const parts = readFileSync(join(BLIND, file), 'utf8').split(find);
  if (parts.length !== 2)
    throw new Error(`${name} must match once in ${file}, but matches ${parts.length - 1} times.`);
  return parts.join(replace);
}
