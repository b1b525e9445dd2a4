// Checks that the mutants cover every listed bug class and every real bug found in kvpaxos.

import { readdirSync, readFileSync } from 'node:fs';
import { describe, expect, it, test } from 'vitest';
import { simulate } from '../../src/kvpaxos/testing/sim/simulate.ts';
import { checkRun } from '../../src/lab/run/check-run.ts';
import { parseScenario } from '../../src/builtin/formats.ts';
import { MUTANTS } from '../../src/kvpaxos/testing/mutants/mutants.ts';
import { findSystem } from '../../src/kvpaxos/testing/registry.ts';
import { BUG_CLASSES } from './bug-classes.ts';

const names = MUTANTS.map(({ name }) => name);

describe('bug classes', () => {
  it.each(BUG_CLASSES)(
    'the bug class $description has a mutant or a reason why it is impossible',
    ({ mutants, whyImpossible: notHere }) => {
      expect(names).toEqual(expect.arrayContaining([...mutants]));
      expect(mutants.length > 0).toBe(notHere === null);
    },
  );

  it('every mutant belongs to a bug class', () => {
    expect(new Set(BUG_CLASSES.flatMap(({ mutants }) => mutants))).toEqual(new Set(names));
  });
});

/** Maps each regression scenario to the mutant that reintroduces its bug. */
const MUTANT_BY_SCENARIO: Readonly<Record<string, string>> = {
  'beaten-after-a-change': 'leads-only-once',
  'behind-without-news': 'refused-without-news',
  'below-what-it-follows': 'rounds-start-anew',
  'decided-beyond-what-it-proposed': 'leads-though-overtaken',
  'gap-below-decided': 'gap-unnoticed',
  'lease-after-restart': 'lease-ballot-in-memory',
  'lease-of-an-empty-disk': 'lease-unpromised',
  'promise-over-forgotten': 'promise-what-is-gone',
  'questions-unanswered': 'reads-wait-for-ever',
  'redirects-in-circles': 'asks-the-same',
  'steady-writer': 'early-in-vain',
  'transfer-of-an-old-reign': 'late-transfer',
  'void-configuration': 'void-configuration-awaited',
};

/** Regression scenarios that no mutant reproduces, with the reason. */
const SCENARIOS_WITHOUT_MUTANT: Readonly<Record<string, string>> = {
  'a-dozen-appends': 'kvpaxos was correct, but the checker could not reach a verdict.',
  'always-one-behind':
    'A rule selects proposals for retransmission by age, but no rule controls what is sent with them.',
  'configuration-forgotten':
    'The simulator preserves a quorum of every configuration in which a voter may restart, so persisting a new configuration late causes no failure.',
  'halted-after-the-repair':
    'The bug was in the simulator, which did not restart a replica that halted in the same millisecond as the repair.',
  'lease-before-durable':
    'The lease-unpromised mutant has the same flaw but never waits for the disk. In this scenario it promises later and passes.',
  'nobody-feeds-the-first-slot':
    'The failure needs two bugs: an empty replica does not request catch-up, and no up-to-date replica starts an election (leads-only-once).',
  'news-that-is-old':
    'A rule controls whether decisions are sent, but no rule controls their starting slot.',
  'one-batch-a-heartbeat':
    'A rule selects proposals for retransmission, but no rule controls the number or timing of the batches.',
  'promises-released-together': 'kvpaxos was correct, but the simulator reordered its messages.',
  'sole-voter-adds-another': 'kvpaxos was correct, but the simulator healed too few replicas.',
  'restart-with-other-settings': 'No rule can read the local settings of a replica.',
  'settings-right-after-upgrade': 'No rule controls the status. planted-bugs.ts restores the bug.',
  'replace-under-load':
    'No rule selects the slot that a member must reach, or makes it catch up after a snapshot.',
  'lease-taken-back': 'No rule can read the requested lease. planted-bugs.ts restores the bug.',
  'disputed-replica-leads': 'No rule controls disputes.',
  'abandoned-snapshot-transfer': 'No rule controls when a snapshot transfer is given up.',
};

describe('regression scenarios of kvpaxos', () => {
  const directory = new URL('../../scenarios/found/', import.meta.url);

  it('every regression scenario has a mutant or a reason for having none', () => {
    const files = readdirSync(directory).filter((file) => file.endsWith('.json'));
    const listedNames = [
      ...Object.keys(MUTANT_BY_SCENARIO),
      ...Object.keys(SCENARIOS_WITHOUT_MUTANT),
    ];
    expect(listedNames.map((name) => `${name}.json`).sort()).toEqual(files.sort());
  });

  test.each(Object.entries(MUTANT_BY_SCENARIO))(
    'the regression scenario %s fails on the mutant %s',
    (name, mutant) => {
      const text = readFileSync(new URL(`${name}.json`, directory), 'utf8');
      const system = findSystem(`kvpaxos:${mutant}`);
      if (system === undefined) throw new Error(`no system for ${mutant}`);
      const { signature } = checkRun(simulate(parseScenario(text, name), system.code));
      expect(system.shows).toContain(signature);
    },
  );
});
