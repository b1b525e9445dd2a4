// Lists the programs into which the benchmark injects bugs, and reads the changes that inject them.

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import { z } from 'zod';
import type { KnownBug } from './cases.ts';
import { CHECKOUT } from './cases.ts';

export const PACKAGES = [
  'express@5.3.0',
  'ioredis@6.0.0',
  'knex@3.3.0',
  'mongodb@7.9.1',
  'pg@8.23.1',
  'zeromq@6.8.0',
];

export interface Subject {
  readonly name: string;
  readonly kind: 'consensus' | 'application' | 'race' | 'server';
  /** Whether its bugs were known while linlab was developed. */
  readonly seen: boolean;
  /** The directory to which all its paths are relative. */
  readonly root: string;
  /** A file that exports `system`. Without it, the subject has `NAME/test.mjs` and `proofs/NAME.mjs`. */
  readonly definition?: string;
  /** Replaces fields of the definition. */
  readonly overrides?: object;
  readonly service?: KnownBug['kind'];
  readonly program?: string;
  /** The bug of a subject that has no safe configuration. */
  readonly bug?: string;
  /** The suffix of the variant without a change. Default: `unchanged`. */
  readonly control?: string;
  /** Whether the comparison with the baseline omits it. */
  readonly isScoreboardOnly?: boolean;
}

const EXAMPLES = join(CHECKOUT, 'examples');
const blind = { seen: false, root: join(import.meta.dirname, 'blind') };
const seen = { ...blind, seen: true };
const server = { kind: 'server', seen: true, root: join(import.meta.dirname, 'servers') } as const;
const etcd = { ...server, root: EXAMPLES, definition: 'etcd.ts', program: 'etcd' };

const consensus = { ...seen, kind: 'consensus', isScoreboardOnly: true } as const;

const SUBJECTS: readonly Subject[] = [
  { ...blind, name: 'quorums', kind: 'consensus', service: 'directory' },
  { ...blind, name: 'rentals', kind: 'application', service: 'postgres' },
  { ...blind, name: 'trips', kind: 'application', service: 'postgres' },
  { ...blind, name: 'parcels', kind: 'application', service: 'postgres' },
  { ...blind, name: 'rota', kind: 'race', service: 'postgres' },
  { ...seen, name: 'registry', kind: 'consensus', service: 'directory' },
  { ...seen, name: 'payouts', kind: 'application', service: 'postgres' },
  { ...seen, name: 'auctions', kind: 'race', service: 'postgres' },
  { ...seen, name: 'raft', kind: 'consensus', root: EXAMPLES, definition: 'raft.ts' },
  {
    ...consensus,
    name: 'raft5',
    root: EXAMPLES,
    definition: 'raft.ts',
    overrides: { nodes: 5, nodesDownMax: 5 },
  },
  { ...consensus, name: 'miniraft', definition: 'miniraft/system.mjs' },
  { ...consensus, name: 'members', definition: 'members/system.ts', control: 'none' },
  { ...consensus, ...blind, name: 'views', service: 'directory' },
  { ...seen, name: 'wiki', kind: 'application', service: 'directory' },
  { ...seen, name: 'sandboxes', kind: 'application', service: 'postgres' },
  { ...seen, name: 'courses', kind: 'race', service: 'postgres' },
  { ...seen, name: 'lobby', kind: 'race', service: 'redis' },
  { ...etcd, name: 'etcd', overrides: { customFaults: {} } },
  { ...etcd, name: 'etcd-single', overrides: { customFaults: {}, nodes: 1, toleratedFailures: 0 } },
  { ...server, name: 'mongodb', definition: 'mongodb.ts', program: 'mongod' },
  {
    ...server,
    name: 'redis-cluster',
    definition: 'redis-cluster.ts',
    program: 'redis-server',
    bug: 'A failover discards acknowledged writes',
  },
];

const changeSchema = z.strictObject({
  name: z.string(),
  bug: z.string(),
  file: z.string(),
  find: z.string(),
  replace: z.string(),
  /** Replaces the subject's program. */
  program: z.string().optional(),
});

type Change = z.infer<typeof changeSchema>;

const CHANGES = ['blind/changes.yaml', 'consensus.yaml', 'servers/changes.yaml'].flatMap((file) =>
  z.array(changeSchema).parse(parse(readFileSync(join(import.meta.dirname, file), 'utf8'))),
);

function subjectOf(change: Change): Subject {
  const subject = SUBJECTS.findLast(({ name }) => change.name.startsWith(`${name}-`));
  if (subject) return subject;
  throw new Error(`The change "${change.name}" must start with the name of its subject.`);
}

/** A subject with at most one change. Without a `bug`, any failure is a false alarm. */
export interface Variant {
  readonly name: string;
  readonly subject: Subject;
  readonly bug?: string | undefined;
  readonly change?: Change;
}

const unchangedNameOf = ({ name, bug, control = 'unchanged' }: Subject): string =>
  bug ? name : `${name}-${control}`;

export const VARIANTS: readonly Variant[] = SUBJECTS.flatMap((subject) => [
  { name: unchangedNameOf(subject), subject, bug: subject.bug },
  ...CHANGES.filter((change) => subjectOf(change) === subject).map((change) => ({
    name: change.name,
    subject,
    bug: change.bug,
    change,
  })),
]);

export function changedSource(
  { root }: Pick<Subject, 'root'>,
  { name, file, find, replace }: Omit<Change, 'bug'>,
): string {
  const parts = readFileSync(join(root, file), 'utf8').split(find);
  if (parts.length !== 2)
    throw new Error(`${name} must match once in ${file}, but matches ${parts.length - 1} times.`);
  return parts.join(replace);
}
