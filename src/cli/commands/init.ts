// `linlab init` copies a runnable example system into the working directory for the user to adapt.

import { chmodSync, existsSync, readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { joinWithAnd } from '../../lab/faults/describe.ts';
import { CliError } from '../../runner/errors.ts';
import type { Template, TemplateName } from '../arguments/templates.ts';
import { TEMPLATES } from '../arguments/templates.ts';
import type { Context } from '../io/context.ts';
import type { Io } from '../io/io.ts';
import { print } from '../io/io.ts';
import { writeText } from '../../runner/files.ts';
import { project } from '../../systems/simulated/loader/typescript.ts';

const EXAMPLES = new URL('../../../examples/', import.meta.url);

/** Matches the name of an imported package other than linlab. */
const OTHER_PACKAGE = /(?<= from ')(?!linlab['/]|node:)(@[\w-]+\/)?[\w-]+(?=['/])/g;

function requireNewFile(io: Io, file: string): void {
  if (!existsSync(resolve(io.cwd, file))) return;
  throw new CliError('arguments', `${file} already exists. Move or delete it first`, file);
}

/** TypeScript rejects `import.meta` in a file that it compiles to CommonJS. */
function withoutImportMeta(source: string): string {
  return source
    .replaceAll(/new URL\(['`]\.(\/[^'`]+)['`], import\.meta\.url\)/g, '`$${__dirname}$1`')
    .replaceAll('import.meta.dirname', '__dirname');
}

function listTemplates(io: Io): void {
  const templates = Object.entries<Template>(TEMPLATES);
  const width = Math.max(...templates.map(([name]) => name.length));
  const linesOf = (group: typeof templates): string[] =>
    group.map(([name, { description }]) => `  ${name.padEnd(width)}  ${description}`);
  const lines = [
    'My code:',
    ...linesOf(templates.filter(([, { isInProcess }]) => isInProcess === true)),
    '',
    'My servers:',
    ...linesOf(templates.filter(([, { isInProcess }]) => isInProcess !== true)),
    '',
    'A history file:',
    `  needs no template: ${io.command} check FILE`,
    '',
    `create an example: ${io.command} init cluster`,
  ];
  print(io, lines.join('\n'));
}

function writeTemplate(io: Io, name: TemplateName): void {
  const {
    file,
    extraFiles,
    description,
    flags,
    subcommand = 'run --system',
    program = io.command,
  }: Template = TEMPLATES[name];
  const files = [file, ...extraFiles];
  for (const fileName of files) requireNewFile(io, fileName);
  const sources = files.map((fileName) => {
    const source = readFileSync(new URL(fileName, EXAMPLES), 'utf8');
    const isModule = project.isNativeModule(resolve(io.cwd, fileName));
    writeText(io, fileName, isModule ? source : withoutImportMeta(source));
    return source;
  });
  // Published packages do not preserve the executable bit.
  if (name === 'maelstrom') chmodSync(resolve(io.cwd, file), 0o755);
  print(io, `${joinWithAnd(files)}: ${description}`);
  const packages = [...new Set(sources.join('\n').match(OTHER_PACKAGE))];
  if (packages.length > 0) print(io, `install first:   npm install ${packages.join(' ')}`);
  print(io, `run the example: ${program} ${subcommand} ./${file} ${flags}`.trimEnd());
  print(io, `then edit ${file} to test your own system`);
}

export function initCommand({ io }: Context, name: TemplateName | undefined): void {
  if (name === undefined) listTemplates(io);
  else writeTemplate(io, name);
}
