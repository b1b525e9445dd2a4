// Tests that scenarios round-trip through JSON and YAML and have one canonical serialization.

// @module-tag sampled

import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { stringify } from 'yaml';
import { FAULT_KINDS } from '../../../src/kvpaxos/testing/faults.ts';
import { DEFAULT_LIMITS, generateScenario } from '../../../src/lab/generate/generate.ts';
import { newGenerator } from '../../kvpaxos/plain-cases.ts';
import { formatScenario, parseScenario } from '../../../src/builtin/formats.ts';
import { readJson } from '../../../checker/src/text/json-parser.ts';
import { anyScenario } from './arbitrary.ts';
import { runs } from '../../support/runs.ts';

/** Returns a deep copy with the keys of every object in reverse order. */
function reverseKeys(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(reverseKeys);
  if (typeof value !== 'object' || value === null) return value;
  const members = Object.entries(value).map(([key, member]) => [key, reverseKeys(member)] as const);
  return Object.fromEntries(members.reverse());
}

describe('scenario serialization', () => {
  it('round-trips any valid scenario', () => {
    fc.assert(
      fc.property(anyScenario, (scenario) => {
        expect(parseScenario(formatScenario(scenario), 'a.json')).toStrictEqual(scenario);
      }),
      { numRuns: runs(600) },
    );
  });

  it('round-trips control characters in keys', () => {
    const key = String.fromCharCode(...Array.from({ length: 160 }, (_, code) => code));
    const operation = { kind: 'get', key } as const;
    const clients = [{ operations: [{ afterMs: 0, operation }] }];
    const plain = generateScenario(
      newGenerator({ ...DEFAULT_LIMITS, replicas: 3, faults: [] }),
      7,
      0,
    );
    const scenario = { ...plain, clients };
    expect(parseScenario(formatScenario(scenario), 'a.json')).toStrictEqual(scenario);
  });

  it('writes the same text regardless of key order', { tags: 'slow' }, () => {
    fc.assert(
      fc.property(anyScenario, (scenario) => {
        const text = formatScenario(scenario);
        expect(formatScenario(reverseKeys(scenario) as typeof scenario)).toBe(text);
        expect(formatScenario(parseScenario(text, 'a.json'))).toBe(text);
      }),
      { numRuns: runs(400) },
    );
  });

  it('round-trips generated scenarios for clusters of 1 to 9 replicas', { tags: 'slow' }, () => {
    for (const replicas of [1, 3, 5, 9]) {
      const faults = FAULT_KINDS;
      const generator = newGenerator({ ...DEFAULT_LIMITS, replicas, faults });
      for (let index = 0; index < 50; index++) {
        const scenario = generateScenario(generator, 7, index);
        expect(parseScenario(formatScenario(scenario), 'a.json')).toStrictEqual(scenario);
      }
    }
  });

  it('accepts kvpaxos-only fields in a custom system scenario for backward compatibility', () => {
    const localRead = { operation: { kind: 'get', key: 'x' }, read: 'here' };
    const text = JSON.stringify({
      format: 'linlab/system-scenario@1',
      replicas: 3,
      clients: [{ operations: [localRead] }],
      overrides: [{ kind: 'election-jitter', replica: 0, timeout: 0, ms: 5 }],
      progressBy: 'quorum',
    });
    const scenario = parseScenario(text, 'a.json');
    expect(scenario).toMatchObject({
      progressBy: 'quorum',
      clients: [{ operations: [localRead] }],
    });
    expect(parseScenario(formatScenario(scenario), 'a.json')).toStrictEqual(scenario);
  });

  it('writes fields in schema order, with `cluster` before `clients`', () => {
    const text = `{
  "format": "linlab/scenario@1",
  "replicas": 3,
  "cluster": { "spares": 1, "settings": { "reads": "lease", "leaseMs": 90 }, "clocksPerMille": [0, -50] },
  "clients": [
    {
      "pipeline": 2,
      "operations": [
        { "afterMs": 0, "operation": { "kind": "get", "key": "x" }, "read": "here" }
      ]
    }
  ],
  "faults": [
    { "kind": "reconfigure", "change": { "kind": "set", "voters": [0, 3] }, "atMs": 5, "forMs": 9 },
    { "kind": "transfer", "to": 1, "atMs": 5, "forMs": 9 },
    { "kind": "damage", "target": "leader", "atMs": 5, "forMs": 9 }
  ],
  "noise": null,
  "seed": 0,
  "overrides": [],
  "progressWithinMs": 500,
  "progressBy": "quorum"
}
`;
    expect(formatScenario(parseScenario(text, 'a.json'))).toBe(text);
  });

  it('parses any valid scenario from YAML', { tags: 'slow' }, () => {
    // YAML can hold only well-formed Unicode without control characters.
    const isPlain = /^[^\p{Surrogate}\u0000-\u0008\u000b-\u001f\u007f]*$/u;
    fc.assert(
      fc.property(anyScenario, (scenario) => {
        const text = stringify(scenario);
        fc.pre(isPlain.test(text));
        expect(parseScenario(text, 'a.yaml')).toStrictEqual(scenario);
      }),
      { numRuns: runs(200) },
    );
  });

  it('writes each operation, fault and override on its own line', () => {
    const text = `{
  "format": "linlab/scenario@1",
  "name": "lost reply",
  "replicas": 3,
  "clients": [
    {
      "operations": [
        { "afterMs": 100, "operation": { "kind": "append", "key": "x", "value": "a" } },
        { "afterMs": 10, "operation": { "kind": "get", "key": "x" } }
      ]
    },
    { "operations": [] }
  ],
  "faults": [
    { "kind": "partition", "shape": { "kind": "groups", "groups": [[0, 1], [2]] }, "atMs": 0, "forMs": 50 }
  ],
  "noise": null,
  "seed": 0,
  "overrides": [
    { "kind": "drop", "from": "r0", "to": "c0", "message": "reply", "about": "c0/1", "occurrence": 0 }
  ],
  "progressWithinMs": null,
  "provenance": { "seed": 7, "case": 12 }
}
`;
    expect(formatScenario(parseScenario(text, 'a.json'))).toBe(text);
  });

  it('fills in defaults for omitted fields', () => {
    const text = `# yaml-language-server: $schema=scenario.schema.json
format: linlab/scenario@1
replicas: 3
clients:
  - operations:
      - operation: { kind: put, key: x, value: "1" }
`;
    expect(parseScenario(text, 'a.yaml')).toStrictEqual({
      format: 'linlab/scenario@1',
      replicas: 3,
      clients: [{ operations: [{ afterMs: 0, operation: { kind: 'put', key: 'x', value: '1' } }] }],
      faults: [],
      noise: null,
      seed: 0,
      overrides: [],
      progressWithinMs: null,
    });
  });

  it('ignores a $schema field and a byte-order mark', () => {
    const bare = '{"format":"linlab/scenario@1","replicas":1,"clients":[]}';
    const withBomAndSchema = `\ufeff{"$schema":"x.json",${bare.slice(1)}`;
    expect(parseScenario(withBomAndSchema, 'a.json')).toStrictEqual(parseScenario(bare, 'a.json'));
    expect(parseScenario(withBomAndSchema, 'no-ending')).toStrictEqual(
      parseScenario(bare, 'a.json'),
    );
  });
});

