import { runCampaign } from 'linlab';
import { DEFAULT_LIMITS } from '../../src/lab/generate/generate.ts';
import { expect, it, vi } from 'vitest';
import { mapSystem, requestFor } from '../lab/campaign/map-system.ts';

async function warningsOf(action: () => unknown): Promise<unknown[]> {
  const spy = vi.spyOn(process, 'emitWarning').mockImplementation(() => undefined);
  try {
    await action();
    return spy.mock.calls.map(([message]) => message);
  } finally {
    spy.mockRestore();
  }
}

it.each([
  [{ fault: ['crash'] }, '`fault` has no effect: did you mean `faults`?'],
  [{ timeoutMs: 5 }, 'for an object: `timeoutMs` has no effect'],
  [{ command: 'server', perform: () => null }, 'for a program: `open` has no effect'],
])('defineSystem warns about an option that has no effect when given %j', async (changes, text) => {
  expect(await warningsOf(() => mapSystem(changes))).toEqual([expect.stringContaining(text)]);
});

it.each<[object, string]>([
  [{ replicas: 3 }, '`replicas` has no effect'],
  [{ allowInconclusve: true }, 'did you mean `allowInconclusive`?'],
  [{ limits: { ...DEFAULT_LIMITS, faults: ['clock'] } }, '`limits.faults: clock` has no effect'],
])('runCampaign warns about an option that has no effect when given %j', async (changes, text) => {
  const request = requestFor(mapSystem(), { casesMax: 3, ...changes });
  expect(await warningsOf(() => runCampaign(request))).toEqual([expect.stringContaining(text)]);
});
