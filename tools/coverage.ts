// Usage: npm run tool -- coverage [CASES] [SEED]
// Prints the branch coverage of the store's logic under the cases that `linlab run --host sim`
// generates. Exits with code 1 if a case does not pass.

import { formatCoverage, measureCoverage } from './store-coverage.ts';

const [cases = 2000, seed = 1, ...extra] = process.argv.slice(2).map(Number);
if (
  ![cases - 1, seed].every((value) => Number.isSafeInteger(value) && value >= 0) ||
  extra.length > 0
) {
  console.error('Usage: npm run tool -- coverage [CASES] [SEED]');
  console.error(
    'CASES is a positive integer (default: 2000). SEED is an integer from 0 (default: 1).',
  );
  process.exit(1);
}

const { isTTY } = process.stderr;
let shownAt = -Infinity;
const { result, files } = await measureCoverage(cases, seed, (progress) => {
  if (performance.now() - shownAt < (isTTY ? 200 : 5000)) return;
  shownAt = performance.now();
  process.stderr.write(`${String(progress.cases)} of ${String(cases)} cases${isTTY ? '\r' : '\n'}`);
});
const passed = result.verdicts.linearizable;
console.log(
  `kvpaxos on sim, seed ${String(seed)}: ${String(passed)} of ${String(cases)} cases passed (${String(result.virtualMs / 1000)} s of virtual time)\n`,
);
console.log(formatCoverage(files));
if (passed < cases) process.exitCode = 1;
