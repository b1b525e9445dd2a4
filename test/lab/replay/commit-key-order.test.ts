import { expect, it } from 'vitest';
import { formatScenario, parseScenario } from '../../../src/builtin/formats.ts';
import { withExpectation } from '../../../src/lab/run/record.ts';
import { simulateRecord } from '../../report/records.ts';
import { client, scenario } from '../../kvpaxos/contract/scenarios.ts';

const commit = { kind: 'commit', if: { y: null, x: null }, set: { x: 'a', y: 'b' } } as const;
const record = simulateRecord(scenario({ clients: [client([0, commit])] }), null, false);
const saved = formatScenario(withExpectation(record).scenario);

const reverseKeys = (text: string) =>
  JSON.stringify(JSON.parse(text), (_, value: object | null) =>
    value?.constructor === Object ? Object.fromEntries(Object.entries(value).reverse()) : value,
  );

const hashOf = (text: string) =>
  simulateRecord(parseScenario(text, 'saved.json'), null, false).traceHash;

it('a saved commit keeps its trace hash when a tool reorders the keys of the file', () => {
  expect(hashOf(reverseKeys(saved))).toBe(record.traceHash);
});

it('a file without a saved order runs its keys as they are written', () => {
  const text = formatScenario(record.scenario);
  expect(hashOf(text)).toBe(record.traceHash);
  expect(hashOf(reverseKeys(text))).not.toBe(record.traceHash);
});

it('a saved order does not undo an edit of the keys', () => {
  const { clients } = parseScenario(saved.replace('"x": "a"', '"z": "a"'), 'saved.json');
  expect(clients[0]?.operations[0]?.operation).toEqual({ ...commit, set: { z: 'a', y: 'b' } });
});
