import { expect, it } from 'vitest';
import { deadlineSecondsOf } from '../../../src/lab/campaign/execution/deadline.ts';

const plain = {};
const withRules = { eventual: { hasRules: true, settleMs: 120_000 } };

it.each([
  ['sim', plain, { secondsMax: 60 }, 120],
  ['sim', plain, { secondsMax: 1 }, 50],
  ['sim', withRules, { secondsMax: 60 }, 120],
  ['live', plain, { secondsMax: 60 }, 240],
  ['live', plain, { secondsMax: 1 }, 90],
  ['live', withRules, { secondsMax: 1 }, 330],
  ['live', { answerWaitMs: 240_000 }, { secondsMax: 60 }, 270],
  ['live', { nodes: 3, quietMs: 15_000 }, { secondsMax: 60 }, 255],
  ['live', plain, { secondsMax: null }, Infinity],
  ['sim', plain, { secondsMax: null, examineSeconds: 60 }, 60],
])('the deadline on %s of %j with %j is %d s', (host, system, limits, seconds) => {
  const request = { host, system, guarantees: ['linearizable'], ...limits };
  expect(deadlineSecondsOf(request as never)).toBe(seconds);
});
