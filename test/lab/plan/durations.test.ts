import { expect, it } from 'vitest';
import { Durations, SHORT_MS } from '../../../src/lab/plan/durations.ts';
import { NO_OBSERVATION } from '../../../src/lab/plan/observation.ts';

const healthy = { ...NO_OBSERVATION, events: 100, timersMs: { timeout: 3000 } };

it.each([
  ['outlasts twelve attempts', 200, true, { nextMs: 132_000, isCapped: false }],
  ['is capped if the program polls often', 5100, true, { nextMs: 20_000, isCapped: true }],
  [
    'is left out if the program reconnects in a loop',
    90_000,
    true,
    { nextMs: null, isCapped: true },
  ],
  ['is left out if data may expire', 200, false, { nextMs: null, isCapped: false }],
])('a long outage %s', (_, events, allowsLong, expected) => {
  const seen = { ...healthy, events, timersMs: { timeout: 3000, retry: 8000 } };
  expect(new Durations(healthy, healthy, allowsLong).nextOutage(seen, 0, SHORT_MS)).toEqual(
    expected,
  );
});
