import { expect, it } from 'vitest';
import { judgeUndefined } from '../../../src/systems/shared/missing-verdict.ts';

const judge = (source: string) =>
  judgeUndefined('rule', [['paid', Object.assign(() => {}, { toString: () => source })]]);

it.each([
  '({ order }) => order?.isPaid',
  '(nodes) => { nodes.every(isValid); }',
  '() => { /* assert(x) */ log("expect(x)"); }',
  '() => { console.assert(x); }',
  '() => { expectedTotal() === total; }',
  '() => { _.isEqual(a, b); }',
  'async () => { assert(response.ok); return order?.isPaid; }',
  'async () => { if (!response.ok) throw new Error(); return paid.get(id); }',
  '() => { if (!rows) throw new Error(); rows.every(isPaid); }',
  '() => { assert(rows); rows.forEach((row) => { if (!row) return false; }); }',
  'function () { [native code] }',
])('`undefined` from %s leaves the run undecided', (source) => {
  expect(judge(source).undecided).toContain('the rule "paid" returned undefined');
});

it.each([
  '() => assert(x)',
  'async "a name"({ ids }) { for (const id of ids) assert.equal(await f(id), 1); }',
  'function check() { if (!x) return; deepStrictEqual(a, b); }',
  '() => { if (!x) return true; expect(x).to.be.true; }',
  '() => { return Promise.all(ids.map(async (id) => { expect(id).toBe(1); })); }',
  '() => { x.should.be.true; }',
  '() => { if (x) throw new Error(import.meta.url); }',
  '() => { (0, __vite_ssr_import_0__.default)(x); }',
  '() => { strict_1.default.ok(list.map((x) => { return x.id; })); }',
])('`undefined` from %s is a pass', (source) => {
  expect(judge(source)).toEqual({});
});
