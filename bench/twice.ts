// Checks determinism by simulating the same cases in two processes and comparing trace hashes.
// Usage: npm run bench -- twice [cases]

import { fork } from 'node:child_process';
import { simulate } from '../src/kvpaxos/testing/sim/simulate.ts';
import { DEFAULT_LIMITS, generateScenario } from '../src/lab/generate/generate.ts';
import { newGenerator } from '../test/kvpaxos/plain-cases.ts';
import { CORRECT_STORE } from '../src/kvpaxos/testing/registry.ts';

const [cases = '10000', role = 'parent'] = process.argv.slice(2);

function computeHashes(): string[] {
  return Array.from({ length: Number(cases) }, (_, index) => {
    const replicas = index % 2 === 0 ? 3 : 5;
    const settings = { ...DEFAULT_LIMITS, replicas, faults: CORRECT_STORE.faults };
    return simulate(generateScenario(newGenerator(settings), 7, index), CORRECT_STORE.code)
      .traceHash;
  });
}

if (role === 'child') {
  process.send?.(computeHashes());
} else {
  const [, script = ''] = process.argv;
  const child = fork(script, [cases, 'child']);
  const childResponse = new Promise<string[]>((resolve, reject) => {
    child.once('message', (message) => {
      resolve(message as string[]);
    });
    child.once('error', reject);
  });
  const parentHashes = computeHashes();
  const childHashes = await childResponse;
  const matchCount = parentHashes.filter((hash, index) => hash === childHashes[index]).length;
  console.log(`${String(matchCount)} of ${cases} trace hashes equal in two processes`);
  process.exitCode = matchCount === Number(cases) ? 0 : 1;
}
