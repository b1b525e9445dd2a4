// Reads the public API with TypeDoc, including the unexported types that it refers to.

import { join } from 'node:path';
import type {
  Context,
  DeclarationReflection,
  ProjectReflection,
  Reflection,
  SignatureReflection,
  SomeType,
} from 'typedoc';
import { Application, Converter, ReflectionKind, TSConfigReader, UnionType } from 'typedoc';
import ts from 'typescript';
import { ENTRY_POINTS } from './entry-points.ts';

export interface ApiModel {
  readonly app: Application;
  readonly project: ProjectReflection;
  readonly programs: Context['programs'];
  /** The declarations that a user can import. */
  readonly exported: ReadonlySet<Reflection>;
}

export const byText = (a: SomeType, b: SomeType): number =>
  String(a).localeCompare(String(b), 'en');

/** Resolves a computed type, such as `A & Omit<B, 'c'>`, to its properties or union members. */
function expandAlias(context: Context, alias: DeclarationReflection): void {
  const symbol = context.getSymbolFromReflection(alias);
  if (!symbol) return;
  const type = context.checker.getDeclaredTypeOfSymbol(symbol);
  const scope = context.withScope(alias);
  if (alias.type?.type === 'indexedAccess' && type.isUnion()) {
    const members = type.types.map((member) => context.converter.convertType(scope, member));
    alias.type = new UnionType(members.sort(byText));
  }
  if (alias.type?.type !== 'intersection' && alias.type?.type !== 'reference') return;
  const parts = type.isIntersection() ? type.types : [type];
  if (!parts.every(({ flags }) => flags & ts.TypeFlags.Object)) return;
  // An instance of a generic interface, such as `Model<S, I, O>`, is clearer as a link.
  if (type.getSymbol()?.declarations?.some(ts.isInterfaceDeclaration)) return;
  for (const property of type.getProperties()) {
    context.converter.convertSymbol(scope, property);
  }
  if (alias.children) delete alias.type;
}

/** Keeps a function's types as written. TypeDoc would expand aliases such as `z.infer<...>`. */
function keepWrittenTypes(context: Context, signature: SignatureReflection, node?: ts.Node): void {
  if (!node || !(ts.isFunctionDeclaration(node) || ts.isArrowFunction(node))) return;
  const convert = (type: ts.TypeNode) =>
    context.converter.convertType(context.withScope(signature), type);
  if (node.type) signature.type = convert(node.type);
  signature.parameters?.forEach((parameter, index) => {
    const type = node.parameters[index]?.type;
    if (type) parameter.type = convert(type);
  });
}

export async function readApi(): Promise<ApiModel> {
  const options = {
    entryPoints: ENTRY_POINTS.map(({ source }) => source),
    tsconfig: join(import.meta.dirname, 'tsconfig.typedoc.json'),
    plugin: ['typedoc-plugin-markdown', 'typedoc-plugin-missing-exports'],
    placeInternalsInOwningModule: true,
    excludeExternals: true,
    disableSources: true,
    skipErrorChecking: true,
    expandObjects: true,
    expandParameters: true,
    readme: 'none',
  };
  const app = await Application.bootstrapWithPlugins(
    { ...options, sort: ['required-first', 'alphabetical'], logLevel: 'Warn' },
    [new TSConfigReader()],
  );
  app.converter.on(Converter.EVENT_CREATE_DECLARATION, (context, declaration) => {
    // An alias has no type yet when this event fires.
    if (declaration.kindOf(ReflectionKind.TypeAlias)) {
      const { program } = context;
      app.converter.deferConversion(() => {
        context.setActiveProgram(program);
        expandAlias(context, declaration);
      });
    }
    const file = context.getSymbolFromReflection(declaration)?.declarations?.find(ts.isSourceFile);
    const entry = file && ENTRY_POINTS.find(({ source }) => source === join(file.fileName));
    if (entry) declaration.name = entry.name;
  });
  app.converter.on(Converter.EVENT_CREATE_SIGNATURE, keepWrittenTypes);
  const exported = new Set<Reflection>();
  let programs: Context['programs'] = [];
  const recordExports = (context: Context): void => {
    programs = context.programs;
    for (const reflection of Object.values(context.project.reflections)) exported.add(reflection);
  };
  // The highest priority runs this listener before the plugin adds the unexported types.
  app.converter.on(Converter.EVENT_RESOLVE_BEGIN, recordExports, Infinity);
  const project = await app.convert();
  if (!project) throw new Error('TypeDoc could not read the entry points. See its errors above.');
  return { app, project, programs, exported };
}
