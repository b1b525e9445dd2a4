// Tests how a run report describes messages, rule results and anomalies.

import { readdirSync, readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { describeAnomaly } from '../../src/report/report.ts';
import { replicaId } from '../../src/kvpaxos/protocol/ids.ts';
import { showMessage } from '../../src/kvpaxos/report/panels/message-descriptions.ts';
import { describeRuleDifference } from '../../src/kvpaxos/report/panels/rule-results.ts';

describe('description of a nack message', () => {
  const ballot = { round: 2, replica: replicaId(1) };

  it('names the higher ballot that was promised', () => {
    const promised = { round: 3, replica: replicaId(0) };
    expect(showMessage({ kind: 'nack', ballot, promised })).toBe(
      'Rejected ballot 2.1: already promised the higher ballot 3.0',
    );
  });

  it('cites a lease or a newer configuration when no higher ballot was promised', () => {
    const promised = { round: 1, replica: replicaId(0) };
    expect(showMessage({ kind: 'nack', ballot, promised })).toBe(
      'Rejected ballot 2.1: a lease or a newer configuration forbids it; the promised ballot is 1.0',
    );
  });
});

describe('describeRuleDifference', () => {
  it('formats a number as a replica only for rules that return a replica', () => {
    expect(describeRuleDifference({ rule: 'voterFor', answer: 99, other: 1 })).toEqual({
      rule: 'voterFor',
      mine: 'a replica that does not exist',
      expected: 'r1',
    });
    expect(describeRuleDifference({ rule: 'leaseLastsMs', answer: 99, other: 1 }).mine).toBe('99');
  });
});

describe('describeAnomaly', () => {
  const directory = new URL('../../checker/src/explain/', import.meta.url);
  const files = readdirSync(directory, { recursive: true, encoding: 'utf8' });
  const sources = files
    .filter((file) => file.endsWith('.ts'))
    .map((file) => readFileSync(new URL(file, directory), 'utf8'));
  const names = sources.flatMap((text) =>
    [...text.matchAll(/(?:anomaly: |return |[?:] )'([a-z]+(?:-[a-z]+)+)'/g)].map(
      ([, name = '']) => name,
    ),
  );

  // Strings in `case` labels are internal reason codes, not anomaly names.
  const reasons = sources.flatMap((text) => text.match(/(?<=case ')[\w-]+/g) ?? []);

  it.each([...new Set(names)].filter((name) => !reasons.includes(name)))(
    'has a specific description for the checker anomaly %s',
    (name) => {
      expect(describeAnomaly(name)).not.toBe('was not linearizable');
    },
  );
});
