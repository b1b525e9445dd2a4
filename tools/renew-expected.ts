// Updates the expected trace hashes in scenarios/ after PROTOCOL_VERSION changes. A scenario whose
// verdict or signature changed is reported and left unmodified. Review it, then accept it with
// `linlab replay FILE --update`.
// Usage: npm run tool -- expected

import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { describeMismatches, buildCheckedRecord } from '../src/lab/replay/execute.ts';
import { withExpected, expectationOf } from '../src/cli/scenario/update-expected.ts';
import { simulate } from '../src/kvpaxos/testing/sim/simulate.ts';
import { parseScenario } from '../src/builtin/formats.ts';
import { PROTOCOL_VERSION } from '../src/kvpaxos/protocol/version.ts';
import { findSystem } from '../src/kvpaxos/testing/registry.ts';

const directory = new URL('../scenarios/', import.meta.url);
const files = readdirSync(directory, { recursive: true, encoding: 'utf8' }).sort();
let updatedCount = 0;

for (const name of files.filter((file) => /\.(json|ya?ml)$/.test(file))) {
  const text = readFileSync(new URL(name, directory), 'utf8');
  const scenario = parseScenario(text, name);
  const { expected } = scenario;
  if (expected === undefined) continue;
  const system = findSystem(expected.system);
  if (system === undefined) throw new Error(`${name}: unknown system "${expected.system}"`);
  const record = buildCheckedRecord(system, 'sim', scenario, simulate(scenario, system.code));
  const mismatches = describeMismatches(
    { ...expected, protocolVersion: PROTOCOL_VERSION - 1 },
    record,
  );
  for (const difference of mismatches) console.log(`${name}: ${difference}`);
  if (mismatches.length > 0) process.exitCode = 1;
  else if (
    expected.traceHash !== record.traceHash ||
    expected.protocolVersion !== PROTOCOL_VERSION
  ) {
    writeFileSync(new URL(name, directory), withExpected(text, name, expectationOf(record)));
    updatedCount++;
  }
}
console.log(`${String(updatedCount)} files updated`);
