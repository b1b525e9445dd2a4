// Checks the generated reference and the doc comments that it is generated from.

import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import ts from 'typescript';
import { describe, expect, it } from 'vitest';
import { readApi } from '../../tools/reference/api-model.ts';
import { ENTRY_POINTS, ROOT } from '../../tools/reference/entry-points.ts';
import { GENERATED_DIRECTORIES, referencePages } from '../../tools/reference/pages.ts';

/** Declares the names that examples use without defining them. */
const PLACEHOLDERS = join(import.meta.dirname, 'fixtures/example-placeholders.ts');

const api = await readApi();
const pages = referencePages(api);

const textOf = (page: string): string => pages.get(page) ?? '';

/** The programs share their files with TypeDoc, so that each is parsed only once. */
const sourceFiles = new Map<string, ts.SourceFile | undefined>(
  api.programs[0]?.getSourceFiles().map((file) => [file.fileName, file]),
);

function compile(files: readonly string[], inMemory = new Map<string, string>()): ts.Program {
  const { config } = ts.readConfigFile(join(ROOT, 'tsconfig.json'), ts.sys.readFile);
  const { options } = ts.convertCompilerOptionsFromJson(config.compilerOptions, ROOT);
  const host = ts.createCompilerHost(options);
  host.readFile = (file) => inMemory.get(file) ?? ts.sys.readFile(file);
  const { getSourceFile } = host;
  host.getSourceFile = (file, ...rest) => {
    if (!sourceFiles.has(file)) sourceFiles.set(file, getSourceFile(file, ...rest));
    return sourceFiles.get(file);
  };
  return ts.createProgram(
    files,
    { ...options, noUnusedLocals: false, verbatimModuleSyntax: false, isolatedModules: false },
    host,
  );
}

const program = compile([PLACEHOLDERS, ...ENTRY_POINTS.map(({ source }) => source)]);
const checker = program.getTypeChecker();

function exportsOf(file: string): ts.Symbol[] {
  const source = program.getSourceFile(file);
  const module = source && checker.getSymbolAtLocation(source);
  if (!module) throw new Error(`${file} is not a module.`);
  return checker.getExportsOfModule(module);
}

function hasDocComment(symbol: ts.Symbol): boolean {
  const target = symbol.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(symbol) : symbol;
  const namespace = symbol.declarations?.find(ts.isNamespaceExport);
  return (
    (namespace
      ? ts.getJSDocCommentsAndTags(namespace.parent)
      : target.getDocumentationComment(checker)
    ).length > 0
  );
}

/** Turns an example into a module. Each name is imported from the last file that exports it. */
function withImports(example: string, files: readonly string[]): string {
  const origins = new Map(files.flatMap((file) => exportsOf(file).map(({ name }) => [name, file])));
  const ownImports = example.match(/^import .*/gm)?.join('\n') ?? '';
  const imports = [...new Set(example.match(/\w+/g))]
    .filter((name) => origins.has(name) && !ownImports.split(/\W/).includes(name))
    .map((name) => `import { ${name} } from ${JSON.stringify(origins.get(name))};`);
  // The body is wrapped in braces below, so that the example's own declarations can shadow the
  // added imports.
  const body = example.replaceAll(/^(import .*|export )/gm, '');
  return [ownImports, ...imports, `{\n${body}}`].join('\n');
}

describe('the generated reference', () => {
  it.each([...pages])('%s is up to date', (path, text) => {
    expect(readFileSync(join(ROOT, path), 'utf8'), 'Run `npm run tool -- docs`').toBe(text);
  });

  it('contains no pages that the generator no longer writes', () => {
    const paths = GENERATED_DIRECTORIES.flatMap((directory) =>
      readdirSync(join(ROOT, directory)).map((name) => `${directory}/${name}`),
    );
    expect(paths.filter((path) => !pages.has(path))).toEqual([]);
  });

  it.each(ENTRY_POINTS)(
    'every export of $name has a doc comment and a section',
    ({ source, page }) => {
      const undocumented = exportsOf(source).filter(
        (symbol) => !hasDocComment(symbol) || !textOf(page).includes(`\n### ${symbol.name}\n`),
      );
      expect(undocumented.map(({ name }) => name)).toEqual([]);
    },
  );

  it('every example type-checks', () => {
    const sources = ENTRY_POINTS.map(({ source }) => source);
    const examples = ENTRY_POINTS.flatMap(({ source, page }) =>
      [...textOf(page).matchAll(/^```ts\n(.*?)^```/gms)].map(([, example = '']) =>
        withImports(example, [PLACEHOLDERS, ...sources, source]),
      ),
    );
    const files = new Map(
      examples.map((text, index) => [join(ROOT, `example-${String(index)}.ts`), text]),
    );
    const compiled = compile([...sources, ...files.keys()], files);
    const errors = [...files.keys()].flatMap((path) => {
      const file = compiled.getSourceFile(path);
      return [...compiled.getSyntacticDiagnostics(file), ...compiled.getSemanticDiagnostics(file)];
    });
    expect(examples).not.toEqual([]);
    const report = ts.formatDiagnosticsWithColorAndContext(errors, ts.createCompilerHost({}));
    expect(stripVTControlCharacters(report)).toBe('');
  });
});
