// The round is a committed number that replaces every random choice of the tests, so that a rehearsal
// of CI runs the same tests on the same inputs as the real run.

import { readFileSync } from 'node:fs';

const text = (
  process.env['TEST_ROUND'] || readFileSync(new URL('../../.ci/round', import.meta.url), 'utf8')
).trim();

if (!/^[1-9]\d{0,8}$/.test(text)) {
  throw new Error(`.ci/round and TEST_ROUND must be from 1 to 999999999, but one is "${text}".`);
}

export const ROUND = Number(text);
