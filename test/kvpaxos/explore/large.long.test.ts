// @module-tag search
// Explores the configurations that take several seconds each.

import { expect, test } from 'vitest';
import { CORRECT_IMPLEMENTATION } from '../../explorer/configurations.ts';
import {
  expectCounts,
  exploreByName,
  isQuick,
  LARGE,
  mutantImplementation,
  SMALL,
} from './counts.ts';
import { DETECTIONS } from './mutants.ts';

test.each(
  Object.entries({ ...SMALL, ...LARGE }).filter(([name]) => name in LARGE || !isQuick(name)),
)(
  'unmodified kvpaxos has the expected state count and no violations in configuration %s',
  expectCounts,
);

test.each(Object.keys(SMALL))(
  'state-space reduction preserves every terminal state of configuration %s',
  (name) => {
    const reduced = exploreByName(name, CORRECT_IMPLEMENTATION, { recordsGraph: true });
    const unreduced = exploreByName(name, CORRECT_IMPLEMENTATION, {
      recordsGraph: true,
      isReduced: false,
    });
    expect(reduced.terminalStates).toEqual(unreduced.terminalStates);
    expect(reduced.ends).toBe(unreduced.ends);
  },
);

test.each(DETECTIONS.filter(({ configuration }) => !isQuick(configuration)))(
  'the mutant $mutant violates $violation in configuration $configuration',
  ({ configuration, mutant, violation }) => {
    expect(exploreByName(configuration, mutantImplementation(mutant)).finding?.violation.id).toBe(
      violation,
    );
  },
);
