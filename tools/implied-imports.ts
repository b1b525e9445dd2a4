import { dirname, resolve } from 'node:path';

export interface BuiltFile {
  readonly path: string;
  readonly text: string;
}

/** Matches the last line of a static import in esbuild's output. */
const IMPORT = /^(import|\} from) "(\.[^"]+\.js)";$/gm;

/**
 * esbuild makes each entry of a split bundle import every chunk that it reaches, and Node.js resolves
 * each import separately. This removes an import without bindings if an earlier import already loads
 * its chunk. Chunks form no cycles, so their order of evaluation stays the same, as do line numbers.
 */
export function withoutImpliedImports(files: readonly BuiltFile[]): BuiltFile[] {
  const imports = new Map(
    files.map(({ path, text }) => [
      path,
      [...text.matchAll(IMPORT)].map(([, , name = '']) => resolve(dirname(path), name)),
    ]),
  );
  return files.map(({ path, text }) => {
    const loaded = new Set<string>();
    const load = (chunk: string): void => {
      if (loaded.has(chunk)) return;
      loaded.add(chunk);
      for (const next of imports.get(chunk) ?? []) load(next);
    };
    const prune = (line: string, keyword: string, name: string): string => {
      const chunk = resolve(dirname(path), name);
      if (keyword === 'import' && loaded.has(chunk)) return '';
      load(chunk);
      return line;
    };
    return { path, text: text.replaceAll(IMPORT, prune) };
  });
}
