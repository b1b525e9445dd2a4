// An error about an invalid file must give the file, line, column, field and expected value.

import { describe, expect, it } from 'vitest';
import { InputError } from '../../../src/base/input-error.ts';
import { findClosestName } from '../../../checker/src/base/nearest.ts';
import { parseScenario } from '../../../src/builtin/formats.ts';

function parseError(text: string, fileName: string): InputError {
  try {
    parseScenario(text, fileName);
  } catch (error) {
    if (error instanceof InputError) return error;
    throw error;
  }
  throw new Error('expected parseScenario to reject the file');
}

const errorLines = (text: string, fileName: string): string[] =>
  parseError(text, fileName).message.split('\n');

const YAML = `format: linlab/scenario@1
replicas: 3
clients:
  - operations:
      - operation: { kind: put, key: x, value: "1" }
faults:
  - { kind: crash, target: leader, atMs: 1, forMs: 5 }
`;
const JSON_TEXT = `{
  "format": "linlab/scenario@1",
  "replicas": 3,
  "clients": []
}
`;

describe('errors in a YAML scenario', () => {
  it('suggests the closest fault kind for a misspelled one', () => {
    expect(errorLines(`${YAML}  - kind: prtition\n`, 'scenario.yaml')).toStrictEqual([
      'scenario.yaml:8:11: faults.1.kind: expected one of partition, crash, tear, damage, wipe, disk-full, upgrade, reconfigure, transfer, pause, drop, delay, duplicate, reorder, wrong-folder, second-start, change-settings, move, diverge; got "prtition"; did you mean "partition"?',
    ]);
  });

  it('suggests the closest field name for a misspelled one', () => {
    const text = YAML.replace('replicas', 'replcas');
    expect(errorLines(text, 's.yaml')).toStrictEqual([
      's.yaml:2:1: replcas: unknown field; did you mean "replicas"?',
    ]);
  });

  it('lists the valid fields if no name resembles an unknown field', () => {
    const text = YAML.replace('value: "1"', 'value: "1", colour: red');
    expect(errorLines(text, 's.yaml')).toStrictEqual([
      's.yaml:5:53: clients.0.operations.0.operation.colour: unknown field; expected one of kind, key, value',
    ]);
  });

  it('suggests quoting a number where a string is required', () => {
    expect(errorLines(YAML.replace('"1"', '1'), 's.yaml')).toStrictEqual([
      's.yaml:5:48: clients.0.operations.0.operation.value: expected a string; got 1 (quote it)',
    ]);
  });

  it('rejects an out-of-range or misspelled fault target', () => {
    expect(errorLines(YAML.replace('leader', '3'), 's.yaml')).toStrictEqual([
      's.yaml:7:28: faults.0.target: expected a replica index less than the cluster size of 3; got 3',
    ]);
    expect(errorLines(YAML.replace('leader', 'laeder'), 's.yaml')).toStrictEqual([
      `s.yaml:7:28: faults.0.target: expected a replica index from 0 to 99, leader, old-leader, follower, or event; got "laeder"; did you mean "leader"?`,
    ]);
  });

  it('rejects a replica that appears in two partition groups', () => {
    const shape = 'shape: { kind: groups, groups: [[0, 1], [1, 2]] }';
    const text = YAML.replace('kind: crash, target: leader', `kind: partition, ${shape}`);
    expect(errorLines(text, 's.yaml')).toStrictEqual([
      's.yaml:7:65: faults.0.shape.groups.1.0: expected each replica to appear in at most one group; got 1',
    ]);
  });

  it('rejects a duplicate key', () => {
    expect(errorLines(`${YAML}seed: 1\nseed: 2\n`, 's.yaml')).toStrictEqual([
      's.yaml:9:1: not valid YAML: Map keys must be unique',
    ]);
  });

  it('rejects a truncated or wrongly indented file', () => {
    expect(errorLines(YAML.slice(0, YAML.indexOf('"1"') + 2), 's.yaml')).toStrictEqual([
      's.yaml:5:50: not valid YAML: Missing closing "quote',
      's.yaml:5:50: not valid YAML: Flow map in block collection must be sufficiently indented and end with a }',
    ]);
    expect(errorLines('format: linlab/scenario@1\n replicas: 3\n', 's.yml')[0]).toMatch(
      /^s\.yml:\d:\d+: not valid YAML: /,
    );
  });

  it('rejects a file that contains only a comment', () => {
    expect(errorLines('# later\n', 's.yaml')).toStrictEqual([
      's.yaml:1:1: expected an object; got null',
    ]);
  });

  it('rejects an alias without an anchor', () => {
    expect(errorLines('a: *nobody\n', 's.yaml')).toStrictEqual([
      's.yaml:1:1: not valid YAML: Unresolved alias (the anchor must be set before the alias): nobody',
    ]);
  });

  it('rejects aliases that expand exponentially', () => {
    const bomb = Array.from({ length: 9 }, (_, level) => {
      const inner =
        level === 0
          ? 'x'
          : Array(9)
              .fill(`*a${String(level - 1)}`)
              .join(', ');
      return `a${String(level)}: &a${String(level)} [${inner}]`;
    });
    expect(errorLines(bomb.join('\n'), 's.yaml')).toStrictEqual([
      's.yaml:1:1: not valid YAML: Excessive alias count indicates a resource exhaustion attack',
    ]);
  });
});

