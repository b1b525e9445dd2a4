// Relates compiled code to its source, for stack traces, debuggers and coverage tools.

import { mkdirSync, writeFileSync } from 'node:fs';
import { url as debuggerUrl } from 'node:inspector';
import { SourceMap } from 'node:module';
import type { SourceMapPayload, SourceMapping } from 'node:module';
import { join } from 'node:path';
import process from 'node:process';
import { pathToFileURL } from 'node:url';

/** The source map of each compiled file, or null if its lines are unchanged. */
const sourceMaps = new Map<string, string | SourceMap | null>();

export const recordCompiled = (file: string, map: string | null): void =>
  void sourceMaps.set(file, map);

export const isCompiled = (file: string): boolean => sourceMaps.has(file);

/** The line break is separate, because Vitest would take the built line for this file's own map. */
export const mapComment = (map: string): string =>
  '\n'.concat(
    `//# sourceMappingURL=data:application/json;base64,${Buffer.from(map).toString('base64')}`,
  );

/**
 * Gives a source map to the debugger and the coverage tool, if there are any. Returns the code to run.
 * Node.js records maps only for the modules that it loads, so each map gets a coverage file of its own.
 */
export function publishMap(file: string, code: string, createMap: () => string): string {
  const directory = process.env['NODE_V8_COVERAGE'];
  const url = pathToFileURL(file).href;
  const withUrls = (): object => {
    const map = JSON.parse(createMap()) as SourceMapPayload;
    return {
      ...map,
      sources: map.sources.map((source) => new URL(source === '<stdin>' ? '' : source, url).href),
    };
  };
  if (directory) {
    const entry = {
      lineLengths: code.split('\n').map(({ length }) => length),
      data: withUrls(),
      url: null,
    };
    mkdirSync(directory, { recursive: true });
    writeFileSync(
      join(directory, `coverage-${String(process.pid)}-map-${String(sourceMaps.size)}.json`),
      JSON.stringify({ result: [], 'source-map-cache': { [url]: entry } }),
    );
  }
  // Without a debugger, the watchdog runs, and must see the positions of the compiled code.
  return debuggerUrl() === undefined ? code : code + mapComment(JSON.stringify(withUrls()));
}

const keepFrames = (_: Error, frames: NodeJS.CallSite[]): unknown => frames.slice(1);

/** Returns the caller's innermost frames. `Error.captureStackTrace` would take up to three times as long. */
export function captureFrames(depth: number): NodeJS.CallSite[] {
  const { prepareStackTrace, stackTraceLimit } = Error;
  Error.stackTraceLimit = depth + 1;
  Error.prepareStackTrace = keepFrames;
  const stack = new Error().stack as unknown as NodeJS.CallSite[];
  Error.stackTraceLimit = stackTraceLimit;
  Error.prepareStackTrace = prepareStackTrace;
  return stack;
}

/** A module with probes starts after this line, which tells its stack frames from the original's. */
export const PROBED_LINE_OFFSET = 10_000_000;

type ColumnMap = (line: number, column: number) => number;
const probedColumns = new Map<string, ColumnMap>();

export const recordProbed = (file: string, originalColumn: ColumnMap): void =>
  void probedColumns.set(file, originalColumn);

function withoutProbes(file: string, line: number, column: number): [number, number] {
  const plainLine = line - PROBED_LINE_OFFSET;
  if (plainLine <= 0) return [line, column];
  return [plainLine, probedColumns.get(file)?.(plainLine, column) ?? column];
}

/** Takes a position that is counted from 1. The result is empty for code that a compiler has added. */
export function findMapping(file: string, ...position: [number, number]): Partial<SourceMapping> {
  const [line, column] = withoutProbes(file, ...position);
  const stored = sourceMaps.get(file) ?? null;
  if (stored === null) return { originalLine: line - 1, originalColumn: column - 1 };
  const map =
    typeof stored === 'string' ? new SourceMap(JSON.parse(stored) as SourceMapPayload) : stored;
  sourceMaps.set(file, map);
  return map.findEntry(line - 1, column - 1);
}

/** Converts a line and a column of compiled code, counted from 1, to those of its source. */
export function sourcePosition(file: string, line: number, column: number): [number, number] {
  const { originalLine, originalColumn = 0 } = findMapping(file, line, column);
  if (originalLine === undefined) return withoutProbes(file, line, column);
  return [originalLine + 1, originalColumn + 1];
}

/** Matches the position in a stack frame, also if a logger has put the whole stack on one line. */
const POSITION = /(?<=\bat (?:async )?|\()((?:[A-Za-z]:)?[\\/].+?):(\d+):(\d+)/g;

/** Makes the stack frames in a text refer to the source files. It must be applied only once. */
export const mapFrames = (text: string): string =>
  text.replace(POSITION, (position, file: string, line: string, column: string) =>
    isCompiled(file)
      ? [file, ...sourcePosition(file, Number(line), Number(column))].join(':')
      : position,
  );

/** Removes the frames of linlab and of Node.js from a stack trace. */
export function keepProgramFrames(stack: string): string {
  const isKept = (line: string): boolean =>
    !/^\s+at /.test(line) || [...line.matchAll(POSITION)].some(([, file = '']) => isCompiled(file));
  return stack.split('\n').filter(isKept).join('\n');
}

/** Returns the program's own frames of a stack trace, with their positions in the source files. */
export const mapStack = (stack: string): string => mapFrames(keepProgramFrames(stack));
