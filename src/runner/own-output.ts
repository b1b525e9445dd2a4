// Decides whether a command may replace the file at its output path. linlab replaces only what it
// wrote, and recognizes that by the content.

import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { isCheckerPage } from 'linlab/porcupine/internal/page';
import { headOfFile } from 'linlab/porcupine/internal/text';
import { formatScenario, parseScenario } from '../builtin/scenario-format.ts';
import type { Scenario } from '../lab/scenario/scenario.ts';
import { declaredFormat } from '../schemas/format.ts';
import { CliError } from './errors.ts';
import { fileError, firstFreePath } from './files.ts';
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

/**
 * Tells unedited output from edited output. It also covers the scenario that the output was made from,
 * so that the output for one failure does not replace that for another. Ignores white space, which Git
 * may convert.
 */
function checksumOf(text: string, source?: Scenario): string {
  const { expected: _, ...scenario } = source ?? {};
  const origin = source === undefined ? '' : formatScenario(scenario as Scenario);
  return createHash('sha256')
    .update(origin + text.replace(/\s/g, ''))
    .digest('hex')
    .slice(0, 16);
}

const CHECKSUM_LINE = /^(?:\/\/|<!--) linlab checksum: (\w+)(?: -->)?\s*$/m;

export const codeWithChecksum = (code: string, source: Scenario): string =>
  `${code}\n// linlab checksum: ${checksumOf(code, source)}\n`;

/** Rendered Markdown does not show the comment. */
export const markdownWithChecksum = (text: string): string =>
  `${text}\n<!-- linlab checksum: ${checksumOf(text)} -->\n`;

export const hasChecksum = (text: string): boolean => CHECKSUM_LINE.test(text);

/** Whether code or Markdown has a checksum, and still matches it. */
export const isUnedited = (text: string, source?: Scenario): boolean =>
  CHECKSUM_LINE.exec(text)?.[1] === checksumOf(text.replace(CHECKSUM_LINE, ''), source);

/** JSON has no comments, so the checksum is a field. */
export function scenarioWithChecksum(
  { checksum: _, ...scenario }: Scenario,
  source: Scenario,
): string {
  return formatScenario({ ...scenario, checksum: checksumOf(formatScenario(scenario), source) });
}

export const shrunkFrom = (source: Scenario): OutputKind => ({
  name: 'an unedited scenario that linlab shrank from this input',
  isOwn(head, readAll) {
    try {
      return (
        head.startsWith('{') &&
        scenarioWithChecksum(parseScenario(readAll(), ''), source) === readAll()
      );
    } catch {
      return false;
    }
  },
});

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

/** Returns the first of `STEM.json`, `STEM-2.json` and so on that is free or already holds `text`. */
export function pathForCopy(io: Workspace, stem: string, text: string): string {
  const copy: OutputKind = { name: 'a copy', isOwn: (_, readAll) => readAll() === text };
  return firstFreePath(stem, (path) => isReplaceable(io, path, copy));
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
