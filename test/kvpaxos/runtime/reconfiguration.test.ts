// A membership change is reported as complete only after enough of the new voters know the new
// configuration.

import { expect, it } from 'vitest';
import { isReconfigurationSettled } from '../../../src/kvpaxos/runtime/client/reconfiguration.ts';
import { firstConfiguration } from '../../../src/kvpaxos/protocol/configuration.ts';
import { replicaId } from '../../../src/kvpaxos/protocol/ids.ts';

const [r0, r1, r2, r3, r4] = [0, 1, 2, 3, 4].map(replicaId) as [never, never, never, never, never];
const before = firstConfiguration([r0, r1, r2]);
const after = { ...firstConfiguration([r0, r3, r4]), number: 1 };
const change = { kind: 'set', voters: [r0, r3, r4] } as const;

it.each([
  ['incomplete when only the leader has applied it', [after, before, before, null, null], false],
  [
    'incomplete when only the leader and the removed voters have applied it',
    [after, after, after, before, before],
    false,
  ],
  [
    'complete when a majority of the new voters have applied it',
    [after, before, before, after, before],
    true,
  ],
  [
    'complete when the leader is unreachable but the added voters have applied it',
    [null, before, before, after, after],
    true,
  ],
  [
    'incomplete when no reachable replica has applied it',
    [null, before, before, before, before],
    false,
  ],
  ['incomplete when no replica responds', [null, null, null, null, null], false],
])('a membership change is %s', (_, configurations, expected) => {
  expect(isReconfigurationSettled(new Map(configurations.entries()), change)).toBe(expected);
});

it.each([
  [{ kind: 'add', replica: r3 }, true],
  [{ kind: 'add', replica: r1 }, false],
  [{ kind: 'remove', replica: r1 }, true],
  [{ kind: 'remove', replica: r3 }, false],
  [{ kind: 'replace', remove: r1, add: r3 }, true],
  [{ kind: 'replace', remove: r3, add: r1 }, false],
  [{ kind: 'replace', remove: r0, add: r4 }, false],
  [{ kind: 'set', voters: [r0, r3] }, false],
  [{ kind: 'quorums', phase1: 2, phase2: 2 }, true],
  [{ kind: 'quorums', phase1: 3, phase2: 1 }, false],
] as const)(
  'when the voters are r0, r3 and r4, the membership change %o counts as complete: %s',
  (requestedChange, expected) => {
    const configurations = new Map([0, 3, 4].map((id) => [id, after]));
    expect(isReconfigurationSettled(configurations, requestedChange)).toBe(expected);
  },
);
