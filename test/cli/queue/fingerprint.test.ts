import { expect, it, onTestFinished, vi } from 'vitest';
import { DEFAULT_LIMITS } from '../../../src/lab/generate/generate.ts';
import type { RunOutcome } from '../../../src/lab/run/outcome.ts';
import { withStart } from '../../../src/lab/run/system.ts';
import { fingerprintOf } from '../../../src/runner/queue/fingerprint.ts';
import { CORRECT_STORE } from '../../../src/kvpaxos/testing/registry.ts';

it('a worker can renew its locks between the slow cases of a fingerprint', async () => {
  const events: string[] = [];
  const clock = vi.spyOn(performance, 'now').mockImplementation(() => events.length * 1000);
  onTestFinished(() => clock.mockRestore());
  const system = withStart(CORRECT_STORE, async () => ({
    stop: () => Promise.resolve(),
    execute() {
      events.push('case');
      setImmediate(() => events.push('renewal'));
      return Promise.resolve({ traceHash: '0' } as RunOutcome);
    },
  }));
  await fingerprintOf(system, { seed: 1, replicas: 3, limits: DEFAULT_LIMITS });
  expect(events.slice(0, 4)).toEqual(['case', 'renewal', 'case', 'renewal']);
});
