// Finds the error and the throw site of a crash in a stack trace or in a program's output.

import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { stripVTControlCharacters } from 'node:util';
import { DETAIL, EXCEPTION, FATAL, LAST_WORDS } from '../../lab/run/logged-errors.ts';
import type { CrashOrigin } from '../../lab/run/signature.ts';

const QUOTE_MAX = 300;

const SITE =
  /((?:file:\/\/)?(?:[A-Z]:)?[\w./\\@%+~-]*[\w.-]\.(?:[cm]?[jt]sx?|go|rs|[ch](?:c|pp)?|java|kt|scala|rb|zig)):(\d+)/;
const PYTHON_SITE = /"([^"]+\.py)", line (\d+)/;
const RUNTIME_FRAME = /\bnode:|\/src\/runtime\/\w+\.go/;

/** The site of an assertion is the caller of such a function. */
const HELPER_FRAME =
  /^\s+at (?:new |\S*\.)?(?:(?:assert|invariant|throw|fatal|panic)\w*|check|ensure|must|fail|die|unreachable) /i;

/** An error before this many lines has probably not ended the program. */
const RECENT_LINES = 10;

const linesOf = (text: string): string[] =>
  stripVTControlCharacters(text)
    .split('\n')
    .filter((line) => line.trim() !== '')
    .map((line) => (line.length > QUOTE_MAX ? `${line.slice(0, QUOTE_MAX)}…` : line.trimEnd()));

/** The source of a compiled program may be on another machine. */
function codeAt(file: string, line: number): Pick<CrashOrigin, 'code'> {
  try {
    const source = readFileSync(file.startsWith('file:') ? fileURLToPath(file) : file, 'utf8');
    const text = source.split('\n')[line - 1]?.trim();
    return text ? { code: createHash('sha256').update(text).digest('hex').slice(0, 16) } : {};
  } catch {
    return {};
  }
}

function siteIn(lines: readonly string[], pattern = SITE): Omit<CrashOrigin, 'error'> {
  const frame = lines.find((line) => pattern.test(line) && !RUNTIME_FRAME.test(line));
  const [, file, line] = pattern.exec(frame ?? '') ?? [];
  if (file === undefined) return {};
  const path = framesOf(frame ?? '')[0]?.file ?? file;
  const name = /[\w.-]+$/.exec(file)?.[0];
  return { site: `${String(name)}:${String(line)}`, ...codeAt(path, Number(line)) };
}

interface Frame {
  readonly name?: string | undefined;
  readonly file: string;
  readonly line: number;
}

/** Returns the frames of a JavaScript stack, innermost first. */
export const framesOf = (stack: string): Frame[] =>
  [...stack.matchAll(/^\s+at (?:(.*?) \((?=.*\)$))?(?:file:\/\/)?(.*):(\d+):\d+\)?$/gm)].map(
    ([, name, file = '', line]) => ({ name, file, line: Number(line) }),
  );

export function originOfStack(stack: string): CrashOrigin {
  const [error = '', ...rest] = linesOf(stack);
  return {
    error,
    ...siteIn(rest.filter((line) => /^\s+at /.test(line) && !HELPER_FRAME.test(line))),
  };
}

/** Returns undefined unless the output names a fatal error. */
export function originOfOutput(output: string): CrashOrigin | undefined {
  const lines = linesOf(output);
  const index = [LAST_WORDS, FATAL, EXCEPTION]
    .map((pattern) => lines.findLastIndex((line) => !DETAIL.test(line) && pattern.test(line)))
    .find((found) => found >= 0);
  if (index === undefined) return undefined;
  const [line = '', next = ''] = lines.slice(index);
  // Rust, C++ and Erlang put the message on a second line.
  const error = /:$|^terminate called after/.test(line) ? `${line} ${next.trim()}`.trim() : line;
  return {
    error,
    ...siteIn(lines.slice(0, index).reverse(), PYTHON_SITE),
    ...siteIn(lines.slice(index)),
  };
}

/** Many programs print their reason before a long stack trace, so the last line is a last resort. */
export function quoteError(output: string): string {
  const lines = linesOf(output)
    .filter((line) => /^\S|\[ERROR\]/.test(line))
    .map((line) => line.trim());
  return (
    originOfOutput(output)?.error ??
    lines.slice(-RECENT_LINES).findLast((line) => /rror|xception|ERROR/.test(line)) ??
    lines.at(-1) ??
    ''
  );
}
