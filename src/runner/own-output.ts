// Decides whether a command may replace the file at its output path. linlab replaces only what it
// wrote, and recognizes that by the content.

import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { isCheckerPage } from 'linlab/porcupine/internal/page';
import { headOfFile } from 'linlab/porcupine/internal/text';
import { formatScenario, parseScenario } from '../builtin/formats.ts';
import { declaredFormat } from '../schemas/format.ts';
import { CliError } from './errors.ts';
import { fileError } from './files.ts';
import type { Workspace } from './workspace.ts';

export interface OutputKind {
  /** Completes the sentence "FILE is not …". */
  readonly name: string;
  /** Receives the start of the file, and a function that reads all of it. */
  readonly isOwn: (head: string, readAll: () => string) => boolean;
}

export const isReportPage = (head: string): boolean =>
  head.includes('<meta name="generator" content="linlab">') || isCheckerPage(head);

export const REPORT_PAGE: OutputKind = { name: 'a report that linlab wrote', isOwn: isReportPage };

export const DIAGRAM: OutputKind = {
  name: 'a diagram that linlab wrote',
  isOwn: (head) => head.includes('role="img" aria-labelledby="title story">'),
};

/** People write scenarios too, but not in exactly linlab's formatting. */
export const SCENARIO: OutputKind = {
  name: 'a scenario that linlab wrote',
  isOwn(head, readAll) {
    try {
      return head.startsWith('{') && formatScenario(parseScenario(readAll(), '')) === readAll();
    } catch {
      return false;
    }
  },
};

export const jsonOfFormat = (format: string): OutputKind => ({
  name: `a file in the format ${format}`,
  isOwn: (head) => declaredFormat(head) === format,
});

/** Whether `path` holds nothing, or only earlier output of this kind. Throws CliError. */
export function isReplaceable(io: Workspace, path: string, { isOwn }: OutputKind): boolean {
  const absolute = resolve(io.cwd, path);
  try {
    const head = headOfFile(absolute);
    return head === '' || isOwn(head, () => readFileSync(absolute, 'utf8'));
  } catch (error) {
    throw fileError('write', path, error);
  }
}

/**
 * Throws CliError unless the file that `flag` names is replaceable. Call this before the command's
 * work, so that a refusal wastes none of it.
 */
export function checkOutput(
  io: Workspace,
  path: string | undefined,
  kind: OutputKind,
  flag: string,
): void {
  if (path === undefined || isReplaceable(io, path, kind)) return;
  const text = `${path} is not ${kind.name}, and would be overwritten. Move the file, or choose another path with ${flag}`;
  throw new CliError('arguments', text, flag);
}
