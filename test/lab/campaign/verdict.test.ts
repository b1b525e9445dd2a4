import { expect, it } from 'vitest';
import { campaignVerdict } from '../../../src/lab/campaign/verdict.ts';
import type { Verdict } from '../../../src/lab/run/check-run.ts';
import { gapsFor } from '../../report/statistics.ts';

type Facts = Parameters<typeof campaignVerdict>[0];

const PASS: Facts = {
  system: 'store',
  host: 'sim',
  verdicts: { violation: 0, unknown: 0 },
  findings: [],
};

const saved = (verdict: Verdict, nearby?: Verdict) => ({
  corpus: [{ verdict, signature: null, nearby: nearby && { verdict: nearby, signature: null } }],
});
const stage = (changes: Partial<Facts>) => ({ deployed: [PASS, { ...PASS, ...changes }] });

const VIOLATION = { verdicts: { violation: 1, unknown: 0 } };
const UNDECIDED = { verdicts: { violation: 0, unknown: 1 } };
const ERROR = { error: 'no leader' };
const GAPS = { inconclusive: gapsFor('no overlap') };
const ALLOW = { allowInconclusive: true };

type Row = [name: string, changes: Partial<Facts>];

const PASSES: Row[] = [
  ['only passing cases', {}],
  ['empty lists', { corpus: [], deployed: [], inconclusive: [], missingShards: [] }],
  ['a saved scenario that passes', saved('linearizable')],
  ['a saved scenario whose variations pass', saved('linearizable', 'holds')],
  ['stages that pass', stage({})],
  ['missing evidence that it allows', { ...GAPS, ...ALLOW }],
  ['missing evidence in a stage that allows it', stage({ ...GAPS, ...ALLOW })],
  ['missing evidence in a stage, which the campaign allows', { ...stage(GAPS), ...ALLOW }],
];

const MISSING_EVIDENCE: Row[] = [
  ['missing evidence', GAPS],
  ['missing evidence that it forbids', { ...GAPS, allowInconclusive: false }],
  ['missing evidence in a stage', stage(GAPS)],
  ['missing evidence that only a stage allows', { ...GAPS, ...stage(ALLOW) }],
];

const UNKNOWNS: Row[] = [
  ['an undecided case', UNDECIDED],
  ['an error', ERROR],
  ['a missing shard', { missingShards: [2] }],
  ['an undecided saved scenario', saved('unknown')],
  ['an undecided saved scenario whose variations pass', saved('unknown', 'holds')],
  ['a saved scenario with undecided variations', saved('linearizable', 'unknown')],
  ['an undecided stage', stage(UNDECIDED)],
  ['an error in a stage', stage(ERROR)],
];

const VIOLATIONS: Row[] = [
  ['a violation without a finding', VIOLATION],
  ['a finding without a counted violation', { findings: [{}] }],
  ['a saved scenario that fails', saved('violation')],
  ['a saved scenario whose variation fails', saved('linearizable', 'violation')],
  ['an undecided saved scenario whose variation fails', saved('unknown', 'violation')],
  ['a violation in a stage', stage(VIOLATION)],
  ['a violation and an undecided case', { verdicts: { violation: 1, unknown: 1 } }],
];

const verdictWith = (...changes: Partial<Facts>[]) =>
  campaignVerdict(Object.assign({}, PASS, ...changes));

it.each(PASSES)('a campaign with %s passes', (_, changes) => {
  expect(verdictWith(changes)).toBe('linearizable');
});

it.each(MISSING_EVIDENCE)('a campaign with %s is undecided', (_, changes) => {
  expect(verdictWith(changes)).toBe('unknown');
});

it.each(UNKNOWNS)('a campaign with %s is undecided, even with allowInconclusive', (_, changes) => {
  expect([verdictWith(changes), verdictWith(changes, ALLOW)]).toEqual(['unknown', 'unknown']);
});

it.each(VIOLATIONS)('a campaign with %s fails, whatever else is undecided', (_, changes) => {
  expect(verdictWith(changes)).toBe('violation');
  for (const [name, other] of [...MISSING_EVIDENCE, ...UNKNOWNS])
    expect(verdictWith(other, changes), name).toBe('violation');
});
