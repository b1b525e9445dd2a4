// Converts positions in running code to places in the files that the user wrote.

import { readFileSync } from 'node:fs';
import type { SourceMapPayload, SourceMapping } from 'node:module';
import { SourceMap } from 'node:module';
import { relative, sep } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { digestOfFile } from '../../../platform/file-digest.ts';
import { tryOr } from '../fs/disk.ts';
import { findMapping, isCompiled } from '../source-maps.ts';
import { outside } from '../world.ts';

/** The source map that the user's own build has attached to a file. */
interface BuildMap {
  readonly map: SourceMap;
  readonly payload: SourceMapPayload;
  readonly isInline: boolean;
  /** The URL that the names of the sources are relative to. */
  readonly base: URL;
}

function readBuildMap(file: string): BuildMap | null {
  const [, link] = /\n\/\/# sourceMappingURL=(\S+)\s*$/.exec(readFileSync(file, 'utf8')) ?? [];
  if (link === undefined) return null;
  const isInline = link.startsWith('data:');
  const url = new URL(isInline ? '' : link, pathToFileURL(file));
  const json = isInline ? Buffer.from(link.replace(/^.*?,/, ''), 'base64') : readFileSync(url);
  const payload = JSON.parse(json.toString()) as SourceMapPayload;
  const base = payload.sourceRoot ? new URL(payload.sourceRoot.replace(/\/?$/, '/'), url) : url;
  return { map: new SourceMap(payload), payload, isInline, base };
}

function memoize<T>(cache: Map<string, T>, key: string, compute: () => T): T {
  if (!cache.has(key)) cache.set(key, outside(compute));
  return cache.get(key) as T;
}

export class Places {
  /** The lines of each file that a place has named. */
  readonly sources = new Map<string, readonly string[]>();
  /** The digest of each file that has a place, by its path from linlab's working directory. */
  readonly digests = new Map<string, string>();
  readonly #cwd: string;
  readonly #names = new Map<string, string | null>();
  readonly #buildMaps = new Map<string, BuildMap | null>();
  readonly #places = new Map<string, string | null>();

  constructor(cwd: string) {
    this.#cwd = cwd;
  }

  /** Returns null for a file of a package or of linlab. */
  nameOf(file: string): string | null {
    return memoize(this.#names, file, () => {
      const name = relative(this.#cwd, file).replaceAll(sep, '/');
      return /node_modules|undici\.cjs$/.test(name) ? null : name;
    });
  }

  isUserFile(file: string): boolean {
    return isCompiled(file) && this.nameOf(file) !== null;
  }

  /** Returns null unless the user wrote the code at this position. */
  at(file: string, line: number, column: number): string | null {
    if (!this.isUserFile(file)) return null;
    return memoize(this.#places, [file, line, column].join(), () => this.#find(file, line, column));
  }

  /** Returns the place of a frame that is already mapped to its source, or null unless the user's code there has run. */
  known(file: string, line: number): string | null {
    const name = this.nameOf(file);
    return name !== null && this.sources.has(name) ? `${name}:${String(line)}` : null;
  }

  #find(file: string, line: number, column: number): string | null {
    memoize(this.digests, relative(process.cwd(), file), () => digestOfFile(file) ?? '');
    const compiled = findMapping(file, line, column);
    if (compiled.originalLine === undefined) return null;
    const build = memoize(this.#buildMaps, file, () => tryOr(null, () => readBuildMap(file)));
    if (build === null) return this.#name(file, compiled.originalLine);
    // esbuild has already applied an inline map.
    const { originalSource = '', originalLine }: Partial<SourceMapping> =
      build.isInline && compiled.originalSource !== undefined
        ? compiled
        : build.map.findEntry(compiled.originalLine, compiled.originalColumn ?? 0);
    if (originalLine === undefined) return null;
    // A bundler may use a scheme of its own, as in `webpack://app/./src/index.ts`.
    const path = tryOr(originalSource.replace(/^\w+:\/\/[^/]*/, this.#cwd), () =>
      fileURLToPath(new URL(originalSource, build.base)),
    );
    const { sources, sourcesContent } = build.payload;
    return this.#name(path, originalLine, sourcesContent?.[sources.indexOf(originalSource)]);
  }

  #name(path: string, lineIndex: number, text?: string): string | null {
    const name = this.nameOf(path);
    if (name === null) return null;
    memoize(this.sources, name, () =>
      tryOr([], () => (text ?? readFileSync(path, 'utf8')).split(/\r\n|[\n\r\u2028\u2029]/)),
    );
    return `${name}:${String(lineIndex + 1)}`;
  }
}
