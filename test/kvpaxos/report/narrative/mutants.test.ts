// Checks that the narratives of mutants show their key events, and that the narrative of unmodified
// kvpaxos reports no misbehavior in the same scenario.

import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { simulate } from '../../../../src/kvpaxos/testing/sim/simulate.ts';
import { checkRun } from '../../../../src/lab/run/check-run.ts';
import { runRecord } from '../../../../src/lab/run/record.ts';
import { parseScenario } from '../../../../src/builtin/formats.ts';
import { accountOf } from '../../../../src/lab/narrative/account.ts';
import { withPlugin } from '../../../../src/builtin/reports.ts';
import { MUTANTS } from '../../../../src/kvpaxos/testing/mutants/mutants.ts';
import { findSystem } from '../../../../src/kvpaxos/testing/registry.ts';

const scenarioDirectory = new URL('../../../../scenarios/mutants/', import.meta.url);

/** Returns the event lines of a scenario's narrative, without the header and the verdict. */
function narrateEvents(system: string, name: string): string[] {
  const file = `${name}.json`;
  const scenario = parseScenario(readFileSync(new URL(file, scenarioDirectory), 'utf8'), file);
  const code = findSystem(system)?.code;
  if (code === undefined) throw new Error(`no system ${system}`);
  const outcome = simulate(scenario, code, { trace: true });
  const environment = { system, host: 'sim', protocolVersion: 1 } as const;
  const record = withPlugin(runRecord(environment, scenario, outcome, checkRun(outcome)));
  return accountOf(record).story.map(({ when, text }) => `  ${when}  ${text}`);
}

