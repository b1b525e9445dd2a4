// Generates one-line mutations of a source file. Each negates a condition, swaps an operator, flips
// a boolean literal or deletes a statement.

import ts from 'typescript';

export interface Edit {
  /** The edit replaces the characters from `start` up to `end` with `text`. */
  readonly start: number;
  readonly end: number;
  readonly text: string;
}

const OPERATOR_REPLACEMENTS: ReadonlyMap<ts.SyntaxKind, string> = new Map([
  [ts.SyntaxKind.LessThanToken, '<='],
  [ts.SyntaxKind.LessThanEqualsToken, '<'],
  [ts.SyntaxKind.GreaterThanToken, '>='],
  [ts.SyntaxKind.GreaterThanEqualsToken, '>'],
  [ts.SyntaxKind.EqualsEqualsEqualsToken, '!=='],
  [ts.SyntaxKind.ExclamationEqualsEqualsToken, '==='],
  [ts.SyntaxKind.AmpersandAmpersandToken, '||'],
  [ts.SyntaxKind.BarBarToken, '&&'],
  [ts.SyntaxKind.PlusToken, '-'],
  [ts.SyntaxKind.MinusToken, '+'],
]);

/**
 * These calls are not mutated, because they only record coverage or abort a run that has already
 * failed.
 */
const DIAGNOSTIC_CALLS = new Set(['recordCoverage', 'assert', 'unreachable']);

const isDiagnosticCall = (node: ts.Node): boolean =>
  ts.isCallExpression(node) &&
  ts.isIdentifier(node.expression) &&
  DIAGNOSTIC_CALLS.has(node.expression.text);

/** Returns the mutation for a syntax node, or null if that kind of node is not mutated. */
function mutateNode(node: ts.Node, source: ts.SourceFile): Edit | null {
  const replace = (target: ts.Node, text: string): Edit => ({
    start: target.getStart(source),
    end: target.getEnd(),
    text,
  });
  if (ts.isBinaryExpression(node)) {
    const replacement = OPERATOR_REPLACEMENTS.get(node.operatorToken.kind);
    return replacement === undefined ? null : replace(node.operatorToken, replacement);
  }
  if (ts.isIfStatement(node)) {
    return replace(node.expression, `!(${node.expression.getText(source)})`);
  }
  if (ts.isExpressionStatement(node)) return replace(node, ';');
  if (node.kind === ts.SyntaxKind.TrueKeyword) return replace(node, 'false');
  if (node.kind === ts.SyntaxKind.FalseKeyword) return replace(node, 'true');
  return null;
}

/** Returns every mutation of a file, in source order. */
export function listEdits(text: string): Edit[] {
  const source = ts.createSourceFile('x.ts', text, ts.ScriptTarget.Latest, true);
  const edits: Edit[] = [];
  const visit = (node: ts.Node): void => {
    if (ts.isTypeNode(node) || ts.isImportDeclaration(node) || isDiagnosticCall(node)) return;
    if (ts.isExpressionStatement(node) && isDiagnosticCall(node.expression)) return;
    const edit = mutateNode(node, source);
    if (edit !== null) edits.push(edit);
    ts.forEachChild(node, visit);
  };
  visit(source);
  return edits.sort((left, right) => left.start - right.start || right.end - left.end);
}

export const applyEdit = (text: string, { start, end, text: replacement }: Edit): string =>
  text.slice(0, start) + replacement + text.slice(end);
