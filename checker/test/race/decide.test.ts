import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { loadAccepted, migrateEntry } from '../../src/race/outcome/accepted.ts';
import type { Facts, Policy } from '../../src/race/outcome/decide.ts';
import { decide } from '../../src/race/outcome/decide.ts';
import type { Harm, Signature } from '../../src/race/outcome/signature.ts';
import { accepts } from '../../src/race/outcome/signature.ts';
import type { Code } from '../../src/race/outcome/unchecked.ts';

/** Each letter of `methods` is a call. */
const finding = (
  harm: Harm,
  methods: string,
  trigger: Signature['trigger'] = 'overlap',
  damage: string[] = ['x'],
) => ({
  harm,
  methods: methods.split(''),
  trigger,
  damage,
  causes: [],
});

const outcomeOf = (input: Partial<Facts<ReturnType<typeof finding>> & Policy>) =>
  decide(
    { findings: [], recognized: [], unchecked: [], ...input },
    { accepted: [], allowInconclusive: false, requiresData: false, ...input },
  );

describe('the outcome of a race', () => {
  it.each<[Code[], Partial<Policy>, string]>([
    [[], {}, 'passed'],
    [['limit:idle', 'unseen-writes'], {}, 'passed'],
    [['repeated-requests'], {}, 'inconclusive'],
    [['unseen-writes'], { requiresData: true }, 'inconclusive'],
    [['unfinished-pairs'], {}, 'partial'],
    [['unfinished-pairs', 'no-overlap'], {}, 'inconclusive'],
    [['no-overlap'], { allowInconclusive: true }, 'allowed'],
    [['no-overlap', 'aborted'], { allowInconclusive: true }, 'inconclusive'],
  ])('with %j and %j is %s, unless there is a new finding', (codes, policy, verdict) => {
    const input = { unchecked: codes.map((code) => ({ code })), ...policy };
    const findings = [finding('rejection', 'ab')];
    expect(outcomeOf(input).verdict).toBe(verdict);
    expect(
      outcomeOf({ ...input, recognized: findings, accepted: findings.map(migrateEntry) }).verdict,
    ).toBe(verdict);
    expect(outcomeOf({ ...input, findings }).verdict).toBe('failed');
  });

  it('ranks findings by harm, groups them by damage, and drops those that another explains', () => {
    const [rejection, hang] = [finding('rejection', 'rr'), finding('hang', 'xy')];
    const data = ['aa', 'ab'].map((methods) => finding('data', methods, 'overlap', ['a']));
    const findings = [
      rejection,
      finding('data', 'aac', 'overlap', ['a']),
      finding('result', 'ab'),
      hang,
      ...data,
    ];
    expect(outcomeOf({ findings }).groups).toEqual([data, [hang], [rejection]]);
  });

  it('reports other damage of the same calls separately', () => {
    const findings = ['x', 'y'].map((name) => finding('data', 'aa', 'overlap', [name]));
    expect(outcomeOf({ findings }).groups).toHaveLength(2);
  });

  it.each([
    ['the same finding', finding('result', 'ab'), true, true],
    ['one with a further call', finding('result', 'abc'), true, true],
    ['a milder one', finding('rejection', 'ab'), false, true],
    ['a more harmful one', finding('data', 'ab'), false, false],
    ['another harm of the same rank', finding('hang', 'ab'), false, false],
    ['another pair', finding('result', 'aa'), false, false],
    ['a sequential failure', finding('result', 'ab', 'sequence'), false, false],
  ])('with an accepted wrong result, new or of version 0.5, judges %s', (_, found, ...verdicts) => {
    const { damage, ...old } = finding('result', 'ab');
    expect(
      [{ ...old, damage }, old].map((entry) => accepts(migrateEntry(entry), found, 'x')),
    ).toEqual(verdicts);
  });

  it.each([
    [finding('data', 'aa'), true],
    [finding('data', 'ab', 'overlap', ['y']), false],
    [finding('data', 'a', 'fault'), false],
  ])('lets %j accept the damage x in a race of a and b: %s', (entry, verdict) => {
    expect(accepts(migrateEntry(entry), finding('data', 'ab'), 'x')).toBe(verdict);
  });

  it.each([
    ['the same calls', 'ab', 'b', true],
    ['another rival of the interrupted method', 'ac', 'a', true],
    ['a new method that the known one interrupts', 'ac', 'c', false],
    ['the former rival with itself', 'bb', 'b', false],
  ])('with accepted data damage, judges a race of %s', (_, methods, exposed, verdict) => {
    const entry = { ...finding('data', 'ab'), interrupted: ['a'] };
    expect(
      accepts(migrateEntry(entry), { ...finding('data', methods), exposed: [exposed] }, 'x'),
    ).toBe(verdict);
  });

  it('names the races of other methods that an entry of version 0.6 accepts', () => {
    const accepted = loadAccepted(join(import.meta.dirname, 'fixtures/0.6.0.accepted.json'));
    const other = finding('data', 'bb', 'overlap', ['stats.n']);
    const own = { ...other, methods: ['op', 'op'] };
    expect(accepted.map((entry) => accepts(entry, other, 'stats.n'))).toEqual([true]);
    expect(outcomeOf({ recognized: [own, other], accepted })).toMatchObject({
      verdict: 'passed',
      unrelated: [other],
    });
  });

  it('calls an entry obsolete if only a milder finding remains', () => {
    const [kept, fixed] = [finding('data', 'aa'), finding('data', 'bb', 'overlap', ['y'])];
    const recognized = [kept, finding('rejection', 'bb')];
    const accepted = [kept, fixed].map(migrateEntry);
    expect(outcomeOf({ recognized, accepted })).toMatchObject({
      accepted: [accepted[0]],
      obsolete: [accepted[1]],
    });
  });
});
