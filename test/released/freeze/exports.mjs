// Usage: node exports.mjs CHECKOUT OUT
// Writes one module per entry point of a built checkout. The module compiles as long as every
// exported name exists and is compatible with its released type.

import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import ts from 'typescript';
import { entryPoints, fileOf } from './entries.mjs';

const [checkout = '', out = ''] = process.argv.slice(2);
const paths = entryPoints(checkout);
const program = ts.createProgram([...paths.values()], {
  module: ts.ModuleKind.NodeNext,
  target: ts.ScriptTarget.ES2023,
  strict: true,
  skipLibCheck: true,
});
const checker = program.getTypeChecker();

const resolveAlias = (symbol) =>
  symbol.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(symbol) : symbol;

/** Maps each type's symbol to whether the API takes the type as an input. */
const isConstructed = new Map();
const visited = new Set();

const isProjectSymbol = (symbol) =>
  symbol?.declarations?.some((declaration) =>
    /\/dist\//.test(declaration.getSourceFile().fileName),
  ) ?? false;

function noteUse(type, isMade) {
  for (const symbol of [type.aliasSymbol, type.symbol]) {
    if (!isProjectSymbol(symbol)) continue;
    isConstructed.set(symbol, isConstructed.get(symbol) || isMade);
  }
}

/** The signatures being walked. A generic method that returns its own interface expands without end. */
const enclosing = new Set();

function walk(type, isMade) {
  noteUse(type, isMade);
  const key = `${String(type.id)} ${String(isMade)}`;
  if (visited.has(key)) return;
  visited.add(key);
  for (const argument of type.aliasTypeArguments ?? []) walk(argument, isMade);
  if (type.isUnionOrIntersection()) for (const part of type.types) walk(part, isMade);
  if (type.objectFlags & ts.ObjectFlags.Reference) {
    for (const argument of checker.getTypeArguments(type)) walk(argument, isMade);
  }
  for (const signature of [...type.getCallSignatures(), ...type.getConstructSignatures()]) {
    if (enclosing.has(signature.declaration)) continue;
    enclosing.add(signature.declaration);
    for (const parameter of signature.getParameters()) {
      walk(checker.getTypeOfSymbol(parameter), !isMade);
    }
    walk(signature.getReturnType(), isMade);
    enclosing.delete(signature.declaration);
  }
  if (type.symbol !== undefined && !isProjectSymbol(type.symbol)) return;
  for (const property of checker.getPropertiesOfType(type)) {
    if (isProjectSymbol(property)) walk(checker.getTypeOfSymbol(property), isMade);
  }
}

const modules = [...paths].map(([entry, path]) => {
  const module = checker.getSymbolAtLocation(program.getSourceFile(path));
  const names = module === undefined ? [] : checker.getExportsOfModule(module);
  return { entry, names: names.map((name) => ({ name: name.name, symbol: resolveAlias(name) })) };
});
const isValue = ({ flags }) => (flags & ts.SymbolFlags.Value) !== 0;
const exportedSymbols = modules.flatMap(({ names }) => names.map(({ symbol }) => symbol));
for (const symbol of exportedSymbols) {
  if (isValue(symbol)) walk(checker.getTypeOfSymbol(symbol), false);
}

const textOf = (type) =>
  checker.typeToString(
    type,
    undefined,
    ts.TypeFormatFlags.NoTruncation | ts.TypeFormatFlags.InTypeAlias,
  );

/** Returns sample type arguments for a generic type, such as `<string, 'kv'>`. */
function argumentsOf(symbol) {
  const declared = symbol.declarations?.find(
    (declaration) => declaration.typeParameters !== undefined,
  );
  const typeArguments = (declared?.typeParameters ?? []).map(({ constraint }) =>
    constraint === undefined ? 'string' : textOf(checker.getTypeFromTypeNode(constraint)),
  );
  return typeArguments.length === 0 ? '' : `<${typeArguments.join(', ')}>`;
}

/** Users can implement, wrap or mock any function type and any interface that has a method. */
function isImplementable(type) {
  const isCallable = (member) => member.getNonNullableType().getCallSignatures().length > 0;
  const members = checker.getPropertiesOfType(type).filter(isProjectSymbol);
  return [type, ...members.map((member) => checker.getTypeOfSymbol(member))].some(isCallable);
}

const isLiteralUnion = (type) => type.isUnion() && type.types.every((part) => part.isLiteral());

function formatAssertion({ name, symbol }) {
  const isClass = (symbol.flags & ts.SymbolFlags.Class) !== 0;
  if (isValue(symbol)) {
    const value = `export const ${name}: typeof then.${name} = now.${name};`;
    if (!isClass) return value;
    const constructorCheck = `Input<ConstructorParameters<typeof then.${name}>, ConstructorParameters<typeof now.${name}>>`;
    return `${value}\nexport type ${name} = [Output<then.${name}, now.${name}>, ${constructorCheck}];`;
  }
  const rest = argumentsOf(symbol);
  const [old, current] = [`then.${name}${rest}`, `now.${name}${rest}`];
  const type = checker.getDeclaredTypeOfSymbol(symbol);
  // `Input` would let a union grow, which breaks a `Record` or a `switch` over it.
  const isBoth =
    (isConstructed.get(symbol) ?? true) || isLiteralUnion(type) || isImplementable(type);
  const check = isBoth ? 'Both' : 'Output';
  return `export type ${name} = ${check}<${old}, ${current}>;`;
}

mkdirSync(out, { recursive: true });
for (const { entry, names } of modules) {
  const sorted = names.toSorted((left, right) => (left.name < right.name ? -1 : 1));
  const lines = sorted.map(formatAssertion);
  const helpers = ['Both', 'Input', 'Output'].filter((helper) =>
    lines.some((line) => new RegExp(`[ []${helper}<`).test(line)),
  );
  const text = `// Checks every export of \`${entry}\` against its released type. See ../../README.md.

import * as now from '${entry}';
import type * as then from '../declarations/${fileOf(entry)}.d.ts';
${helpers.length === 0 ? '' : `import type { ${helpers.join(', ')} } from '../../compatible.ts';\n`}
${lines.join('\n')}
`;
  writeFileSync(join(out, `${fileOf(entry)}.ts`), text);
}