describe('errors in a JSON scenario', () => {
  it('rejects a truncated file', () => {
    expect(errorLines(JSON_TEXT.slice(0, 50), 's.json')).toStrictEqual([
      's.json:3:16: expected "," or "}"; got the end of the file',
    ]);
  });

  it('rejects a duplicate key', () => {
    const text = JSON_TEXT.replace('"clients": []', '"replicas": 5');
    expect(errorLines(text, 's.json')).toStrictEqual([
      's.json:4:3: expected unique keys; got "replicas" a second time',
    ]);
  });

  it('rejects JSON5 and YAML syntax', () => {
    expect(errorLines(JSON_TEXT.replace('[]', '[],'), 's.json')).toStrictEqual([
      's.json:5:1: expected a key in double quotes; got "}"',
    ]);
    expect(errorLines(JSON_TEXT.replace('{', '{ // mine'), 's.json')).toStrictEqual([
      's.json:1:3: expected a key in double quotes; got "/"',
    ]);
    expect(errorLines(YAML, 's.json')).toStrictEqual([
      's.json:1:1: expected a value; got "format"',
    ]);
  });

  it('reports every out-of-range number', () => {
    const text = JSON_TEXT.replace('3', '12').replace('[]', '[], "seed": 1e300, "noise": 0.5');
    expect(errorLines(text, 's.json')).toStrictEqual([
      's.json:3:15: replicas: expected a whole number from 1 to 9; got 12',
      's.json:4:26: seed: expected a whole number of at least 0; got 1e+300',
      's.json:4:42: noise: expected an object; got 0.5',
    ]);
  });

  it('reports every missing field', () => {
    expect(errorLines('\n{"format": "linlab/scenario@1"}', 's.json')).toStrictEqual([
      's.json:2:1: replicas: expected a whole number from 1 to 9; got nothing',
      's.json:2:1: clients: expected a list of at most 1000 clients; got nothing',
    ]);
  });

  it('rejects a message override with an invalid `to` and a negative `occurrence`', () => {
    const override = { kind: 'drop', from: 'r9', to: 'x1', message: 'accept', about: '' };
    const text = JSON_TEXT.replace(
      '[]',
      `[], "overrides": [${JSON.stringify({ ...override, occurrence: -1 })}]`,
    );
    expect(errorLines(text, 's.json')).toStrictEqual([
      's.json:4:64: overrides.0.to: expected a replica or client, such as r0 or c0; got "x1"',
      's.json:4:112: overrides.0.occurrence: expected a whole number of at least 0; got -1',
    ]);
  });

  it('reports only the format mismatch for a file in another format', () => {
    expect(errorLines('{"format": "linlab/run@1", "steps": 5}', 's.json')).toStrictEqual([
      's.json:1:12: format: expected "linlab/scenario@1"; got "linlab/run@1"',
    ]);
  });

  it('rejects empty, binary and too deeply nested files', () => {
    expect(errorLines(' \n', 's.json')).toStrictEqual([
      's.json:1:1: expected some content; got an empty file',
    ]);
    expect(errorLines('PK\u0003\u0004', 's.json')).toStrictEqual([
      's.json:1:3: expected text in UTF-8; got the byte 0x03',
    ]);
    expect(errorLines('\ufffd\ufffd"', 's.json')).toStrictEqual([
      's.json:1:1: expected a value; got "\ufffd"',
    ]);
    expect(errorLines('['.repeat(100_000), 's.json')).toStrictEqual([
      's.json:1:202: expected nesting of at most 200 levels; got "["',
    ]);
    expect(errorLines('['.repeat(100_000), 's.yaml')).toStrictEqual([
      's.yaml:1:201: expected nesting of at most 200 levels',
    ]);
  });

  it('lists ten problems and counts the rest', () => {
    const text = JSON_TEXT.replace('[]', `[${Array(25).fill('1').join(',')}]`);
    const lines = errorLines(text, 's.json');
    expect(lines).toHaveLength(11);
    expect(lines[9]).toBe('s.json:4:33: clients.9: expected an object; got 1');
    expect(lines[10]).toBe('s.json: … and 15 more');
  });

  it('reports a field that every item lacks once', () => {
    const text = JSON_TEXT.replace('[]', `[${Array(25).fill('{}').join(',')}]`);
    expect(errorLines(text, 's.json')).toEqual([
      's.json:4:15: clients.0.operations: expected a list; got nothing (also in 24 more places)',
    ]);
  });
});

