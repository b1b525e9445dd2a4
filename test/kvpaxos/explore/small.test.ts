import { describe, expect, test } from 'vitest';
import { CONFIGURATIONS, CORRECT_IMPLEMENTATION } from '../../explorer/configurations.ts';
import { explore } from '../../explorer/explore.ts';
import { describePath } from '../../explorer/describe-path.ts';
import type { Configuration } from '../../explorer/types.ts';
import { MUTANTS } from '../../../src/kvpaxos/testing/mutants/mutants.ts';
import {
  configurationOf,
  expectCounts,
  exploreByName,
  isQuick,
  LARGE,
  mutantImplementation,
  SMALL,
} from './counts.ts';
import { DETECTIONS, NEEDS_NO_MUTANT, UNDETECTABLE_MUTANTS } from './mutants.ts';
import { sampleOf } from '../../support/runs.ts';

describe('model checking of unmodified kvpaxos', () => {
  test.each(sampleOf(Object.entries(SMALL).filter(([name]) => isQuick(name))))(
    'finds the expected number of states and no violations in configuration %s',
    { tags: ['slow', 'sampled'] },
    expectCounts,
  );

  test('every configuration has an expected state count', () => {
    const counted = [...Object.keys(SMALL), ...Object.keys(LARGE)].sort();
    expect(CONFIGURATIONS.map(({ name }) => name).sort()).toEqual(counted);
  });
});

describe('mutants', () => {
  test('every mutant is listed as either detected or undetectable by the model checker', () => {
    const listed = [
      ...DETECTIONS.map(({ mutant }) => mutant),
      ...Object.keys(UNDETECTABLE_MUTANTS),
    ].sort();
    expect(listed).toEqual(MUTANTS.map(({ name }) => name).sort());
  });

  test('every protocol rule has a mutant or a reason for having none', () => {
    const replaced = MUTANTS.flatMap(({ rules }) => Object.keys(rules ?? {}));
    const covered = new Set([...replaced, ...Object.keys(NEEDS_NO_MUTANT)]);
    expect([...covered].sort()).toEqual(Object.keys(CORRECT_IMPLEMENTATION.rules).sort());
  });

  test.each(DETECTIONS.filter(({ configuration }) => isQuick(configuration)))(
    'the mutant $mutant violates $violation in configuration $configuration',
    { tags: 'slow' },
    (detection) => {
      const { finding } = exploreByName(
        detection.configuration,
        mutantImplementation(detection.mutant),
      );
      expect(finding?.violation.id).toBe(detection.violation);
    },
  );
});

/** These configurations are small enough to explore without state-space reduction. */
const TINY_CONFIGURATIONS: readonly Configuration[] = [
  { ...configurationOf('snapshot'), requests: configurationOf('snapshot').requests.slice(0, 1) },
  {
    ...configurationOf('handover'),
    budget: { ...configurationOf('handover').budget, duplicates: 0 },
  },
  { ...configurationOf('steady'), requests: configurationOf('steady').requests.slice(1) },
  {
    ...configurationOf('reads-here'),
    budget: { ...configurationOf('reads-here').budget, heartbeats: 0 },
  },
];

const IMPLEMENTATIONS = [
  ['unmodified kvpaxos', CORRECT_IMPLEMENTATION],
  ['minority-quorum', mutantImplementation('minority-quorum')],
  ['ignore-accepted', mutantImplementation('ignore-accepted')],
  ['skip-gaps', mutantImplementation('skip-gaps')],
  ['silence-is-failed', mutantImplementation('silence-is-failed')],
  ['read-here-at-once', mutantImplementation('read-here-at-once')],
] as const;

describe.each(TINY_CONFIGURATIONS)('state-space reduction of $name', (configuration) => {
  const options = { stopsAtViolation: false, recordsGraph: true } as const;

  test.each(IMPLEMENTATIONS)(
    'reduction preserves all terminal states and violations of %s',
    { tags: 'slow' },
    (_, code) => {
      const reduced = explore(configuration, code, { ...options, isReduced: true });
      const unreduced = explore(configuration, code, { ...options, isReduced: false });
      expect(reduced.terminalStates).toEqual(unreduced.terminalStates);
      expect([...reduced.violations].sort()).toEqual([...unreduced.violations].sort());
      expect(reduced.ends).toBe(unreduced.ends);
      expect(reduced.states).toBeLessThanOrEqual(unreduced.states);
    },
  );

  test('the unreduced state graph has no cycles', { tags: 'slow' }, () => {
    const { edges, states } = explore(configuration, CORRECT_IMPLEMENTATION, {
      ...options,
      isReduced: false,
    });
    expect(states - countSortableStates(edges, states)).toBe(0);
  });
});

/**
 * Counts the states that a topological sort (Kahn, 1962) can order. A cycle leaves some unordered.
 */
function countSortableStates(
  edges: readonly (readonly [number, number])[],
  states: number,
): number {
  const incoming = new Array<number>(states).fill(0);
  const outgoing = new Map<number, number[]>();
  for (const [from, to] of edges) {
    incoming[to] = (incoming[to] ?? 0) + 1;
    const successors = outgoing.get(from);
    if (successors === undefined) outgoing.set(from, [to]);
    else successors.push(to);
  }
  const sorted = [...incoming.keys()].filter((state) => incoming[state] === 0);
  for (let index = 0; index < sorted.length; index++) {
    for (const to of outgoing.get(sorted[index] ?? -1) ?? []) {
      incoming[to] = (incoming[to] ?? 0) - 1;
      if (incoming[to] === 0) sorted.push(to);
    }
  }
  return sorted.length;
}

test('the topological sort excludes states that are part of a cycle', () => {
  const cyclicEdges = [[0, 1] as const, [1, 2] as const, [2, 1] as const];
  expect(countSortableStates(cyclicEdges, 3)).toBe(1);
});

test('describes a violation by the shortest path that reaches it', () => {
  const { finding, context } = exploreByName('quorums', mutantImplementation('disjoint-quorums'));
  expect(describePath(context, finding?.path ?? []).slice(-5)).toMatchInlineSnapshot(`
    [
      "    r0 decides #1: configuration 1",
      "    r0 is in configuration 1",
      "    r0 replies to c0/1: changed",
      "    r0 becomes leader with ballot 2.0",
      "    one-configuration: r0 adopts invalid configuration 1: quorums of 1 and 2 among 3 need not intersect",
    ]
  `);
});

test('stops at statesMax and reports the search as incomplete', () => {
  const { states, isComplete, finding } = exploreByName('handover', CORRECT_IMPLEMENTATION, {
    statesMax: 1000,
  });
  expect(isComplete).toBe(false);
  expect(states).toBeLessThan(1100);
  expect(finding).toBeNull();
});
