// Extracts programs, options and flags from the Markdown pages of a stored manual.

import { cpSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import ts from 'typescript';
import { CODE_BLOCK } from '../support/markdown.ts';

interface Block {
  readonly marker: string;
  readonly language: string;
  readonly text: string;
}

function blocksOf(markdown: string): Block[] {
  return [...markdown.matchAll(CODE_BLOCK)].map(([, marker = '', language = '', text = '']) => ({
    marker,
    language,
    text,
  }));
}

const isScript = ({ language }: Block): boolean => language === 'js' || language === 'ts';

/**
 * Returns the files that a page tells its reader to create, by name. A script that starts with its
 * imports but has no name is called `example-N`, where N counts from 1.
 */
export function filesOf(markdown: string): Map<string, string> {
  const files = new Map<string, string>();
  let examples = 0;
  for (const block of blocksOf(markdown)) {
    const { marker, language, text } = block;
    if (marker.startsWith('file: ')) files.set(marker.slice('file: '.length), text);
    else if (isScript(block) && text.startsWith('import '))
      files.set(`example-${String(++examples)}.${language === 'js' ? 'mjs' : 'ts'}`, text);
  }
  return files;
}

/** Returns the Markdown of each page by its path. */
export function readPages(manual: string): Map<string, string> {
  const paths = readdirSync(manual, { recursive: true, encoding: 'utf8' });
  const pages = paths.filter((path) => path.endsWith('.md') && !path.startsWith('findings/'));
  return new Map(pages.map((path) => [path, readFileSync(join(manual, path), 'utf8')]));
}

export interface PageFile {
  readonly page: string;
  /** The page's path followed by the file's name. */
  readonly path: string;
  readonly text: string;
}

export function pageFilesOf(pages: ReadonlyMap<string, string>): PageFile[] {
  return [...pages].flatMap(([page, markdown]) =>
    [...filesOf(markdown)].map(([name, text]) => ({ page, path: join(page, name), text })),
  );
}

/** Gives each page a directory with its own name, which has the page's files and the examples. */
export function copyPrograms(manual: string, project: string): void {
  const files = pageFilesOf(readPages(manual));
  cpSync(join(manual, 'checker/examples/races'), join(project, 'races'), { recursive: true });
  for (const folder of new Set(['examples', ...files.map(({ page }) => page)])) {
    cpSync(join(manual, 'examples'), join(project, folder), { recursive: true });
    symlinkSync(join(project, 'node_modules'), join(project, folder, 'node_modules'));
  }
  for (const { path, text } of files) writeFileSync(join(project, path), text);
}

/** Returns the option names in the blocks that show only some members of an options object. */
export function optionsOf(markdown: string): string[] {
  return blocksOf(markdown)
    .filter((block) => isScript(block) && /^(\w+:|(async )?\w+\(.*\) \{$)/m.test(block.text))
    .flatMap(({ text }) => {
      const source = ts.createSourceFile('block.ts', `({${text}})`, ts.ScriptTarget.Latest);
      const [statement] = source.statements;
      const isObject =
        source.statements.length === 1 && statement && ts.isExpressionStatement(statement);
      if (!isObject || !ts.isParenthesizedExpression(statement.expression)) return [];
      const object = statement.expression.expression;
      if (!ts.isObjectLiteralExpression(object)) return [];
      return object.properties.flatMap(({ name }) =>
        // A block may also declare a constant that its options use.
        name && ts.isIdentifier(name) && name.text !== 'const' ? [name.text] : [],
      );
    });
}

export interface ShownCommand {
  readonly program: string;
  /** The words before the first flag, which start with the subcommand. */
  readonly words: readonly string[];
  readonly flags: readonly string[];
}

/** Returns the commands of the three programs, both in code blocks and in the text. */
export function commandsOf(markdown: string): ShownCommand[] {
  const matches = markdown.matchAll(/(?:npx |`)(linlab|kvpaxos|porcupine-ts) ([a-z][^`#|;&\n]*)/g);
  return [...matches].map(([, program = '', line = '']) => {
    // The arguments after `--` belong to another program.
    const [own = ''] = line.split(' -- ');
    const [words = ''] = own.split(' -');
    return {
      program,
      words: words.trim().split(' '),
      flags: own.match(/(?<= )--?[a-z][\w-]*/g) ?? [],
    };
  });
}

/** Returns the flags that the text mentions without their command. */
export function flagsOf(markdown: string): string[] {
  return markdown.match(/(?<=`)--[a-z][a-z-]*/g) ?? [];
}