describe('errors in cluster settings', () => {
  /** Returns the error lines for a scenario with the given `cluster` field. */
  const clusterErrors = (cluster: string): string[] =>
    errorLines(YAML.replace('replicas: 3\n', `replicas: 3\ncluster: ${cluster}\n`), 's.yaml');

  it.each([
    ['{ spares: 4 }', '3:20: cluster.spares: expected a whole number from 0 to 3; got 4'],
    [
      '{ quorums: { phase1: 1, phase2: 2 } }',
      '3:42: cluster.quorums.phase2: expected at least 3, so that phase 1 and phase 2 quorums intersect; got 2',
    ],
    [
      '{ quorums: { phase1: 4, phase2: 2 } }',
      '3:31: cluster.quorums.phase1: expected at most 3, the number of voters; got 4',
    ],
    [
      '{ clocksPerMille: [0, 0, 0, 1] }',
      '3:28: cluster.clocksPerMille: expected a list of at most 3 entries, one per replica; got a list',
    ],
    [
      '{ clocksPerMille: [501] }',
      '3:29: cluster.clocksPerMille.0: expected a whole number from -500 to 500; got 501',
    ],
    [
      '{ clocksPerMille: 5 }',
      '3:28: cluster.clocksPerMille: expected a list of clock drifts in thousandths; got 5',
    ],
    ['{ software: 5 }', '3:22: cluster.software: expected one of 1, 2, 3, 4; got 5'],
    [
      '{ settings: { reads: leases } }',
      '3:31: cluster.settings.reads: expected one of log, index, lease; got "leases"; did you mean "lease"?',
    ],
    [
      '{ settings: { leaseMs: 0 } }',
      '3:33: cluster.settings.leaseMs: expected a whole number from 1 to 10000000; got 0',
    ],
    [
      '{ settings: { sessionsMx: 3 } }',
      '3:24: cluster.settings.sessionsMx: unknown field; did you mean "sessionsMax"?',
    ],
    ['{ spare: 1 }', '3:12: cluster.spare: unknown field; did you mean "spares"?'],
  ])('rejects the cluster %s', (cluster, problem) => {
    expect(clusterErrors(cluster)).toStrictEqual([`s.yaml:${problem}`]);
  });
});

