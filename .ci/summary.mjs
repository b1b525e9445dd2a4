// Usage: summary.mjs EXIT_CODES_FILE VITEST_JSON...
// Lists the failed tests and prints the totals. A skipped test counts as a failure.

import { readFileSync } from 'node:fs';
import { relative } from 'node:path';

/** Recorded third-party histories are not in the repository, so CI cannot install them. */
const MAY_BE_SKIPPED = /skipped: no recorded histories/;

const [exitCodesFile, ...resultFiles] = process.argv.slice(2);
const exitCodes = readFileSync(exitCodesFile, 'utf8').trim().split('\n');
const files = resultFiles.flatMap((path) => JSON.parse(readFileSync(path, 'utf8')).testResults);

let passed = exitCodes.filter((code) => code === '0').length;
let failed = exitCodes.length - passed;
for (const { name, assertionResults } of files) {
  for (const { status, fullName } of assertionResults) {
    if (status === 'passed') {
      passed++;
    } else if (status === 'failed' || !MAY_BE_SKIPPED.test(fullName)) {
      failed++;
      console.log(`${status}: ${relative('.', name)}: ${fullName}`);
    }
  }
}
console.log(`${passed} passed, ${failed} failed`);
process.exitCode = failed === 0 ? 0 : 1;
