// For a system that runs as real processes, the first cases follow a fixed plan, so that even a
// short campaign tests every fault.

import { expect, it } from 'vitest';
import { system } from '../../../examples/etcd.ts';
import { COMMON_FAULTS } from '../../../src/lab/faults/common.ts';
import { targetOf } from '../../../src/lab/faults/fault.ts';
import {
  DEFAULT_LIMITS,
  newGenerator,
  generateScenario,
} from '../../../src/lab/generate/generate.ts';
import { formatScenario, parseScenario } from '../../../src/builtin/formats.ts';
import { generatorSettingsFor } from '../../../src/lab/generate/settings.ts';
import { PROCESS_FAULTS } from '../../../src/systems/process/definition.ts';

it.each([1, 2, 3])(
  'the initial cases inject each fault on the leader and then on a follower, using one key (seed %i)',
  async (seed) => {
    const settings = await generatorSettingsFor(system, 'live', 3, PROCESS_FAULTS);
    const generator = newGenerator({ ...DEFAULT_LIMITS, ...settings });
    const expectedFaults = ['leader', 1].flatMap((target) =>
      PROCESS_FAULTS.filter((kind) => kind in COMMON_FAULTS).map((kind) => [kind, target]),
    );
    expectedFaults.forEach((expectedFault, index) => {
      const scenario = generateScenario(generator, seed, index);
      expect(scenario.faults.map((fault) => [fault.kind, targetOf(fault)])).toEqual([
        expectedFault,
      ]);
      const allOperations = scenario.clients.flatMap(({ operations }) => operations);
      expect(new Set(allOperations.map(({ operation }) => operation.key)).size).toBe(1);
      expect(parseScenario(formatScenario(scenario), 'case.json')).toEqual(scenario);
    });
  },
);
