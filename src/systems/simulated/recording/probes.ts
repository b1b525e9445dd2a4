// Inserts a call before each statement of a module. V8's own coverage would reset the counters of the
// user's coverage tool, and cannot tell when a statement ran or whether its process was still alive.

import type { AnyNode } from 'acorn';
import { parse } from 'acorn';

/** The name of the function that a module with probes calls with the index of a statement. */
export const PROBE = '$probe';

/** A line and a column, counted from 1. */
type Position = readonly [line: number, column: number];

export interface ProbedCode {
  /** It has the same lines as the original. */
  readonly code: string;
  readonly statements: readonly Position[];
  /** Converts a column of `code` to that of the original. */
  readonly originalColumn: (line: number, column: number) => number;
}

interface Insertion {
  readonly offset: number;
  readonly line: number;
  readonly column: number;
  readonly text: string;
}

/** Compound statements need no probe of their own, and a loop must stay next to its label. */
const PROBED = /^(?:(?:Expression|Return|Throw|Break|Continue|If)Statement|VariableDeclaration)$/;
const BODIES = ['body', 'consequent', 'alternate'];

const isNode = (value: unknown): value is AnyNode => typeof Object(value).type === 'string';

/** Returns the text around the probe and after the node, or null if the node gets no probe. */
function wrapperOf(node: AnyNode, parent: AnyNode, field: string): readonly string[] | null {
  if (!BODIES.includes(field)) return null;
  // A compiler adds a function that merely returns a name for each export.
  if (parent.type === 'ArrowFunctionExpression')
    return /^(?:BlockStatement|Identifier|MemberExpression)$/.test(node.type)
      ? null
      : ['(', ',', ')'];
  if (!PROBED.test(node.type) || 'directive' in node) return null;
  return Array.isArray(Reflect.get(parent, field)) ? [';', ';', ''] : ['{', ';', '}'];
}

/** Throws a SyntaxError if the parser does not know some syntax in the body of a CommonJS module. */
export function insertProbes(original: string): ProbedCode {
  const statements: Position[] = [];
  const insertions: Insertion[] = [];
  const visit = (parent: AnyNode): void => {
    for (const [field, value] of Object.entries(parent)) {
      for (const node of [value].flat().filter(isNode)) {
        const [before, between = '', after = ''] = wrapperOf(node, parent, field) ?? [];
        const { start, end } = node.loc as NonNullable<AnyNode['loc']>;
        if (before !== undefined) {
          const text = `${before}${PROBE}(${String(statements.length)})${between}`;
          insertions.push({ ...start, offset: node.start, text });
          statements.push([start.line, start.column + 1]);
        }
        visit(node);
        if (after !== '') insertions.push({ ...end, offset: node.end, text: after });
      }
    }
  };
  visit(parse(original, { ecmaVersion: 'latest', sourceType: 'commonjs', locations: true }));
  insertions.sort((left, right) => left.offset - right.offset);
  const parts = insertions.map(
    ({ offset, text }, nth) => original.slice(insertions[nth - 1]?.offset, offset) + text,
  );
  return {
    code: parts.join('') + original.slice(insertions.at(-1)?.offset),
    statements,
    originalColumn: (line, column) =>
      insertions.reduce(
        (rest, each) =>
          each.line === line && each.column + each.text.length < rest
            ? rest - each.text.length
            : rest,
        column,
      ),
  };
}
