// Builds anonymized mutant reports, to test whether a reader can diagnose the bug from the report
// alone. They omit the system name, the scenario's metadata and the comparison with the correct
// rules.

import { createHash } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { simulate } from '../src/kvpaxos/testing/sim/simulate.ts';
import { observeRun } from '../src/kvpaxos/testing/sim/observe.ts';
import { explainBrokenRule } from '../src/kvpaxos/report/explanation/broken-rule.ts';
import { guaranteesFor } from '../src/lab/replay/execute.ts';
import { sessionMapping } from '../src/lab/run/guarantees.ts';
import { checkRun } from '../src/lab/run/check-run.ts';
import type { RunRecord } from '../src/lab/run/record.ts';
import { runRecord } from '../src/lab/run/record.ts';
import { parseScenario } from '../src/builtin/formats.ts';
import type { Scenario } from '../src/lab/scenario/scenario.ts';
import { PROTOCOL_VERSION } from '../src/kvpaxos/protocol/version.ts';
import { renderRunReport } from '../src/builtin/reports.ts';
import type { KvpaxosSystem } from '../src/kvpaxos/testing/system.ts';
import { findSystem } from '../src/kvpaxos/testing/registry.ts';

const SCENARIOS = new URL('../scenarios/mutants/', import.meta.url);

export interface BlindReport {
  readonly html: string;
  /** The mutant that the reader should identify. */
  readonly answer: {
    readonly file: string;
    readonly system: string;
    readonly description: string;
  };
}

/** Returns the mutant scenario file names in a deterministic shuffled order. */
export function shuffledScenarios(): string[] {
  const sortKey = (name: string): string => createHash('sha256').update(`1 ${name}`).digest('hex');
  const names = readdirSync(SCENARIOS).filter((name) => name.endsWith('.json'));
  return names.sort((left, right) => (sortKey(left) < sortKey(right) ? -1 : 1));
}

/** Removes the scenario fields that do not affect execution. */
function withoutMetadata(scenario: Scenario): Scenario {
  const {
    name: _name,
    about: _about,
    expected: _expected,
    provenance: _provenance,
    ...rest
  } = scenario;
  return rest;
}

function blindRecord(scenario: Scenario, { code }: KvpaxosSystem): RunRecord {
  const outcome = simulate(scenario, code, { trace: true });
  const judgement = checkRun(outcome, guaranteesFor(scenario), sessionMapping(scenario));
  const runInfo = { system: 'This store', host: 'sim', protocolVersion: PROTOCOL_VERSION } as const;
  return runRecord(runInfo, withoutMetadata(scenario), outcome, judgement);
}

/**
 * Renders an anonymized report. `number` replaces the file name in the replay command. With
 * `showsRule`, the report includes the wrong rule decision, but still omits the mutant's
 * description.
 */
export async function blindReport(
  file: string,
  number: string,
  showsRule: boolean,
): Promise<BlindReport> {
  const scenario = parseScenario(readFileSync(new URL(file, SCENARIOS), 'utf8'), file);
  const system = findSystem(scenario.expected?.system ?? '');
  if (system === undefined)
    throw new Error(`${file} does not name a known system in "expected.system"`);
  const record = blindRecord(scenario, system);
  const { code, name, description } = system;
  const html = await renderRunReport(record, {
    command: `npx linlab replay ${number}.json`,
    version: 'hidden',
    broken: showsRule
      ? { what: null, breach: explainBrokenRule(system, record)?.breach ?? null }
      : null,
    states: {
      kind: 'again',
      // Compare the mutant with itself, so that no rule is flagged as broken.
      watch: () => observeRun(record.scenario, code, code),
      watchSound: null,
      questions: {},
    },
  });
  // Hide the trace hash, because a reader could identify the mutant by finding that hash in the
  // saved scenarios.
  const anonymizedHtml = html.replaceAll(record.traceHash ?? 'none', 'hidden');
  return { html: anonymizedHtml, answer: { file, system: name, description } };
}
