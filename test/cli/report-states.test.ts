// Tests when a report can show replica states, and its explanation when it cannot.

import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import type { RunRecord } from '../../src/lab/run/record.ts';
import { findingReport } from '../../src/runner/report-parts.ts';
import { codeOf } from '../../src/kvpaxos/report/replay.ts';
import { guaranteeRows } from '../../src/report/sections/guarantees.ts';
import { renderRunReport } from '../../src/builtin/reports.ts';
import { parseScenario } from '../../src/builtin/formats.ts';
import { CORRECT_STORE, findSystem } from '../../src/kvpaxos/testing/registry.ts';
import { simulateRecord, STALE_READ } from '../report/records.ts';
import type { ObservedStep } from '../../src/kvpaxos/testing/observed-run.ts';
import { withPlugin } from '../../src/builtin/reports.ts';

const IO = { command: 'npx linlab', stderr: process.stderr };

const statesOf = (run: RunRecord) => findingReport(IO, run, 'x.json', 'x.ts').extra.states;

describe('replica states in a report', () => {
  it("reconstructs the states by rerunning the scenario with the recorded system's rules", () => {
    const run = simulateRecord(STALE_READ, 'local-reads');
    const mutantStates = statesOf(run);
    if (mutantStates?.kind !== 'again') throw new Error('expected the states to be available');
    const steps = [...mutantStates.watch()].map((step) => (step as ObservedStep).entry);
    expect(steps).toEqual(run.trace);
    expect(mutantStates.watchSound).not.toBeNull();
    const correctStates = statesOf(simulateRecord(STALE_READ, null));
    expect(correctStates).toMatchObject({ kind: 'again', watchSound: null });
  });

  it('reconstructs the states of a ZeroMQ run in the simulator', () => {
    expect(statesOf({ ...simulateRecord(STALE_READ, null), host: 'zeromq' })?.kind).toBe('again');
  });

  it.each([
    ['a live run', { host: 'live' } as const, 'running in real time'],
    ['a system that is not loaded', { system: 'mine' }, '--system'],
    ['a long run', { steps: 20_001 }, 'up to 20,000'],
  ])('explains why states are unavailable for %s', async (_name, change, reason) => {
    const run = { ...simulateRecord(STALE_READ, null), ...change };
    const { extra } = findingReport(IO, run, 'x.json', 'x.ts');
    expect(extra.states).toMatchObject({ kind: 'none' });
    const html = await renderRunReport(run, extra);
    expect(html).toContain(reason);
    expect(html).not.toContain('class="stepper"');
  });

  it('uses the protocol rules of the loaded or built-in system', () => {
    const run = { ...simulateRecord(STALE_READ, null), system: 'mine' };
    expect(codeOf(run)).toBeNull();
    expect(codeOf(run, CORRECT_STORE)).toBe(CORRECT_STORE.code);
    expect(codeOf(simulateRecord(STALE_READ, 'local-reads'))).toBe(
      findSystem('kvpaxos:local-reads')?.code,
    );
  });
});

describe("the report section on a mutant's broken rule", () => {
  it('shows the broken rule and the step at which it changed the outcome', async () => {
    const run = simulateRecord(STALE_READ, 'local-reads');
    const { extra } = findingReport(IO, run, 'x.json', 'x.ts');
    const html = await renderRunReport(run, extra);
    expect(html).toContain('<h2>Root cause</h2>');
    expect(html).toContain('without confirming that it is still the leader');
    expect(html).toMatch(/kvpaxos:local-reads: yes<\/strong> · kvpaxos: no/);
    expect(html).toMatch(/At \d+ ms, in r\d: <a class="to-step" href="#step=\d+">/);
  });

  it('omits the section for unmodified kvpaxos', async () => {
    const run = simulateRecord(STALE_READ, null);
    const { extra } = findingReport(IO, run, 'x.json', 'x.ts');
    expect(await renderRunReport(run, extra)).not.toContain('<h2>Root cause</h2>');
  });
});

it('the report shows the result of a commit operation and the guarantee that it violates', async () => {
  const file = new URL('../../scenarios/mutants/commit-compares-one.json', import.meta.url);
  const scenario = parseScenario(readFileSync(file, 'utf8'), 'commit-compares-one.json');
  const run = simulateRecord(scenario, 'commit-compares-one');
  const { extra } = findingReport(IO, run, 'x.json', 'x.ts');
  const html = await renderRunReport(run, extra);
  expect(html).toContain('not done, ');
  const verdicts = guaranteeRows(withPlugin(run)).map(([guarantee, sign]) => [guarantee, sign]);
  expect(verdicts).toContainEqual(['linearizable', '✗ broken']);
});
