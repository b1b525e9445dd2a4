// The project's own Oxlint rules.

/** Returns whether `[a, b] = [1, 2]` only pairs targets with values, as separate statements could. */
const isTuple = (targets, values) =>
  targets.type === 'ArrayPattern' &&
  values?.type === 'ArrayExpression' &&
  !values.elements.some((value) => value?.type === 'SpreadElement');

const noTuples = {
  meta: { messages: { tuple: 'Give each value a statement of its own.' } },
  create(context) {
    const textsOf = ({ elements }) =>
      elements.flatMap((element) => (element ? context.sourceCode.getText(element) : []));
    return {
      VariableDeclarator(node) {
        if (isTuple(node.id, node.init)) context.report({ node, messageId: 'tuple' });
      },
      AssignmentExpression(node) {
        if (!isTuple(node.left, node.right)) return;
        const targets = textsOf(node.left);
        // A swap would need a temporary variable.
        const isSwap = textsOf(node.right).some((value) => targets.includes(value));
        if (!isSwap) context.report({ node, messageId: 'tuple' });
      },
    };
  },
};

export default { meta: { name: 'linlab' }, rules: { 'no-tuples': noTuples } };
