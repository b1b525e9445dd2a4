// Histories, run records and command outputs must round-trip through files. Invalid files must be
// rejected with a position.

import { describe, expect, it } from 'vitest';
import { simulate } from '../../src/kvpaxos/testing/sim/simulate.ts';
import { NO_STATISTICS } from '../report/statistics.ts';
import { checkRun } from '../../src/lab/run/check-run.ts';
import { runRecord } from '../../src/lab/run/record.ts';
import { parseScenario, parseRun } from '../../src/builtin/formats.ts';
import { CORRECT_CODE } from '../../src/kvpaxos/testing/protocol-rules.ts';
import type { HistoryFile } from '../../src/kvpaxos/schemas/history.ts';
import { formatHistory, parseHistory } from '../../src/kvpaxos/schemas/history.ts';
import { parseCampaign, parseErrorOutput, parseReplay } from '../../src/schemas/output.ts';
import { formatRun } from '../../src/schemas/run.ts';

const SCENARIO = parseScenario(
  `format: linlab/scenario@1
replicas: 3
clients:
  - operations:
      - operation: { kind: put, key: x, value: "1" }
      - operation: { kind: cas, key: x, from: "1", to: "2" }
  - operations:
      - operation: { kind: get, key: x }
faults:
  - { kind: crash, target: leader, atMs: 20, forMs: 100 }
noise: { delayMsMax: 5, dropPerMille: 20, duplicatePerMille: 50, diskMsMax: 3 }
`,
  'inline.yaml',
);

const outcome = simulate(SCENARIO, CORRECT_CODE, { trace: true });
const environment = { system: 'kvpaxos', host: 'sim', protocolVersion: 1 } as const;
const record = runRecord(environment, SCENARIO, outcome, checkRun(outcome));

function errorMessageOf(read: () => unknown): string {
  try {
    read();
  } catch (error) {
    return error instanceof Error ? error.message : String(error);
  }
  return 'no error was thrown';
}

describe('parseHistory', () => {
  const text = formatHistory(outcome.history);

  it('round-trips a history', () => {
    expect(parseHistory(text, 'h.json', 'kv')).toStrictEqual(outcome.history);
    expect(parseHistory(formatHistory([]), 'h.json', 'kv')).toStrictEqual([]);
    const file: HistoryFile = { format: 'linlab/history@1', events: outcome.history };
    expect(JSON.parse(text)).toStrictEqual(JSON.parse(JSON.stringify(file)));
  });

  const historyOf = (...events: object[]): string => formatHistory(events as never);
  const get = { process: 0, type: 'invoke', time: 1, input: { kind: 'get', key: 'x' } };

  it('rejects operations that do not belong to the requested model', () => {
    const read = { process: 0, type: 'invoke', time: 1, input: { kind: 'read' } };
    const registerHistory = historyOf(read, { process: 0, type: 'ok', time: 2, output: 5 });
    expect(parseHistory(registerHistory, 'h.json', 'register')).toHaveLength(2);
    expect(parseHistory(registerHistory, 'h.json', 'cas-register')).toHaveLength(2);
    expect(errorMessageOf(() => parseHistory(registerHistory, 'h.json', 'kv'))).toBe(
      `h.json:4:59: events.0.input.kind: expected one of get, put, append, delete, cas, commit, list-entries, watch-keys; got "read"
h.json:5:48: events.1.output: expected a string, true, false or null; got 5 (quote it)`,
    );
  });

  it('requires an input on invoke events and a correctly typed output on ok events', () => {
    expect(
      errorMessageOf(() => parseHistory(historyOf({ ...get, input: undefined }), 'h.json', 'kv')),
    ).toBe('h.json:4:5: events.0.input: expected an operation; got nothing');
    const ok = { process: 0, type: 'ok', time: 2 };
    expect(errorMessageOf(() => parseHistory(historyOf(get, ok), 'h.json', 'kv'))).toBe(
      'h.json:5:5: events.1.output: expected a result (null for a write); got nothing',
    );
    const booleanResult = historyOf(get, { ...ok, output: true });
    expect(errorMessageOf(() => parseHistory(booleanResult, 'h.json', 'kv'))).toBe(
      'h.json:5:48: events.1.output: expected a string or null as the result of a get; got true',
    );
  });

  it('rejects overlapping calls by one process and decreasing timestamps', () => {
    expect(errorMessageOf(() => parseHistory(historyOf(get, get), 'h.json', 'kv'))).toBe(
      'h.json:5:5: events.1: process 0 invoked an operation while its operation from event 0 was still in progress. Use a separate process ID for each concurrent operation.',
    );
    const early = { process: 1, type: 'invoke', time: 0, input: get.input };
    expect(errorMessageOf(() => parseHistory(historyOf(get, early), 'h.json', 'kv'))).toBe(
      'h.json:5:5: events.1: event times must not decrease, but time 1 is followed by 0',
    );
  });
});

