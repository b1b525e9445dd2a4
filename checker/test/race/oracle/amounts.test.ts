import { expect, it } from 'vitest';
import { Provenance } from '../../../src/race/engine/provenance.ts';
import { Amounts } from '../../../src/race/oracle/amounts.ts';
import { Ignored } from '../../../src/race/oracle/ignored.ts';
import { decodeChanges } from '../../../src/race/oracle/stored-data.ts';
import { Tolerance } from '../../../src/race/oracle/tolerance.ts';

function change(before: unknown, after: unknown) {
  const rows = { removed: [{ value: before }], added: [{ value: after }] };
  const table = { service: 'pg', name: 'accounts', isTable: true, idColumns: [], ...rows };
  return decodeChanges([table], new Provenance(), new Ignored());
}

const changesOf = (mismatches: ReturnType<Amounts['compare']>) =>
  mismatches.map(({ expected, actual }) => [expected.value, actual.value]);

it('compares an addition by its sum, although another method multiplies the field', () => {
  const amounts = new Amounts(new Tolerance());
  amounts.learn(['double'], change(100, 200), change(300, 600));
  amounts.learn(['add'], change(100, 170), change(300, 370));
  expect(changesOf(amounts.compare(['add', 'add'], change(100, 240), change(300, 370)))).toEqual([
    [140, 70],
  ]);
  expect(amounts.compare(['double', 'double'], change(100, 400), change(300, 1200))).toEqual([]);
});

it('compares the length of a text only if the calls keep the old text', () => {
  const amounts = new Amounts(new Tolerance());
  amounts.learn(['edit'], change('ab', 'cd'), change('ef', 'gh'));
  expect(amounts.compare(['edit'], change('ab', 'cd'), change('ef', 'ghi'))).toEqual([]);
  expect(changesOf(amounts.compare(['edit'], change('ab', 'ab..'), change('ef', 'ef.')))).toEqual([
    ['2 characters', '1 character'],
  ]);
});

it('leaves a field that `reset` restores to the comparison of the values', () => {
  const amounts = new Amounts(new Tolerance());
  amounts.learn(['add'], change(100, 170), change(100, 170));
  expect(amounts.compare(['add'], change(100, 240), change(100, 170))).toEqual([]);
});
