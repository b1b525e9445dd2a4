// Usage: node declarations.mjs CHECKOUT OUT
// Bundles the public declarations of a built checkout, without comments. Types that several entry
// points use go to shared/. Needs `npm install --no-save rollup rollup-plugin-dts`.

import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import ts from 'typescript';
import { declarationFiles, entryPoints, fileOf } from './entries.mjs';

const [checkout = '', out = ''] = process.argv.slice(2);
const { rollup } = await import(['rollup'].join(''));
const { dts } = await import(['rollup-plugin-dts'].join(''));

/**
 * Distinct unique symbols are never compatible, so released symbols are mapped to the current ones.
 */
const SYMBOLS = new Map([
  ['ILLEGAL', "typeof import('porcupine-ts').ILLEGAL"],
  ['UNKNOWN', "typeof import('porcupine-ts').UNKNOWN"],
  ['FREE', "Extract<import('porcupine-ts').MutexState, symbol>"],
  ['READY', "Extract<import('porcupine-ts').JobState, symbol>"],
  ['DONE', "Extract<import('porcupine-ts').JobState, symbol>"],
]);

/** User code cannot construct branded numbers and strings, so this type is replaced with `any`. */
const BRANDED = 'Brand';

/**
 * Converts a method to a function property, because TypeScript checks the parameter types of
 * methods less strictly.
 */
function methodAsProperty(node) {
  const { name, questionToken, typeParameters, parameters, type } = node;
  const { factory } = ts;
  const functionType = factory.createFunctionTypeNode(typeParameters, parameters, type);
  const readonly = [factory.createModifier(ts.SyntaxKind.ReadonlyKeyword)];
  return factory.createPropertySignature(readonly, name, questionToken, functionType);
}

function isOverloaded({ name, parent }) {
  const overloads = parent.members.filter((member) => member.name?.getText() === name.getText());
  return overloads.length > 1;
}

/** With strict parameter types, no `Arbitrary<string>` would be an `Arbitrary<unknown>`. */
const staysMethod = (node) => isOverloaded(node) || node.parent.name?.text === 'Arbitrary';

const transformDeclarations = (context) => (file) => {
  const declared = new Set(file.statements.map(({ name }) => name?.text));
  const visit = (node) => {
    // Rollup renames a type that an augmentation uses, but not the references in the augmentation.
    if (ts.isIdentifier(node) && ts.findAncestor(node, ts.isModuleBlock)) {
      const renamed = `${node.text}$1`;
      if (declared.has(renamed) && !declared.has(node.text))
        return ts.factory.createIdentifier(renamed);
    }
    // The bundle contains the augmented module, so the interfaces merge at the top level.
    if (ts.isModuleDeclaration(node) && node.name.text.startsWith('.')) {
      return node.body.statements.map(visit);
    }
    // A private member would make the class incompatible with every other class.
    if (ts.isPropertyDeclaration(node) && ts.isPrivateIdentifier(node.name)) return undefined;
    // This unexported type takes a `World`, whose private members rule out a structural comparison.
    if (ts.isTypeReferenceNode(node) && node.typeName.getText() === 'RealServices') {
      return ts.factory.createKeywordTypeNode(ts.SyntaxKind.ObjectKeyword);
    }
    // The value of a numeric constant, such as a version or a default limit, may change.
    if (ts.isVariableDeclaration(node) && node.initializer?.kind === ts.SyntaxKind.NumericLiteral) {
      const number = ts.factory.createKeywordTypeNode(ts.SyntaxKind.NumberKeyword);
      return ts.factory.createVariableDeclaration(node.name, undefined, number);
    }
    if (ts.isMethodSignature(node) && !staysMethod(node)) {
      return methodAsProperty(ts.visitEachChild(node, visit, context));
    }
    if (ts.isTypeAliasDeclaration(node) && node.name.text === BRANDED) {
      const { modifiers, name, typeParameters } = node;
      const any = ts.factory.createKeywordTypeNode(ts.SyntaxKind.AnyKeyword);
      return ts.factory.updateTypeAliasDeclaration(node, modifiers, name, typeParameters, any);
    }
    if (ts.isVariableDeclaration(node) && node.name.getText() === 'brand') return node;
    if (ts.isVariableDeclaration(node) && node.type?.getText() === 'unique symbol') {
      const type = SYMBOLS.get(node.name.getText());
      if (type === undefined)
        throw new Error(`add the current type of the symbol ${node.name.getText()} to SYMBOLS`);
      return ts.factory.updateVariableDeclaration(
        node,
        node.name,
        undefined,
        ts.factory.createTypeReferenceNode(type),
        undefined,
      );
    }
    return ts.visitEachChild(node, visit, context);
  };
  return ts.visitNode(file, visit);
};

const files = declarationFiles(checkout);
const bundle = await rollup({
  input: Object.fromEntries(
    [...entryPoints(checkout)].map(([entry, path]) => [fileOf(entry), path]),
  ),
  // An import of our own packages must resolve to the release. Left external, it would resolve to
  // the current code, and the type would be compared with itself.
  external: (id) => /^[^./]/.test(id) && !files.has(id),
  plugins: [{ name: 'own-packages', resolveId: (id) => files.get(id) }, dts()],
});
const { output } = await bundle.generate({
  format: 'es',
  entryFileNames: '[name].d.ts',
  chunkFileNames: ({ name }) => `shared/${name.replace(/\.d$/, '')}.d.ts`,
  minifyInternalExports: false,
  hoistTransitiveImports: false,
});
mkdirSync(join(out, 'shared'), { recursive: true });
for (const { fileName, code } of output) {
  const file = ts.createSourceFile('bundle.ts', code, ts.ScriptTarget.Latest, true);
  const [result] = ts.transform(file, [transformDeclarations]).transformed;
  writeFileSync(join(out, fileName), ts.createPrinter({ removeComments: true }).printFile(result));
}
