// Maintains a corpus's `status.jsonl`, which records each scenario's outcome per commit. The file
// is written only on request, but is read whenever it exists.

import { existsSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import type { HostName } from '../../lab/run/system.ts';
import type { Scenario } from '../../lab/scenario/scenario.ts';
import type { CorpusOutput, StatusOutput } from '../../schemas/output.ts';
import type { StatusLine } from '../../schemas/status.ts';
import { formatStatus, parseStatus } from '../../schemas/status.ts';
import { readText, writeText } from '../files.ts';
import { runProgram } from '../run-program.ts';
import type { Workspace } from '../workspace.ts';
import { isSameSignature } from '../../lab/run/signature.ts';

export const STATUS_FILE = 'status.jsonl';

/**
 * Reads a corpus's status lines. Returns an empty list if the file is missing. Throws InputError if
 * the file is corrupt.
 */
export async function readStatus(io: Workspace, folder: string): Promise<StatusLine[]> {
  const path = join(folder, STATUS_FILE);
  if (!existsSync(resolve(io.cwd, path))) return [];
  return parseStatus(await readText(io, path), path);
}

export type Revision = Pick<StatusLine, 'commit' | 'changed' | 'at'>;

/**
 * Returns the current commit, whether tracked files have uncommitted changes, and the current time.
 */
export async function currentRevision(io: Workspace, folder: string): Promise<Revision> {
  const neverAborted = new AbortController().signal;
  const git = async (...argv: string[]): Promise<string | null> => {
    const command = { file: 'git', argv, cwd: io.cwd, env: io.env };
    const result = await runProgram(command, neverAborted).catch(() => null);
    return result?.code === 0 ? result.stdout.trim() : null;
  };
  const commit = await git('rev-parse', '--verify', 'HEAD');
  // Ignore changes to the status file itself, which does not affect the code under test.
  const excludeStatusFile = `:(exclude)${join(folder, STATUS_FILE)}`;
  const changes = await git(
    'status',
    '--porcelain',
    '--untracked-files=no',
    '--',
    '.',
    excludeStatusFile,
  );
  return { commit, changed: (changes ?? '') !== '', at: new Date().toISOString() };
}

function outcomeOf(scenario: Scenario, result: CorpusOutput): StatusLine['outcome'] {
  const expectedSignature = scenario.expected?.signature ?? result.signature;
  switch (result.verdict) {
    case 'linearizable':
    case 'holds':
      return 'passes';
    case 'unknown':
      return 'unknown';
    case 'violation':
      return isSameSignature(result.signature, expectedSignature) ? 'reproduces' : 'other';
  }
}

/** The fields that all status lines of one corpus run share. */
export type CorpusRunContext = Revision & { readonly system: string; readonly host: HostName };

export function toStatusLine(
  scenario: Scenario,
  result: CorpusOutput,
  context: CorpusRunContext,
): StatusLine {
  const { system, host, commit, changed, at } = context;
  const { signature } = result;
  const outcome = outcomeOf(scenario, result);
  const name = basename(result.scenario);
  return { scenario: name, system, host, outcome, signature, commit, changed, at };
}

/** Returns a key that makes repeated outcomes at the same commit count as duplicates. */
function deduplicationKey({ at, ...line }: StatusLine): string {
  return JSON.stringify(line.commit === null ? [line, at] : line);
}

/**
 * Appends new lines to a corpus's status file and returns all lines. Throws CliError on an I/O
 * error and InputError if the file is corrupt.
 */
export async function addStatus(
  io: Workspace,
  folder: string,
  added: readonly StatusLine[],
): Promise<StatusLine[]> {
  const before = await readStatus(io, folder);
  const known = new Set(before.map(deduplicationKey));
  const lines = [...before, ...added.filter((line) => !known.has(deduplicationKey(line)))];
  writeText(io, join(folder, STATUS_FILE), formatStatus(lines));
  return lines;
}

function revisionOf({ commit, changed, at }: StatusLine): Revision {
  return { commit, changed, at };
}

/** Summarizes a scenario's recorded outcomes on one system. Returns null if there are none. */
export function summarizeCorpusStatus(
  lines: readonly StatusLine[],
  file: string,
  system: string,
): StatusOutput | null {
  const matching = lines
    .filter((line) => line.scenario === basename(file) && line.system === system)
    .sort((left, right) => (left.at < right.at ? -1 : 1));
  const last = matching.at(-1);
  if (last === undefined) return null;
  const failing = matching.filter(({ outcome }) => outcome === 'reproduces');
  const [first] = failing;
  const latest = failing.at(-1);
  const since = latest === undefined ? matching : matching.slice(matching.indexOf(latest) + 1);
  return {
    system,
    firstSeen: first === undefined ? null : revisionOf(first),
    lastReproduced: latest === undefined ? null : revisionOf(latest),
    passesSince: since.filter(({ outcome }) => outcome === 'passes').length,
    last: { ...revisionOf(last), outcome: last.outcome },
  };
}
