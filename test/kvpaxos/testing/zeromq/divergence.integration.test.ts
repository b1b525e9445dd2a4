// The `zeromq` host runs worker processes in lockstep with the simulator. These tests check that it
// reports the first step at which a worker diverges.

import { afterEach, describe, expect, it } from 'vitest';
import type { RunOutcome, TraceEntry } from '../../../../src/lab/run/outcome.ts';
import { simulate } from '../../../../src/kvpaxos/testing/sim/simulate.ts';
import { DivergenceError } from '../../../../src/kvpaxos/testing/zeromq/divergence.ts';
import type { LockstepRunOptions } from '../../../../src/kvpaxos/testing/zeromq/script-writer.ts';
import type { LockstepHost } from '../../../../src/kvpaxos/testing/zeromq/host.ts';
import { startLockstep } from '../../../../src/kvpaxos/testing/zeromq/host.ts';
import { CORRECT_CODE } from '../../../../src/kvpaxos/testing/protocol-rules.ts';
import type { KvpaxosSystem } from '../../../../src/kvpaxos/testing/system.ts';
import { CORRECT_STORE } from '../../../../src/kvpaxos/testing/registry.ts';
import { mixedClients, scenario } from '../../contract/scenarios.ts';
import { system as clockReader } from './fixtures/clock-reader.ts';
import { system as rejectingWorker } from './fixtures/rejecting-worker.ts';
import { system as silentDifference } from './fixtures/silent-difference.ts';

const SCENARIO = scenario({ clients: mixedClients(2, 4) });
const ACK_TIMEOUT_MS = 2000;

let host: LockstepHost | null = null;
afterEach(async () => {
  await host?.stop();
  host = null;
});

async function startHost(system: KvpaxosSystem): Promise<LockstepHost> {
  const source = { module: system.module ?? '', name: system.name };
  host = await startLockstep(source, system.code, { ackTimeoutMs: ACK_TIMEOUT_MS });
  return host;
}

async function runUntilDivergence(
  system: KvpaxosSystem,
  options: LockstepRunOptions = {},
): Promise<DivergenceError['divergence']> {
  const lockstep = await startHost(system);
  // The first run of a search is as thorough as a replay.
  if (options.hash === false) await lockstep.execute(SCENARIO, options).catch(() => undefined);
  const error: unknown = await lockstep.execute(SCENARIO, options).then(
    () => 'no error',
    (reason: unknown) => reason,
  );
  if (!(error instanceof DivergenceError)) throw new Error(`not a divergence: ${String(error)}`);
  expect(error.code).toBe('divergence');
  expect(error.message).toContain(`step ${String(error.divergence.step)} of`);
  return error.divergence;
}

type ReplicaEntry = TraceEntry & { kind: 'replica' };

/** Returns the first replica step in the trace that satisfies `predicate`. */
function firstStep(outcome: RunOutcome, predicate: (entry: ReplicaEntry) => boolean): ReplicaEntry {
  for (const entry of outcome.trace ?? []) {
    if (entry.kind === 'replica' && predicate(entry)) return entry;
  }
  throw new Error('the scenario has no such step');
}

const referenceRun = simulate(SCENARIO, CORRECT_CODE, { trace: true });

const receivesAccept = ({ replica, input }: ReplicaEntry): boolean =>
  replica === 1 && input.kind === 'message' && input.message.kind === 'accept';

describe.each([
  ['a replay', {}],
  ['a search', { hash: false }],
])('detecting a worker that diverges from the simulator in %s', (_, options) => {
  it('reports the first divergent step when a rule reads the real clock', async () => {
    const persistStep = firstStep(referenceRun, ({ effects }) =>
      effects.some(({ kind }) => kind === 'persist'),
    );
    const divergence = await runUntilDivergence(clockReader, options);
    expect(divergence.step).toBe(persistStep.step);
    expect(divergence.actor).toBe(`r${String(persistStep.replica)}`);
    expect(divergence.expected.effects).not.toEqual(divergence.actual.effects);
    expect(divergence.expected.digest).toMatch(/^[0-9a-f]{16}$/);
    expect(divergence.actual.digest).toMatch(/^[0-9a-f]{16}$/);
  });

  it('reports the first divergent step when one process uses a different rule', async () => {
    const acceptStep = firstStep(referenceRun, receivesAccept);
    const divergence = await runUntilDivergence(rejectingWorker, options);
    expect(divergence).toMatchObject({ step: acceptStep.step, actor: 'r1' });
    expect(divergence.actual.effects).toContainEqual({ kind: 'mark', mark: 'refused-accept' });
  });

  it('reports a divergence when the effects match but the replica state differs', async () => {
    const applyStep = firstStep(referenceRun, ({ replica, effects }) => {
      return replica === 1 && effects.some(({ kind }) => kind === 'apply');
    });
    const divergence = await runUntilDivergence(silentDifference, options);
    expect(divergence).toMatchObject({ step: applyStep.step, actor: 'r1' });
    expect(divergence.actual.effects).toEqual(divergence.expected.effects);
    expect(divergence.actual.digest).not.toBe(divergence.expected.digest);
  });
});

describe('one bit flipped on the wire', () => {
  const acceptStep = firstStep(referenceRun, receivesAccept);
  const address = { frame: acceptStep.frame ?? -1 };

  it('a corrupted message is reported as a divergence at the step that receives it', async () => {
    const divergence = await runUntilDivergence(CORRECT_STORE, { tamper: { ...address, byte: 2 } });
    expect(divergence).toMatchObject({ step: acceptStep.step, actor: 'r1' });
    expect(divergence.inputHash?.actual).not.toBe(divergence.inputHash?.expected);
    expect(divergence.actual.outcome).toBe('replica');
  });

  it('an undecodable message is counted and reported as a divergence', async () => {
    // Flip a high bit, because flipping a low bit could produce another valid format version.
    const tamper = { ...address, byte: 0, bit: 6 };
    const divergence = await runUntilDivergence(CORRECT_STORE, { tamper });
    expect(divergence).toMatchObject({ step: acceptStep.step, actor: 'r1' });
    expect(divergence.actual.outcome).toBe('undecodable');
    expect(divergence.actual.detail).toContain('unknown format');
    expect(host?.processes().map(({ undecodable }) => undecodable)).toContain(1);
  });

  it('a frame with a corrupted header is counted as undecodable and reported as missing', async () => {
    const divergence = await runUntilDivergence(CORRECT_STORE, {
      tamper: { ...address, byte: -6 },
    });
    expect(divergence).toMatchObject({ step: acceptStep.step, actor: 'r1' });
    expect(divergence.actual.outcome).toBe('missing');
    expect(host?.processes().map(({ undecodable }) => undecodable)).toContain(1);
  });

  it(
    'steps still in flight when a worker diverges from the simulator do not cause timeouts in later cases',
    { tags: 'search' },
    async () => {
      await runUntilDivergence(CORRECT_STORE, { tamper: { ...address, byte: -6 } });
      const { traceHash } = simulate(SCENARIO, CORRECT_CODE);
      for (const untilMs = performance.now() + 1.5 * ACK_TIMEOUT_MS; performance.now() < untilMs;) {
        expect((await host?.execute(SCENARIO))?.traceHash).toBe(traceHash);
      }
    },
  );

  it('the next case runs normally after a worker diverges from the simulator', async () => {
    await runUntilDivergence(CORRECT_STORE, { tamper: { ...address, byte: 2 } });
    const { traceHash } = simulate(SCENARIO, CORRECT_CODE);
    expect((await host?.execute(SCENARIO))?.traceHash).toBe(traceHash);
  });
});
