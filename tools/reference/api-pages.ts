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
import { ENTRY_POINTS, reexportedPackages } from './entry-points.ts';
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
 * Of the types of the lab and of kvpaxos, the reference lists the members of only these, which users
 * write or which the manual links to. The others would repeat the declaration files.
 */
const DETAILED_TYPES =
  /Options$|^(CampaignResult|ClientPlan|HostName|PlannedOperation|Rules|Scenario|Settings|Variant|VariationResult|VariationSearch)$/;

const isDetailed = (declaration: DeclarationReflection, { entry }: Page): boolean =>
  entry.name !== 'linlab' ||
  !declaration.kindOf(TYPES) ||
  DETAILED_TYPES.test(declaration.name) ||
  !/src\/(lab|kvpaxos)\//.test(
    declaration.project.getSymbolIdFromReflection(declaration)?.packagePath ?? '',
  );

interface Page {
  readonly entry: EntryPoint;
  readonly module: Reflection;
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

function pageOf({ project, exported }: ApiModel, entry: EntryPoint): Page {
  const module = project.children?.find(({ name }) => name === entry.name);
  if (!module) throw new Error(`TypeDoc found no module for ${entry.name}.`);
  const current = (module.children ?? [])
    .filter((child) => exported.has(child))
    .flatMap(documentedAs);
  const declarations = Object.values(GROUPS).flatMap((kind) =>
    current.filter((declaration) => declaration.kindOf(kind)),
  );
  return { entry, module, declarations };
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
    isDetailed(declaration, page)
      ? renderDeclaration(context.partials, declaration)
      : renderOutline(declaration);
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
    entry.name === 'linlab'
      ? 'Some types of results have only a summary here. Your editor shows their members.'
      : '',
    blockTags(module),
    ...groups,
    section(
      '## Re-exported packages',
      ...reexportedPackages(entry).map(([name, text]) => section(`### ${name}`, text)),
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
  const pages = ENTRY_POINTS.map((entry) => pageOf(model, entry));
  return pages.map((page) => [page.entry.page, renderPage(context, page, pages)]);
}
