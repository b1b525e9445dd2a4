// Compiles many mutations into one source file, each behind a run-time switch (Untch, Offutt and
// Harrold, Mutation Analysis Using Mutant Schemata, 1993). Compiling each mutant separately would
// take longer than a short search.

import ts from 'typescript';
import type { Edit } from './edits.ts';
import { applyEdit } from './edits.ts';

/**
 * The name of the global function that each mutation site calls to test whether its mutation is
 * active.
 */
export const IS_CHANGED = 'isChanged';

export interface NumberedEdit extends Edit {
  readonly number: number;
}

interface Site {
  readonly start: number;
  readonly end: number;
  readonly change: NumberedEdit;
  readonly isStatement: boolean;
}

const isOperation = (node: ts.Node): node is ts.BinaryExpression =>
  ts.isBinaryExpression(node) && node.operatorToken.kind < ts.SyntaxKind.FirstAssignment;

/**
 * Returns the source range that a switch must wrap. A replacement operator may have a different
 * precedence, so its range covers the whole enclosing chain of binary operators.
 */
function siteOf(source: ts.SourceFile, change: NumberedEdit): Site {
  let { start, end } = change;
  const visit = (node: ts.Node, chain: ts.Node | null): void => {
    const outermost = isOperation(node) ? (chain ?? node) : null;
    if (isOperation(node) && node.operatorToken.getStart(source) === change.start) {
      [start, end] = [(outermost ?? node).getStart(source), (outermost ?? node).getEnd()];
    }
    ts.forEachChild(node, (child) => visit(child, outermost));
  };
  visit(source, null);
  return { start, end, change, isStatement: change.text === ';' };
}

export function withSwitches(text: string, changes: readonly NumberedEdit[]): string {
  const source = ts.createSourceFile('x.ts', text, ts.ScriptTarget.Latest, true);
  const sites = changes.map((change) => siteOf(source, change));
  sites.sort((left, right) => left.start - right.start || right.end - left.end);
  /**
   * Returns a range of the source in which each mutation is behind a run-time switch. Removes the
   * mutations that it handles from `sites`.
   */
  const instrumentRange = (from: number, to: number): string => {
    const [site] = sites;
    if (site === undefined || site.start >= to) return text.slice(from, to);
    sites.shift();
    const { start, end, change, isStatement } = site;
    const isOn = `${IS_CHANGED}(${String(change.number)})`;
    const original = instrumentRange(start, end);
    const relativeEdit = { ...change, start: change.start - start, end: change.end - start };
    const mutated = applyEdit(text.slice(start, end), relativeEdit);
    const conditional = isStatement
      ? `{ if (!${isOn}) ${original} }`
      : `(${isOn} ? (${mutated}) : (${original}))`;
    return text.slice(from, start) + conditional + instrumentRange(end, to);
  };
  return instrumentRange(0, text.length);
}