describe('the JSON reader', () => {
  it('agrees with JSON.parse on every value', () => {
    fc.assert(
      fc.property(fc.json({ stringUnit: 'binary' }), (text) => {
        expect(readJson(text)).toMatchObject({ value: JSON.parse(text) as unknown });
      }),
    );
  });

  it('rejects the same malformed input as JSON.parse', () => {
    const corruptedJson = fc
      .tuple(fc.json(), fc.nat(), fc.constantFrom('', '"', ',', '}', ']', '\\', '01', '\n', "'"))
      .map(([text, at, bad]) => {
        const index = at % (text.length + 1);
        return text.slice(0, index) + bad + text.slice(index + 1);
      });
    const isJson = (text: string): boolean => {
      try {
        JSON.parse(text);
        return true;
      } catch {
        return false;
      }
    };
    fc.assert(
      fc.property(corruptedJson, (text) => {
        const result = readJson(text);
        fc.pre(!('expected' in result && result.expected === 'unique keys'));
        expect('value' in result).toBe(isJson(text));
      }),
      { numRuns: runs(2000) },
    );
  });

  it('records the offset of every key and value', () => {
    const text = '{ "a": [1, {"b": "x"}] }';
    const result = readJson(text, { tracksOffsets: true });
    if (!('value' in result)) throw new Error('expected readJson to accept the text');
    const offsets = [...result.offsets.values()].flatMap((members) => [...members]);
    const excerpts = offsets.map(([name, { key, value }]) => [name, text.slice(key, value + 1)]);
    expect(excerpts).toStrictEqual([
      ['a', '"a": ['],
      ['0', '1'],
      ['1', '{'],
      ['b', '"b": "'],
    ]);
  });

  it('parses several megabytes of text', () => {
    const long = JSON.stringify({ a: 'x\n'.repeat(3_000_000) });
    expect(readJson(long)).toMatchObject({ start: 0 });
  });
});
