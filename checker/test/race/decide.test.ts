import { describe, expect, it } from 'vitest';
import type { Facts, Policy } from '../../src/race/outcome/decide.ts';
import { decide } from '../../src/race/outcome/decide.ts';
import type { Harm, Signature } from '../../src/race/outcome/signature.ts';
import type { Code } from '../../src/race/outcome/unchecked.ts';

/** Each letter of `methods` is a call. */
const finding = (
  harm: Harm,
  methods: string,
  trigger: Signature['trigger'] = 'overlap',
  causes: string[] = [],
) => ({
  harm,
  methods: methods.split(''),
  trigger,
  causes,
});

const outcomeOf = (input: Partial<Facts<ReturnType<typeof finding>> & Policy>) =>
  decide(
    { findings: [], recognized: [], unchecked: [], ...input },
    { accepted: [], allowInconclusive: false, requiresData: false, ...input },
  );

describe('the outcome of a race', () => {
  it.each<[Code[], Partial<Policy>, string]>([
    [[], {}, 'passed'],
    [['no-results', 'limit:idle', 'unseen-writes'], {}, 'passed'],
    [['unseen-writes'], { requiresData: true }, 'inconclusive'],
    [['unfinished-pairs'], {}, 'partial'],
    [['unfinished-pairs', 'no-overlap'], {}, 'inconclusive'],
    [['no-overlap'], { allowInconclusive: true }, 'allowed'],
    [['no-overlap', 'aborted'], { allowInconclusive: true }, 'inconclusive'],
  ])('with %j and %j is %s, unless there is a new finding', (codes, policy, verdict) => {
    const input = { unchecked: codes.map((code) => ({ code })), ...policy };
    const findings = [finding('rejection', 'ab')];
    expect(outcomeOf(input).verdict).toBe(verdict);
    expect(outcomeOf({ ...input, findings, accepted: findings }).verdict).toBe(verdict);
    expect(outcomeOf({ ...input, findings }).verdict).toBe('failed');
  });

  it('ranks findings by harm, groups them by cause, and drops those that another explains', () => {
    const [rejection, hang] = [finding('rejection', 'rr'), finding('hang', 'xy')];
    const data = ['aa', 'ab'].map((methods) => finding('data', methods, 'overlap', ['a']));
    const findings = [rejection, finding('data', 'aac'), finding('result', 'ab'), hang, ...data];
    expect(outcomeOf({ findings }).groups).toEqual([data, [hang], [rejection]]);
  });

  it.each([
    ['the same finding', finding('result', 'ab'), 'passed'],
    ['one with a further call', finding('result', 'abc'), 'passed'],
    ['a milder one', finding('rejection', 'ab'), 'passed'],
    ['a more harmful one', finding('data', 'ab'), 'failed'],
    ['another harm of the same rank', finding('hang', 'ab'), 'failed'],
    ['another pair', finding('result', 'aa'), 'failed'],
    ['a sequential failure', finding('result', 'ab', 'sequence'), 'failed'],
  ])('with an accepted wrong result judges %s', (_, found, verdict) => {
    expect(outcomeOf({ findings: [found], accepted: [finding('result', 'ab')] }).verdict).toBe(
      verdict,
    );
  });

  it.each([finding('data', 'aa'), finding('data', 'a', 'fault')])(
    'does not let %j hide a race of a and b',
    (entry) => {
      expect(outcomeOf({ findings: [finding('data', 'ab')], accepted: [entry] }).verdict).toBe(
        'failed',
      );
    },
  );

  it('calls an entry obsolete if only a milder finding remains', () => {
    const [kept, fixed] = [finding('data', 'aa'), finding('data', 'bb')];
    const recognized = [kept, finding('rejection', 'bb')];
    expect(outcomeOf({ recognized, accepted: [kept, fixed] })).toMatchObject({
      accepted: [kept],
      obsolete: [fixed],
    });
  });
});
