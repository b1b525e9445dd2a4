// Examines a rule or invariant that has returned `undefined`. That is a pass after assertions, but it is
// also the value of `order?.isPaid` for a missing order, and of a function that lacks its `return`.

import type { AnyNode } from 'acorn';
import { parseExpressionAt } from 'acorn';
import type { RunOutcome } from '../../lab/run/outcome.ts';

type Check = (...args: never) => unknown;

/** Compilers rename an imported `assert` to `_assert` or to the `default` of a module. */
const ASSERTION =
  /(?<!console\.)(?<![a-z])(?:assert|expect(?!ed)|invariant)|(?:^|\.)(?:ok|fail|throws|rejects|ifError|default|(?:not|deep|strict)*equal)$/i;

const isNode = (value: unknown): value is AnyNode => typeof Object(value).type === 'string';

const isFunction = ({ type }: AnyNode): boolean => type.includes('Function');

function* descendantsOf(node: AnyNode, entersFunctions: boolean): Generator<AnyNode> {
  for (const child of (Object.values(node).flat() as unknown[]).filter(isNode)) {
    yield child;
    if (entersFunctions || !isFunction(child)) yield* descendantsOf(child, entersFunctions);
  }
}

/** Returns the dotted names in an expression such as `expect(a).to.equal`, without its arguments. */
function pathOf(node: AnyNode | undefined): string {
  if (node?.type === 'MemberExpression') return `${pathOf(node.object)}.${pathOf(node.property)}`;
  if (node?.type === 'CallExpression') return pathOf(node.callee);
  if (node?.type === 'SequenceExpression') return pathOf(node.expressions.at(-1));
  return node?.type === 'Identifier' ? node.name : '';
}

const isAssertion = (node: AnyNode): boolean =>
  node.type === 'ThrowStatement' ||
  (node.type === 'CallExpression' && ASSERTION.test(pathOf(node))) ||
  (node.type === 'MemberExpression' && pathOf(node.property) === 'should');

const hasAssertion = (node: AnyNode): boolean => [...descendantsOf(node, true)].some(isAssertion);

/** Recognizes a statement such as `rows.every(isPaid);`, or a `forEach` whose callback returns false. */
function discardsVerdict(node: AnyNode): boolean {
  if (node.type !== 'ExpressionStatement' || hasAssertion(node)) return false;
  const { expression } = node;
  if (expression.type === 'BinaryExpression') return true;
  const isFalse = (inner: AnyNode): boolean =>
    inner.type === 'ReturnStatement' &&
    inner.argument?.type === 'Literal' &&
    inner.argument.value === false;
  const path = pathOf(expression);
  return (
    /\.(?:every|some|includes|has)$/.test(path) ||
    (path.endsWith('.forEach') && [...descendantsOf(node, true)].some(isFalse))
  );
}

/** Returns undefined if the source is not available, as for a bound function. */
function parseFunction(check: Check): AnyNode | undefined {
  const options = {
    ecmaVersion: 'latest',
    allowImportExportEverywhere: true,
    checkPrivateFields: false,
  } as const;
  // The source of a method is valid only inside an object.
  for (const source of [`[${String(check)}]`, `{${String(check)}}`]) {
    try {
      return [...descendantsOf(parseExpressionAt(source, 0, options), false)].find(isFunction);
    } catch {
      continue;
    }
  }
  return undefined;
}

/** A function that returns a computed value means it as the verdict, even if it has assertions too. */
function reliesOnAssertions(check: Check): boolean {
  const root = parseFunction(check);
  if (root === undefined || !hasAssertion(root)) return false;
  if ([...descendantsOf(root, true)].some(discardsVerdict)) return false;
  return [...descendantsOf(root, false)].every(
    (node) =>
      node.type !== 'ReturnStatement' ||
      !node.argument ||
      node.argument.type === 'Literal' ||
      pathOf(node.argument) === 'undefined' ||
      (node.argument.type === 'UnaryExpression' && node.argument.operator === 'void') ||
      hasAssertion(node),
  );
}

const examined = new WeakMap<Check, boolean>();

/** Takes the checks that have returned `undefined`, by name. The run needs assertions to explain that. */
export function judgeUndefined(
  kind: 'rule' | 'invariant',
  checks: Iterable<readonly [string, Check]>,
): Pick<RunOutcome, 'undecided'> {
  for (const [name, check] of checks) {
    if (!examined.has(check)) examined.set(check, reliesOnAssertions(check));
    if (examined.get(check)) continue;
    const remedy = `Make \`${kind}s["${name}"]\` return a boolean, as in \`return order?.isPaid === true\`. If a helper makes its assertions, end it with \`return true\``;
    return {
      undecided: `the ${kind} "${name}" returned undefined, so it may have checked nothing. ${remedy}`,
    };
  }
  return {};
}
