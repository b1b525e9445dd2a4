// An in-memory store and a campaign request with defaults, for tests that vary one detail.

import fc from 'fast-check';
import type { Scenario, SystemUnderTest, Tools } from 'linlab';
import type { CampaignRequest } from '../../../src/lab/campaign/campaign.ts';
import type { RunOptions, RunOutcome } from '../../../src/lab/run/outcome.ts';
import { defineSystem, fresh } from 'linlab';
import { DEFAULT_LIMITS } from '../../../src/lab/generate/generate.ts';
import { kvModel } from 'linlab/porcupine';

export const key = fc.constantFrom('x', 'y');

export class MapStore {
  readonly rows = new Map<string, string>();
  get(name: string): string | null {
    return this.rows.get(name) ?? null;
  }
  put(name: string, value: string): void {
    this.rows.set(name, value);
  }
  cas(name: string, from: string, to: string): boolean {
    const matches = this.get(name) === from;
    if (matches) this.put(name, to);
    return matches;
  }
}

/**
 * Returns a correct in-memory store whose calls the scheduler can delay. `changes` overrides the
 * options passed to `defineSystem`.
 */
export function mapSystem(changes: object = {}): SystemUnderTest {
  return defineSystem({
    name: 'map',
    model: kvModel,
    operations: { get: { key }, put: { key, value: fresh() } },
    open: ({ slow }: Tools) => {
      const store = new MapStore();
      return slow({
        get: async (name: string) => store.get(name),
        put: async (name: string, value: string) => store.put(name, value),
      });
    },
    ...changes,
  });
}

/** Returns a store that loses every write, so that a write and a later read fail. */
export const forgetfulSystem = (): SystemUnderTest =>
  mapSystem({
    open: ({ slow }: Tools) => slow({ get: async () => null, put: async () => undefined }),
  });

type Execute = (scenario: Scenario) => Promise<RunOutcome>;

/** Wraps a system so that each run calls `around`, which can change the scenario or the outcome. */
export function intercept(
  system: SystemUnderTest,
  around: (scenario: Scenario, execute: Execute, options?: RunOptions) => Promise<RunOutcome>,
): SystemUnderTest {
  return {
    ...system,
    async start(host) {
      const running = await system.start(host);
      return {
        execute: (scenario, options) =>
          around(scenario, (candidate) => running.execute(candidate, options), options),
        stop: () => running.stop(),
      };
    },
  };
}

export function requestFor(
  system: SystemUnderTest,
  changes: Partial<CampaignRequest> = {},
): CampaignRequest {
  const ignore = (): void => undefined;
  return {
    system,
    host: 'sim',
    seed: 1,
    casesMax: 20,
    secondsMax: null,
    plateauCases: null,
    plateauChance: null,
    findingsMax: 1,
    replicas: 1,
    limits: DEFAULT_LIMITS,
    shard: { index: 1, of: 1 },
    guarantees: ['linearizable'],
    statesMax: null,
    signal: new AbortController().signal,
    onProgress: ignore,
    onFinding: ignore,
    onUnknown: ignore,
    ...changes,
  };
}