const EXPECTED_PHRASES: Readonly<Record<string, readonly string[]>> = {
  'accept-below-promise': ['r1 accepts slot 0 in ballot 1.0, although at 22 ms it promised 2.1'],
  'amnesiac-voter': ['restarts with an empty disk'],
  'any-folder': [
    'r1 crashes and is restarted on a data directory of another cluster',
    'r1 restarts from its disk, which has no record of its acceptance of slots 1 and 2',
  ],
  'commit-compares-one': ['commit y = "b" if x is absent, y is absent → r0 returns: done'],
  'commit-in-parts': ['not done, x is absent, y is "a"', 'get x → r0 returns: x is "b"'],
  'credits-another': [
    'accepted by r0 and r1 (of 5 voters); r0 decides it after double-counting r1',
  ],
  'damage-is-the-end': [
    'which has lost the command of 1 acceptance',
    'r0 reported nothing although it had accepted that slot',
  ],
  'decided-by-number': [
    'accepted by r0 alone (of 3 voters); r0 decides it',
    'a command that it accepted in another ballot',
  ],
  'dedup-lost-at-failover': ['r1 decides slot 5: append "b" to x from c0, again'],
  'disjoint-quorums': ['quorums of 1 and 2 among 3 need not intersect'],
  'eviction-by-chance': ['evicts 1 session'],
  'execute-without-session': ['r2 expires 1 session at slot 3'],
  'expired-is-failed': [
    'r0 expires 1 session',
    'c1 gives up on put x = "a": failed with no effect: the session has expired',
  ],
  'expiry-by-local-clock': [
    'the last operation has ended: a quorum is healed',
    'the liveness check isolates r',
    'r2 expires 1 session',
  ],
  'first-accepted': ['r0 reported a session for c0 in 1.0; r2 reported a session for c0 in 2.1'],
  'ignore-accepted': ['promises for ballot 2.2: r2 and r1 reported delete x from c0 in 1.0'],
  'leads-though-overtaken': ['r1 already knew that the first command was decided for slot 4'],
  'lease-forgotten': ['r0 relies on its lease: r1 last acknowledged the heartbeat from 274 ms'],
  'lease-not-honoured': ['r0 relies on its lease: r1 last acknowledged the heartbeat from 474 ms'],
  'lease-outlives-clock': ['r0 relies on its lease: r1 last acknowledged the heartbeat from 24 ms'],
  'lease-outlives-transfer': ['r0 accepts the operator’s request', 'r0 relies on its lease: r1'],
  'lease-ballot-in-memory': ['has no record of ballot 1.0, to which it granted a lease'],
  'lease-unpromised': ['has no record of ballot 1.0, to which it granted a lease'],
  'local-reads': ['r0 does not confirm that it is still the leader'],
  'lock-trusts-pid': [
    'a second process tries to open the data directory of r1',
    'r1 restarts from its disk, which has no record of its acceptance of slots 0, 1 and 2',
  ],
  'lone-candidate': [
    '144 ms  the last operation has ended: a quorum is healed',
    'promises for ballot 2.2: r2 reported nothing, and no other replica promised',
  ],
  'lost-is-nothing': ['r0 reported a command lost from disk in 1.0; r1 reported nothing'],
  'minority-quorum': [
    'accepted by r0 alone (of 3 voters); r0 decides it, although the quorum is 2',
  ],
  'no-dedup': ['r0 decides slot 3: append "a" to x from c0, again'],
  'old-acceptance-counts': ['r0 decides it after counting r2’s acceptance from ballot 1.0'],
  'old-life-counts': ['r0 (generation 2, but the voter is generation 0)'],
  'promise-below-promise': ['r1 promises ballot 1.0, although at 62 ms it promised 1.1'],
  'promise-cut-short': ['r2 and r1 reported nothing although they had accepted that slot'],
  'promise-what-is-gone': ['r1 reported nothing, having compacted the log below slot 4'],
  'proposed-only-once': [
    'r0 is still the leader at the end; it last sent its proposal for slot 0 at 24 ms',
  ],
  'read-by-old-round': ['r0 treats the read as confirmed: r1 last acknowledged'],
  'read-without-quorum': ['r0 treats the read as confirmed'],
  'reign-outlives-configuration': [
    'ballot 1.0 belongs to configuration 0, ballot 2.3 to configuration 1',
  ],
  'rounds-start-anew': ['r0 reported configuration 1 in 2.0'],
  'short-read-is-whole': [
    'a sector of its log becomes unreadable',
    'r0 restarts from its disk, which has no record of its acceptance of slots 1 and 2',
  ],
  'silence-is-failed': ['failed with no effect: timed out', 'x is "a"'],
  'skip-gaps': ['r2 applies slot 1 out of order (its first undecided slot is 0)'],
  'stale-snapshot': [
    'r3 installs a stale snapshot that rolls its state back from slot 1 to slot 0',
  ],
  'truncates-beyond': [
    'r0 reported nothing although it had accepted that slot; afterwards it accepted the earlier slot 1',
  ],
  'two-promises-a-round': [
    'r1 promises ballot 1.0, although at 12 ms it promised 1.1, which has the same round',
  ],
  'void-configuration-awaited': ['r0 decides slot 2: configuration 1, again'],
  'volatile-acceptance': ['which has no record of its acceptance of slots 0 and 1'],
  'volatile-promise': ['which has no record of its promise of 2.1'],
};

describe('mutant narratives', () => {
  it.each(Object.keys(EXPECTED_PHRASES))(
    'describes the events that cause the failure of %s',
    (name) => {
      const narrative = narrateEvents(`kvpaxos:${name}`, name);
      const matchedPhrases = (EXPECTED_PHRASES[name] ?? []).filter((text) =>
        narrative.some((line) => line.includes(text)),
      );
      expect(matchedPhrases).toEqual(EXPECTED_PHRASES[name]);
    },
  );

  it.each(MUTANTS)(
    'keeps narrative lines within 142 characters for the mutant $name',
    ({ name }) => {
      const longLines = narrateEvents(`kvpaxos:${name}`, name).filter(
        (line) => line.length > 142 && !/ crashes,? and /.test(line),
      );
      expect(longLines).toEqual([]);
    },
  );
});

/** Matches phrases that should appear only when a replica violates the protocol. */
const MISBEHAVIOR_PATTERN = /although|has no record of|does not confirm|no other replica promised/;

describe('narrative of unmodified kvpaxos', () => {
  it.each(MUTANTS)(
    'reports no protocol violation when unmodified kvpaxos runs the scenario of the mutant $name',
    ({ name }) => {
      expect(
        narrateEvents('kvpaxos', name).filter((line) => MISBEHAVIOR_PATTERN.test(line)),
      ).toEqual([]);
    },
  );
});
