import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { parseScenario } from '../../../src/builtin/formats.ts';
import { sample } from '../../../src/lab/generate/draw.ts';
import { settingsChange } from '../../../src/kvpaxos/testing/generate/settings-change.ts';
import { CORRECT_CODE } from '../../../src/kvpaxos/testing/protocol-rules.ts';
import { simulate } from '../../../src/kvpaxos/testing/sim/simulate.ts';

const file = new URL('../../../scenarios/found/restart-with-other-settings.json', import.meta.url);
const scenario = parseScenario(readFileSync(file, 'utf8'), 'scenario.json');

it('a restart with other settings makes replicas diverge only before format 4', () => {
  expect(simulate(scenario, CORRECT_CODE).failures).toEqual([]);
  const { failures } = simulate({ ...scenario, cluster: { software: 3 } }, CORRECT_CODE);
  expect(failures[0]).toMatchObject({ id: 'same-state' });
});

it('generated settings changes are rolling, simultaneous, incomplete or taken back', () => {
  const shapes = Array.from({ length: 40 }, (_, seed) => {
    const faults = sample(settingsChange({ ...scenario, replicas: 3 }, true), seed);
    if (faults.length > 3) return 'taken back';
    if (faults.length < 3) return 'incomplete';
    return faults[0]?.atMs === faults[2]?.atMs ? 'simultaneous' : 'rolling';
  });
  expect(new Set(shapes)).toEqual(new Set(['rolling', 'simultaneous', 'incomplete', 'taken back']));
});
