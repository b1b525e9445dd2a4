// Tests the step logs behind the report's stepper: state reconstruction, truncation,
// and the first divergence between a mutant and unmodified kvpaxos.

// @module-tag sampled

import { readdirSync, readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { observeRun } from '../../src/kvpaxos/testing/sim/observe.ts';
import type { Scenario } from '../../src/lab/scenario/scenario.ts';
import { buildRunView } from './with-plugin.ts';
import { firstStep, stepAt, withSharedSteps } from '../../src/report/view/step-navigation.ts';
import { replicaRowsOf } from '../../src/kvpaxos/report/panels/state-rows.ts';
import type { StepLogs } from '../../src/report/plugin.ts';
import { buildStepLogs } from '../../src/kvpaxos/report/view/build-step-log.ts';
import { parsePath, buildStateRows, statesAt } from '../../src/report/view/step-log.ts';
import { PROTOCOL_VERSION } from '../../src/kvpaxos/protocol/version.ts';
import { MUTANTS } from '../../src/kvpaxos/testing/mutants/mutants.ts';
import { CORRECT_STORE, findSystem } from '../../src/kvpaxos/testing/registry.ts';
import {
  createRunWithTwoViolations,
  LOST_WRITE,
  simulateRecord,
  RECONFIGURATION,
  STALE_READ,
  mixedFaultScenario,
} from './records.ts';
import { simulateStepLogs } from './observed-runs.ts';
import { sampleOf } from '../support/runs.ts';
import { processName, requestName } from '../../src/kvpaxos/report/narrative/names.ts';

const CORRECT_CODE = CORRECT_STORE.code;

const scenarioDirectory = new URL('../../scenarios/mutants/', import.meta.url);

const loadMutantScenario = (file: string): Scenario =>
  JSON.parse(readFileSync(new URL(file, scenarioDirectory), 'utf8')) as Scenario;

describe('step log', () => {
  it.each(
    sampleOf([
      ['mixed faults', mixedFaultScenario(3, 5)],
      ['reconfiguration', RECONFIGURATION],
    ]),
  )(
    'reconstructs every replica state from the recorded changes (%s)',
    { tags: 'slow' },
    (_name, scenario) => {
      const { main: stepLog } = simulateStepLogs(scenario, null);
      let stepNumber = 0;
      for (const { seen: observations } of observeRun(scenario, CORRECT_CODE, CORRECT_CODE)) {
        stepNumber++;
        if (observations.length === 0 || stepLog === null) continue;
        const states = statesAt(stepLog, stepNumber);
        for (const observation of observations) {
          expect(states.get(`r${String(observation.replica)}`)).toEqual(replicaRowsOf(observation));
        }
      }
      expect(stepNumber).toBe(stepLog?.count);
    },
  );

  it("rebuilds the full log of unmodified kvpaxos, whose first steps are stored only in the mutant's log", () => {
    const { main: stepLog, baseline } = simulateStepLogs(STALE_READ, 'local-reads');
    const standaloneLog = simulateStepLogs(STALE_READ, null).main;
    if (baseline === null || standaloneLog === null) throw new Error('expected a step log');
    expect(baseline.shared).toBeGreaterThan(10);
    expect(baseline.steps.length).toBe(standaloneLog.count - baseline.shared);
    const fullLog = withSharedSteps(baseline, stepLog);
    expect(fullLog.steps).toEqual(standaloneLog.steps);
    expect(statesAt(fullLog, standaloneLog.count)).toEqual(
      statesAt(standaloneLog, standaloneLog.count),
    );
  });

  it('keeps the failing step and correct states when the log is truncated', () => {
    const runRecord = simulateRecord(LOST_WRITE, 'volatile-acceptance');
    const code = findSystem('kvpaxos:volatile-acceptance')?.code ?? CORRECT_CODE;
    const createReplayInput = () => ({
      record: runRecord,
      operations: buildRunView(runRecord).operations,
      steps: observeRun(LOST_WRITE, code, CORRECT_CODE),
    });
    const fullLog = buildStepLogs(createReplayInput(), null).main;
    const truncatedLog = buildStepLogs(createReplayInput(), null, 20_000).main;
    if (fullLog === null || truncatedLog === null) throw new Error('expected a step log');
    expect(truncatedLog.from).toBeGreaterThan(0);
    expect(truncatedLog.count).toBe(fullLog.count);
    const failingStep = truncatedLog.turn?.step ?? 0;
    expect(stepAt(truncatedLog, failingStep)).toEqual(stepAt(fullLog, failingStep));
    for (const stepNumber of [firstStep(truncatedLog), failingStep]) {
      expect(statesAt(truncatedLog, stepNumber)).toEqual(statesAt(fullLog, stepNumber));
    }
  });

  it('selects the earlier of two invariant violations, regardless of their order in the record', () => {
    const { run: runRecord, first, later } = createRunWithTwoViolations();
    const code = findSystem('kvpaxos:volatile-acceptance')?.code ?? CORRECT_CODE;
    for (const failures of [runRecord.failures, runRecord.failures.toReversed()]) {
      const steps = observeRun(LOST_WRITE, code, CORRECT_CODE);
      const { main: stepLog } = buildStepLogs(
        { record: { ...runRecord, failures }, operations: [], steps },
        null,
      );
      expect(stepLog?.turn).toEqual({ step: first, kind: 'broken' });
      const violationSteps = stepLog?.steps.flatMap(({ broken: violation }, index) =>
        violation === null ? [] : [index + 1],
      );
      expect(violationSteps).toEqual([first, later]);
    }
  });

  it('builds no step log when the replay does not match the recorded trace hash', () => {
    const mismatchedRecord = { ...simulateRecord(STALE_READ, null), traceHash: '0000000000000000' };
    const buildMainLog = (runRecord: typeof mismatchedRecord) => {
      const steps = observeRun(STALE_READ, CORRECT_CODE, CORRECT_CODE);
      return buildStepLogs({ record: runRecord, operations: [], steps }, null).main;
    };
    expect(buildMainLog({ ...mismatchedRecord, protocolVersion: PROTOCOL_VERSION })).toBeNull();
    // Hashes from different protocol versions are not comparable, so the mismatch is ignored.
    expect(
      buildMainLog({ ...mismatchedRecord, protocolVersion: PROTOCOL_VERSION - 1 }),
    ).not.toBeNull();
  });

  it('builds state rows for entries that changed, were removed or exist only in unmodified kvpaxos', () => {
    const rows = new Map([
      ['m|Store|a|b', '2'],
      ['d|Acceptor|promised', 'x'],
    ]);
    const before = new Map([['m|Store|a|b', '1']]);
    const changed = { 'm|Store|a|b': '2', 'm|Store|gone': null };
    const stateRows = buildStateRows(rows, before, changed, new Map([['m|Reads|c0/1', 'get(x)']]));
    expect(
      stateRows.map(({ label, memory, memoryBefore, disk }) => [label, memory, memoryBefore, disk]),
    ).toEqual([
      ['promised', null, undefined, 'x'],
      ['c0/1', null, undefined, null],
      ['a|b', '2', '1', null],
      ['gone', null, null, null],
    ]);
    expect(parsePath('m|Store|a|b')).toEqual({ isDisk: false, group: 'Store', label: 'a|b' });
  });
});

describe('first divergence', () => {
  it('finds the first step at which the traces of the mutant and unmodified kvpaxos differ', () => {
    const mutantTrace = simulateRecord(STALE_READ, 'local-reads').trace ?? [];
    const baselineTrace = simulateRecord(STALE_READ, null).trace ?? [];
    const first = mutantTrace.findIndex(
      (entry, index) => JSON.stringify(entry) !== JSON.stringify(baselineTrace[index]),
    );
    const { divergence } = simulateStepLogs(STALE_READ, 'local-reads');
    expect(divergence?.step).toBe(first + 1);
    expect(divergence).toMatchObject({
      baselineSentence: null,
      rules: [{ mine: 'yes', expected: 'no' }],
    });
    expect(divergence?.mutantEffects.join()).toContain('responds to');
    expect(divergence?.baselineEffects.join()).toContain('heartbeat');
  });

  it('finds no divergence for a correct variant in a fault-free run', () => {
    const scenario = { ...STALE_READ, faults: [] };
    expect(simulateStepLogs(scenario, 'least-choosing-quorum').divergence).toBeNull();
  });

  it.each(sampleOf(readdirSync(scenarioDirectory)))(
    'attributes the divergence to a rule that the mutant overrides (%s)',
    { tags: 'slow' },
    (file) => {
      const scenario = loadMutantScenario(file);
      const name = scenario.expected?.system.replace('kvpaxos:', '') ?? '';
      const mutant = MUTANTS.find((candidate) => candidate.name === name);
      const overriddenRules = Object.keys({ ...mutant?.rules, ...mutant?.sessionRules });
      const { divergence } = simulateStepLogs(scenario, name);
      expect(overriddenRules).toEqual(
        expect.arrayContaining(divergence?.rules.map(({ rule }) => rule) ?? []),
      );
      expect(divergence?.rules.length).toBeGreaterThan(0);
    },
  );
});

describe('client session state', () => {
  /** Maps each request label in a session's state rows to its description. */
  function requestsIn(rows: ReadonlyMap<string, string> | undefined): Map<string, string> {
    const entries = [...(rows ?? [])].map(([path, value]) => [parsePath(path), value] as const);
    const requests = entries.filter(([{ group }]) => group === 'Requests');
    return new Map(requests.map(([{ label }, value]) => [label, value]));
  }

  it.each([
    ['mixed faults', mixedFaultScenario(3, 5)],
    ['reconfiguration', RECONFIGURATION],
    ['ended session', loadMutantScenario('silence-is-failed.json')],
  ])(
    'lists the pending requests and their attempt counts (%s)',
    { tags: 'slow' },
    (name, scenario) => {
      const { main: stepLog } = simulateStepLogs(scenario, null);
      if (stepLog === null) throw new Error('expected a step log');
      const sends = new Map<string, number>();
      const pendingBySession = new Map<string, Set<string>>();
      let [stepNumber, retryCount, endedSessionCount] = [0, 0, 0];
      for (const { entry, clients } of observeRun(scenario, CORRECT_CODE, CORRECT_CODE)) {
        stepNumber++;
        if (entry.kind === 'client') {
          const { session, input, effects } = entry;
          const pendingRequests = pendingBySession.get(session.toString()) ?? new Set();
          pendingBySession.set(session.toString(), pendingRequests);
          const formatRequestId = (request: number): string => requestName(session, request);
          if (input.kind === 'invoke') pendingRequests.add(formatRequestId(input.request));
          for (const effect of effects) {
            if (effect.kind === 'complete') pendingRequests.delete(formatRequestId(effect.request));
            if (effect.kind === 'over') endedSessionCount++;
            if (effect.kind !== 'send' || effect.message.kind === 'change') continue;
            const requestId = formatRequestId(effect.message.request);
            sends.set(requestId, (sends.get(requestId) ?? 0) + 1);
          }
        }
        if (clients.length === 0) continue;
        const states = statesAt(stepLog, stepNumber);
        for (const { session } of clients) {
          const rows = requestsIn(states.get(processName(session)));
          const requestLabels = [...rows.keys()].filter(
            (label) => label !== 'in flight' && !label.endsWith('/0'),
          );
          expect(new Set(requestLabels)).toEqual(
            pendingBySession.get(String(session)) ?? new Set(),
          );
          for (const label of requestLabels) {
            const attempts = sends.get(label) ?? 0;
            if (attempts < 2) continue;
            retryCount++;
            expect(rows.get(label)).toContain(`attempt ${String(attempts)}`);
          }
        }
      }
      expect(retryCount).toBeGreaterThan(0);
      expect(endedSessionCount > 0).toBe(name === 'ended session');
    },
  );

  it('removes an ended session and carries its last result over to the next session', () => {
    const { main: stepLog } = simulateStepLogs(loadMutantScenario('silence-is-failed.json'), null);
    if (stepLog === null) throw new Error('expected a step log');
    const sessionEndStep =
      stepLog.steps.findIndex(({ effects }) => effects.includes('the session has ended')) + 1;
    const before = statesAt(stepLog, sessionEndStep - 1).get('c0');
    expect(before?.get('m|Session|owner')).toBe('client 0');
    expect(before?.get('m|Session|registered')).toMatch(/^as session #\d+$/);
    expect(before?.get('m|Session|last result')).toBe('none yet');
    expect(statesAt(stepLog, sessionEndStep).has('c0')).toBe(false);
    const invocationStep =
      stepLog.steps.findIndex(({ sentence }) => sentence.startsWith('c1 invokes')) + 1;
    const next = statesAt(stepLog, invocationStep).get('c1');
    expect(next?.get('m|Session|owner')).toBe('client 0');
    expect(next?.get('m|Session|last result')).toBe('c0/1: info, timed out');
    const last = statesAt(stepLog, stepLog.count).get('c1');
    expect(last?.get('m|Session|last result')).toBe('c1/1, get(x): "a"');
    expect(last?.get('m|Requests|in flight')).toBe('none');
  });
});

describe('lease state', () => {
  const readLeaseRow = (log: StepLogs['main'], stepNumber: number, lane: string, label: string) =>
    log === null ? undefined : statesAt(log, stepNumber).get(lane)?.get(`m|Leases|${label}`);

  it('shows that a mutant leader relies on a lease that has expired under the correct rules', () => {
    const name = 'lease-outlives-clock';
    const {
      main: stepLog,
      baseline,
      divergence,
    } = simulateStepLogs(loadMutantScenario(`${name}.json`), name);
    const stepNumber = divergence?.step ?? 0;
    const leaderLease = readLeaseRow(stepLog, stepNumber, 'r0', 'relies on its lease');
    expect(leaderLease).toMatch(
      /^until .* local time \(.* ms\); with the correct rules: expired at /,
    );
    const fullBaseline = baseline === null ? null : withSharedSteps(baseline, stepLog);
    expect(readLeaseRow(fullBaseline, stepNumber, 'r0', 'relies on its lease')).toMatch(
      /^expired at [^;]*$/,
    );
    // Both followers have already granted a lease to the new leader.
    for (const follower of ['r1', 'r2']) {
      expect(readLeaseRow(stepLog, stepNumber, follower, 'lease granted to')).toMatch(
        /^ballot 2\.1, until /,
      );
    }
  });

  it('shows that a leadership transfer releases the lease in unmodified kvpaxos but not in the mutant', () => {
    const name = 'lease-outlives-transfer';
    const {
      main: stepLog,
      baseline,
      divergence,
    } = simulateStepLogs(loadMutantScenario(`${name}.json`), name);
    const fullBaseline = baseline === null ? null : withSharedSteps(baseline, stepLog);
    const rows = divergence?.rows.filter(({ label }) => label.includes('lease')) ?? [];
    expect(rows.map((row) => row.baseline)).toContain('no: the lease was released');
    const lane = rows[0]?.lane ?? '';
    const stepNumber = divergence?.step ?? 0;
    expect(readLeaseRow(stepLog, stepNumber, lane, 'relies on its lease')).toMatch(/^until /);
    expect(readLeaseRow(fullBaseline, stepNumber, lane, 'relies on its lease')).toMatch(
      /released$/,
    );
  });

  it('has no lease rows when reads do not use leases', () => {
    const { main: stepLog } = simulateStepLogs(STALE_READ, null);
    const paths = new Set(
      stepLog?.steps.flatMap(({ changes }) => Object.values(changes)).flatMap(Object.keys),
    );
    expect([...paths].filter((path) => path.includes('|Leases|'))).toEqual([]);
  });

  it.each(['lease-outlives-clock', 'lease-outlives-transfer', 'read-without-quorum'])(
    'does not leak the lease state of the mutant %s into the step log of unmodified kvpaxos',
    (name) => {
      const scenario = loadMutantScenario(`${name}.json`);
      const { main: stepLog, baseline } = simulateStepLogs(scenario, name);
      const standaloneLog = simulateStepLogs(scenario, null).main;
      if (baseline === null || standaloneLog === null) throw new Error('expected a step log');
      const fullLog = withSharedSteps(baseline, stepLog);
      expect(fullLog.steps).toEqual(standaloneLog.steps);
    },
  );
});

describe('rule results in a step', () => {
  it('records the results of both the mutated rule and the correct rule', () => {
    const name = 'accept-beyond-gap';
    const {
      main: stepLog,
      baseline,
      divergence,
    } = simulateStepLogs(loadMutantScenario(`${name}.json`), name);
    if (stepLog === null || baseline === null) throw new Error('expected a step log');
    const step = stepAt(stepLog, divergence?.step ?? 0);
    expect(step?.rules).toEqual([{ rule: 'mayAcceptBeyondGap', mine: 'yes', expected: 'no' }]);
    const fullLog = withSharedSteps(baseline, stepLog);
    expect(fullLog.steps.flatMap(({ rules }) => rules)).toEqual([]);
    expect(stepAt(fullLog, divergence?.step ?? 0)?.effects).toEqual([]);
  });
});
