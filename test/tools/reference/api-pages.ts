// Lays out the pages of each entry point and links the types between pages.

import { posix } from 'node:path';
import type { DeclarationReflection, Reflection } from 'typedoc';
import { ReflectionKind } from 'typedoc';
import { MarkdownPageEvent, MarkdownTheme, ModuleRouter } from 'typedoc-plugin-markdown';
import type { MarkdownThemeContext } from 'typedoc-plugin-markdown';
import { blockTags, renderDeclaration, renderOutline } from './api-declaration.ts';
import type { ApiModel } from './api-model.ts';
import { byText } from './api-model.ts';
import type { EntryPoint } from './entry-points.ts';
import {
  audienceOf,
  audiencePage,
  AUDIENCES,
  deprecatedAliases,
  ENTRY_POINTS,
  reexportedPackages,
} from './entry-points.ts';
import { code, paragraphs, section } from './markdown.ts';

const TYPES = ReflectionKind.Interface | ReflectionKind.TypeAlias;
const GROUPS = {
  Functions: ReflectionKind.Function | ReflectionKind.Method,
  Classes: ReflectionKind.Class,
  Constants: ReflectionKind.Variable,
  Types: TYPES,
};

/** How many references to follow from an export. More distant types are implementation details. */
const SUPPORTING_DEPTH = 2;

/**
 * The pages for advanced users list the members of only these types, which users write or which the
 * manual links to. Their other types would repeat the declaration files.
 */
const DETAILED_TYPES =
  /Options$|^(CampaignResult|Configuration|HostName|PlannedClient|PlannedOperation|Rules|Scenario|Settings|SystemUnderTest)$/;

interface Page {
  readonly entry: EntryPoint;
  /** Null on a further page of an entry point. */
  readonly module: Reflection | null;
  /** The declarations in the order of their headings. */
  readonly declarations: DeclarationReflection[];
}

/** Replaces a re-export by its target, and a global augmentation by the methods that it adds. */
function documentedAs(declaration: DeclarationReflection): DeclarationReflection[] {
  if (declaration.isReference())
    return [declaration.getTargetReflectionDeep() as DeclarationReflection];
  if (!declaration.kindOf(ReflectionKind.Namespace)) return [declaration];
  return (declaration.children ?? []).flatMap(({ children = [] }) => children);
}

function pagesOf({ project, exported }: ApiModel, entry: EntryPoint): Page[] {
  const module = project.children?.find(({ name }) => name === entry.name);
  if (!module) throw new Error(`TypeDoc found no module for ${entry.name}.`);
  const deprecated = new Map(deprecatedAliases(entry));
  const current = (module.children ?? [])
    .filter((child) => exported.has(child) && !deprecated.has(child.name))
    .flatMap(documentedAs);
  const declarations = Object.values(GROUPS).flatMap((kind) =>
    current.filter((declaration) => declaration.kindOf(kind)),
  );
  if (entry.name !== 'linlab') return [{ entry, module, declarations }];
  const declarationsFor = (audience: string | null): DeclarationReflection[] =>
    declarations.filter(
      (declaration) =>
        audienceOf(project.getSymbolIdFromReflection(declaration)?.packagePath ?? '') === audience,
    );
  const further = Object.entries(AUDIENCES).map(([audience, summary]) => {
    const name = `linlab (${audience})`;
    return {
      entry: { ...entry, name, linlabName: name, summary, page: audiencePage(audience) },
      module: null,
      declarations: declarationsFor(audience),
    };
  });
  return [{ entry, module, declarations: declarationsFor(null) }, ...further];
}

/**
 * Returns the link anchor of a declaration's heading. As on GitHub, headings that differ only in
 * case get a numeric suffix.
 */
function anchor({ declarations }: Page, target: DeclarationReflection): string {
  const slug = target.name.toLowerCase();
  const index = declarations.filter(({ name }) => name.toLowerCase() === slug).indexOf(target);
  return index === 0 ? `#${slug}` : `#${slug}-${String(index)}`;
}

function renderPage(context: MarkdownThemeContext, page: Page, pages: readonly Page[]): string {
  const { entry, module, declarations: exports } = page;
  // Rendering a link to an unexported type appends that type to this copy of the page.
  const extended = { ...page, declarations: [...exports] };
  let depth = 0;
  context.urlTo = (target) => {
    if (!target.isDeclaration()) return '';
    if (extended.declarations.includes(target)) return anchor(extended, target);
    const home = pages.find(({ declarations }) => declarations.includes(target));
    if (home)
      return posix.relative(posix.dirname(entry.page), home.entry.page) + anchor(home, target);
    if (depth === SUPPORTING_DEPTH || !target.kindOf(TYPES)) return '';
    extended.declarations.push(target);
    return anchor(extended, target);
  };
  const render = (declaration: DeclarationReflection): string =>
    module === null && declaration.kindOf(TYPES) && !DETAILED_TYPES.test(declaration.name)
      ? renderOutline(declaration)
      : renderDeclaration(context.partials, declaration);
  const groups = Object.entries(GROUPS).map(([title, kind]) => {
    const members = exports.filter((declaration) => declaration.kindOf(kind));
    const links = members.map((member) => `[${code(member.name)}](${anchor(page, member)})`);
    return section(`## ${title}`, links.length > 3 ? links.join(', ') : '', ...members.map(render));
  });
  const supporting: string[] = [];
  for (depth = 1; depth <= SUPPORTING_DEPTH; depth++) {
    supporting.push(...extended.declarations.slice(exports.length + supporting.length).map(render));
  }
  return paragraphs(
    `# ${entry.name}`,
    `${entry.summary} See the [index](README.md) for the other entry points.`,
    entry.name === entry.linlabName
      ? ''
      : `If you installed linlab, import ${code(entry.linlabName)} instead.`,
    module
      ? blockTags(module)
      : 'Most types have only a summary here. The declarations in `node_modules/linlab/dist` document their members, and your editor shows them.',
    ...groups,
    section(
      '## Re-exported packages',
      ...(module ? reexportedPackages(entry) : []).map(([name, text]) =>
        section(`### ${name}`, text),
      ),
    ),
    section(
      '## Supporting types\n\nThe API refers to these types, but this entry point does not export them.',
      ...supporting,
    ),
  );
}

/**
 * Sorts the members of literal union types. The compiler orders them by first use, so an unrelated
 * edit could otherwise change a page.
 */
function sortLiteralUnions({ partials }: MarkdownThemeContext): void {
  const { unionType } = partials;
  partials.unionType = (union, ...rest) => {
    if (union.types.every(({ type }) => type === 'literal')) union.types.sort(byText);
    return unionType(union, ...rest);
  };
}

export function apiPages(model: ApiModel): [path: string, text: string][] {
  const { app, project } = model;
  app.renderer.router = new ModuleRouter(app);
  app.renderer.router.buildPages(project);
  const context = new MarkdownTheme(app.renderer).getRenderContext(new MarkdownPageEvent(project));
  sortLiteralUnions(context);
  const pages = ENTRY_POINTS.flatMap((entry) => pagesOf(model, entry));
  return pages.map((page) => [page.entry.page, renderPage(context, page, pages)]);
}