describe('errors in kvpaxos faults and clients', () => {
  const faultErrors = (fault: string, cluster = ''): string[] =>
    errorLines(`${YAML}  - ${fault}\n${cluster}`, 's.yaml');
  const times = 'atMs: 1, forMs: 5';

  it.each([
    [
      `{ kind: wipe, target: 3, ${times} }`,
      'faults.1.target: expected a replica index less than the cluster size of 3; got 3',
    ],
    [
      `{ kind: transfer, to: 3, ${times} }`,
      'faults.1.to: expected a replica index less than the cluster size of 3; got 3',
    ],
    [
      `{ kind: reconfigure, change: { kind: add, replica: 3 }, ${times} }`,
      'faults.1.change.replica: expected a replica index less than the cluster size of 3; got 3',
    ],
    [
      `{ kind: reconfigure, change: { kind: replace, remove: 0, add: 3 }, ${times} }`,
      'faults.1.change.add: expected a replica index less than the cluster size of 3; got 3',
    ],
    [
      `{ kind: reconfigure, change: { kind: set, voters: [0, 1, 0] }, ${times} }`,
      'faults.1.change.voters.2: expected a list of voters without duplicates; got 0',
    ],
    [
      `{ kind: reconfigure, change: { kind: set, voters: [] }, ${times} }`,
      'faults.1.change.voters: expected a list of at least one replica; got a list',
    ],
    [
      `{ kind: reconfigure, change: { kind: quorums, phase1: 13, phase2: 1 }, ${times} }`,
      'faults.1.change.phase1: expected a whole number from 0 to 12; got 13',
    ],
    [
      `{ kind: reconfigure, change: { kind: ad, replica: 1 }, ${times} }`,
      'faults.1.change.kind: expected one of add, remove, replace, set, quorums; got "ad"; did you mean "add"?',
    ],
    [
      `{ kind: tear, ${times} }`,
      'faults.1.target: expected a replica index from 0 to 99, leader, old-leader, follower, or event; got nothing',
    ],
  ])('rejects the fault %s', (fault, problem) => {
    expect(faultErrors(fault)).toStrictEqual([expect.stringMatching(/^s\.yaml:8:\d+: /) as string]);
    expect(faultErrors(fault)[0]).toContain(problem);
  });

  it('counts spare replicas in the cluster size', () => {
    const text = `${YAML.replace('replicas: 3', 'replicas: 3\ncluster: { spares: 1 }')}  - { kind: transfer, to: 3, ${times} }\n`;
    expect(parseScenario(text, 's.yaml').faults.at(-1)).toMatchObject({ to: 3 });
    expect(errorLines(text.replace('to: 3', 'to: 4'), 's.yaml')[0]).toContain(
      'less than the cluster size of 4',
    );
  });

  it('rejects invalid values of `read`, `pipeline` and `progressBy`', () => {
    const write = YAML.replace('value: "1" }', 'value: "1" }\n        read: here');
    expect(errorLines(write, 's.yaml')).toStrictEqual([
      's.yaml:5:28: clients.0.operations.0.operation.kind: expected get, the only operation that supports the read option; got "put"',
    ]);
    const mode = write.replace('kind: put', 'kind: get').replace(', value: "1"', '');
    expect(errorLines(mode.replace('here', 'there'), 's.yaml')).toStrictEqual([
      's.yaml:6:15: clients.0.operations.0.read: expected "here"; got "there"; did you mean "here"?',
    ]);
    const zeroPipeline = YAML.replace('- operations', '- pipeline: 0\n    operations');
    expect(errorLines(zeroPipeline, 's.yaml')).toStrictEqual([
      's.yaml:4:15: clients.0.pipeline: expected a whole number from 1 to 64; got 0',
    ]);
    expect(errorLines(`${YAML}progressBy: all\n`, 's.yaml')).toStrictEqual([
      's.yaml:8:13: progressBy: expected "quorum"; got "all"',
    ]);
  });
});

describe('InputError', () => {
  it('exposes the first problem as structured fields', () => {
    const { code, file, line, column, field, expected, problems } = parseError(
      JSON_TEXT.replace('3', '12'),
      'dir/s.json',
    );
    expect({ code, file, line, column, field, expected }).toStrictEqual({
      code: 'input',
      file: 'dir/s.json',
      line: 3,
      column: 15,
      field: 'replicas',
      expected: 'a whole number from 1 to 9',
    });
    expect(problems).toHaveLength(1);
  });
});

describe('findClosestName', () => {
  it('returns the most similar name, or null if none is close', () => {
    const names = ['partition', 'crash', 'pause'];
    expect(findClosestName('prtition', names)).toBe('partition');
    expect(findClosestName('Crahs', names)).toBe('crash');
    expect(findClosestName('pasue', ['parse', ...names, 'paste'])).toBe('pause');
    expect(findClosestName('restart', names)).toBeNull();
    expect(findClosestName('x'.repeat(1000), names)).toBeNull();
  });
});