describe('parseRun', () => {
  it('round-trips a run record with and without a trace', () => {
    expect(parseRun(formatRun(record), 'run.json')).toStrictEqual(
      JSON.parse(JSON.stringify(record)),
    );
    const untraced = { ...record, trace: null };
    expect(parseRun(formatRun(untraced), 'run.json')).toStrictEqual(untraced);
  });

  it('reports the position of an error in a corrupted run record', () => {
    const text = formatRun(record);
    expect(
      errorMessageOf(() => parseRun(text.replace('"verdict":"linear', '"verdict":"lineer'), 'r')),
    ).toBe(
      'r:7:27: judgement.verdict: expected one of linearizable, holds, violation, unknown; got "lineerizable"; did you mean "linearizable"?',
    );
    expect(
      errorMessageOf(() => parseRun(text.replace('"kind":"lead"', '"kind":"load"'), 'r')),
    ).toMatch(
      /^r:\d+:\d+: trace\.\d+\.effects\.\d+\.kind: expected one of persist, .*; got "load"; did you mean "lead"\?$/,
    );
    expect(errorMessageOf(() => parseRun(text.slice(0, 400), 'r'))).toMatch(
      /^r:6:\d+: expected .*; got /,
    );
  });
});

describe('JSON command outputs', () => {
  const finding = {
    signature: 'stale-read',
    anomaly: 'stale-read',
    firstCase: 3,
    scenario: 'reports/found/stale-read.json',
    shrunk: { operations: 3, faults: 1, overrides: 0, replicas: 3, clients: 2 },
    shrinkRuns: 120,
    shrinkMs: 80.5,
    shrunkToTheEnd: true,
    confirmed: { zeromq: true },
  };
  const campaign = {
    format: 'linlab/campaign@1',
    system: 'kvpaxos',
    host: 'sim',
    seed: 1,
    cases: 10,
    casesPerSecond: 999.5,
    operations: 400,
    virtualSeconds: 12.5,
    verdicts: { linearizable: 9, violation: 1, unknown: 0 },
    findings: [finding],
    out: 'reports/run',
    ...NO_STATISTICS,
  };

  it('parses campaign, replay and error outputs', () => {
    expect(parseCampaign(JSON.stringify(campaign), 'c.json')).toStrictEqual(campaign);
    const replay = {
      format: 'linlab/replay@1',
      verdict: 'violation',
      anomaly: 'stale-read',
      traceHash: '0123456789abcdef',
      host: 'zeromq',
      matchesExpected: null,
    };
    expect(parseReplay(JSON.stringify(replay), 'r.json')).toStrictEqual(replay);
    const error = { format: 'linlab/error@1', code: 'input', message: 'no', where: null };
    expect(parseErrorOutput(JSON.stringify(error), 'e.json')).toStrictEqual(error);
  });

  it('reports every invalid field in a campaign output', () => {
    const wrong = { ...campaign, host: 'zermq', findings: [{ ...finding, shrunk: {} }] };
    expect(errorMessageOf(() => parseCampaign(JSON.stringify(wrong, null, 1), 'c.json'))).toBe(
      `c.json:4:10: host: expected one of sim, zeromq, live; got "zermq"; did you mean "zeromq"?
c.json:21:14: findings.0.shrunk.operations: expected a whole number of at least 0; got nothing
c.json:21:14: findings.0.shrunk.faults: expected a whole number of at least 0; got nothing
c.json:21:14: findings.0.shrunk.overrides: expected a whole number of at least 0; got nothing
c.json:21:14: findings.0.shrunk.replicas: expected a whole number of at least 0; got nothing
c.json:21:14: findings.0.shrunk.clients: expected a whole number of at least 0; got nothing`,
    );
  });
});
