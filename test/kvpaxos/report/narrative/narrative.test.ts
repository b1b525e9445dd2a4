// Snapshot tests of complete narratives for mutants and for unmodified kvpaxos.

import { describe, expect, it } from 'vitest';
import { simulate } from '../../../../src/kvpaxos/testing/sim/simulate.ts';
import { checkRun } from '../../../../src/lab/run/check-run.ts';
import type { RunRecord } from '../../../../src/lab/run/record.ts';
import { runRecord } from '../../../../src/lab/run/record.ts';
import { parseScenario } from '../../../../src/builtin/formats.ts';
import type { Scenario } from '../../../../src/lab/scenario/scenario.ts';
import { narrateRun } from '../../../../src/builtin/reports.ts';
import { findSystem } from '../../../../src/kvpaxos/testing/registry.ts';

function simulateRecord(system: string, scenario: Scenario): RunRecord {
  const code = findSystem(system)?.code;
  if (code === undefined) throw new Error(`no system ${system}`);
  const outcome = simulate(scenario, code, { trace: true });
  const environment = { system, host: 'sim', protocolVersion: 1 } as const;
  return runRecord(environment, scenario, outcome, checkRun(outcome));
}

function runYaml(system: string, yaml: string): RunRecord {
  return simulateRecord(system, parseScenario(`format: linlab/scenario@1\n${yaml}`, 'inline.yaml'));
}

/** Narrates a run with placeholders for the text that comes from the checker and the invariants. */
function narrateWithPlaceholders(record: RunRecord): string {
  const failures = record.failures.map((failure) => ({ ...failure, detail: 'DETAIL' }));
  const judgement = { ...record.judgement, explanation: 'BECAUSE' };
  return narrateRun({ ...record, failures, judgement }).join('\n');
}

const STALE_READ = `replicas: 3
clients:
  - operations:
      - { afterMs: 300, operation: { kind: put, key: x, value: "1" } }
      - { afterMs: 350, operation: { kind: get, key: x } }
  - operations:
      - { afterMs: 630, operation: { kind: put, key: x, value: "2" } }
faults:
  - { kind: partition, shape: { kind: isolate, target: leader }, atMs: 400, forMs: 1500 }
`;

const LOST_REPLY = `name: lost reply
replicas: 3
clients:
  - operations:
      - { afterMs: 100, operation: { kind: append, key: x, value: a } }
      - { afterMs: 10, operation: { kind: get, key: x } }
overrides:
  - { kind: drop, from: r0, to: c0, message: reply, about: c0/1, occurrence: 0 }
  - { kind: delay, ms: 40, from: r0, to: r1, message: accept, about: "1.0 #1", occurrence: 0 }
  - { kind: drop, from: r0, to: r1, message: accept, about: "1.0 #77", occurrence: 0 }
`;

const SLOT_CONFLICT = `replicas: 3
clients:
  - operations:
      - { afterMs: 100, operation: { kind: put, key: x, value: a } }
  - operations:
      - { afterMs: 500, operation: { kind: get, key: x } }
      - { operation: { kind: put, key: x, value: b } }
      - { operation: { kind: get, key: x } }
faults:
  - { kind: partition, shape: { kind: isolate, target: leader }, atMs: 90, forMs: 3000 }
  - { kind: crash, target: 1, atMs: 400, forMs: 300 }
`;

const MIXED_FAULTS = `replicas: 3
clients:
  - operations:
      - { afterMs: 100, operation: { kind: put, key: x, value: a } }
      - { operation: { kind: get, key: x } }
faults:
  - { kind: crash, target: leader, atMs: 115, forMs: 300 }
  - { kind: pause, target: 1, atMs: 120, forMs: 1100 }
  - { kind: drop, perMille: 500, atMs: 700, forMs: 100 }
overrides:
  - { kind: slow-sync, replica: 1, sync: 2, ms: 50 }
progressWithinMs: 5000
`;

const RECONFIGURATION = `replicas: 3
cluster: { spares: 1, settings: { snapshotEverySlots: 6, keepSlots: 2 } }
clients:
  - operations:
      - { afterMs: 100, operation: { kind: put, key: x, value: a } }
      - { afterMs: 1500, operation: { kind: get, key: x }, read: here }
  - pipeline: 2
    operations:
      - { afterMs: 110, operation: { kind: append, key: y, value: a } }
      - { afterMs: 0, operation: { kind: append, key: y, value: b } }
faults:
  - { kind: reconfigure, change: { kind: replace, remove: 2, add: 3 }, atMs: 150, forMs: 900 }
  - { kind: wipe, target: 1, atMs: 700, forMs: 100 }
  - { kind: disk-full, target: 3, atMs: 1200, forMs: 50 }
  - { kind: transfer, to: 1, atMs: 1250, forMs: 200 }
progressWithinMs: 5000
progressBy: quorum
`;

describe('narrateRun', () => {
  it('describes reconfiguration, leadership transfer and disk faults', () => {
    expect(narrateWithPlaceholders(runYaml('kvpaxos', RECONFIGURATION))).toMatchInlineSnapshot(`
      "✓ linearizable (4 operations, 4 faults)
        BECAUSE.

        kvpaxos on sim: 3 replicas, 1 spare and 2 clients. Settings: snapshotEverySlots 6, keepSlots 2; clients have up to 2 operations in flight at once. After the last response, a quorum is healed and isolated from the other replicas, and every client must be served again within 5000 ms.
               24 ms  r0 becomes leader with ballot 1.0
              100 ms  c0 invokes put x = "a" at r0
              110 ms  c1 invokes append "a" to y at r1
              110 ms  c2 invokes append "b" to y
              122 ms  r3 installs the state before the first slot
              144 ms  c0 receives from r0: ok
              150 ms  an operator requests that r3 replace r2 as a voter (tries for 900 ms)
              162 ms  r0 has completed the operator’s request
              162 ms  configuration 1: r0, r1 and r3 (generation 1) vote
              162 ms  r0 no longer leads
              164 ms  c1 receives from r0: ok
              164 ms  c2 receives from r0: ok
              176 ms  r0 becomes leader with ballot 2.0
              700 ms  r1 crashes and gets an empty disk if the cluster can tolerate it, for 100 ms
              800 ms  r1 restarts with an empty disk
              800 ms  r1 can no longer guarantee its earlier votes and starts acceptor generation 2
              851 ms  r1 installs a snapshot of the slots below 7, with 2 keys and 2 sessions
              854 ms  configuration 2: r0, r1 (generation 2) and r3 (generation 1) vote
              854 ms  r0 no longer leads
              868 ms  r0 becomes leader with ballot 3.0
             1200 ms  every write to the disk of r3 fails, for 50 ms
             1250 ms  the disk of r3 works again
             1250 ms  an operator requests a leadership transfer to r1 (tries for 200 ms)
             1250 ms  r0 accepts the operator’s request
             1262 ms  r0 no longer leads
             1269 ms  r1 becomes leader with ballot 4.1
        1644–1674 ms  c0: get x (follower read) → r0 returns: x is "a"
             1674 ms  the liveness check isolates r1 and r2 for the rest of the run
             1886 ms  r0 becomes leader with ballot 5.0
        A valid order of operations: put x = "a" (c0), append "a" to y (c1), append "b" to y (c2), get x (c0)."
    `);
  });

  it('describes a stale read from an isolated leader', () => {
    expect(
      narrateWithPlaceholders(runYaml('kvpaxos:local-reads', STALE_READ)),
    ).toMatchInlineSnapshot(
      `
      "✗ violation: stale-read (3 operations, 1 fault)
        Returned a stale value: c0 wrote x = "1" and got a response at 344 ms. c1 then wrote x = "2" and got a response at 684 ms. c0 then read x and got "1". Expected "2" or a newer value.

        kvpaxos:local-reads on sim: 3 replicas and 2 clients.
             24 ms  r0 becomes leader with ballot 1.0
        300–344 ms  c0: put x = "1" → r0 returns: ok
            400 ms  the leader, r0, is isolated from r1 and r2, for 1.5 s
            624 ms  r2 becomes leader with ballot 2.2
        630–684 ms  c1: put x = "2" → r2 returns: ok
        694–704 ms  c0: get x → r0 returns: x is "1"
                      r0 does not confirm that it is still the leader"
    `,
    );
  });

  it('describes a stale read when the run has no trace', () => {
    expect(
      narrateWithPlaceholders({ ...runYaml('kvpaxos:local-reads', STALE_READ), trace: null }),
    ).toMatchInlineSnapshot(
      `
      "✗ violation: stale-read (3 operations, 1 fault)
        Returned a stale value: c0 wrote x = "1" and got a response at 344 ms. c1 then wrote x = "2" and got a response at 684 ms. c0 then read x and got "1". Expected "2" or a newer value.

        kvpaxos:local-reads on sim: 3 replicas and 2 clients.
        300–344 ms  c0: put x = "1" → ok
            400 ms  the leader is isolated from the other replicas, for 1.5 s
        630–684 ms  c1: put x = "2" → ok
        694–704 ms  c0: get x → x is "1""
    `,
    );
  });

  it('describes a retried request that is executed twice', () => {
    expect(narrateWithPlaceholders(runYaml('kvpaxos:no-dedup', LOST_REPLY))).toMatchInlineSnapshot(
      `
      "✗ violation: duplicated-append (2 operations, 1 lost reply, 1 delayed accept, 1 lost accept)
        Executed an append twice: c0 appended "a" to x once and then read "aa".

        Lost reply.
        kvpaxos:no-dedup on sim: 3 replicas and 1 client.
             24 ms  r0 becomes leader with ballot 1.0
            100 ms  c0 invokes append "a" to x at r0
            105 ms  the first accept 1.0 #1 from r0 to r1 is 40 ms late
            139 ms  r0 decides slot 2: append "a" to x from c0
            139 ms  the first reply c0/1 from r0 to c0 is lost
            272 ms  c0 retries at r1
            299 ms  r0 decides slot 3: append "a" to x from c0, again
            304 ms  c0 receives from r0: ok
        314–334 ms  c0: get x → r0 returns: x is "aa"
            334 ms  unused override: the first accept 1.0 #77 from r0 to r1 is lost"
    `,
    );
  });

  it('describes how two commands were chosen for one slot', () => {
    expect(
      narrateWithPlaceholders(runYaml('kvpaxos:minority-quorum', SLOT_CONFLICT)),
    ).toMatchInlineSnapshot(
      `
      "✗ violation: invariant:chosen-once (4 operations, 2 faults)
        Chose two different commands for the same log slot: at 276 ms slot 1 is assigned no-op, although a session for c0 was already chosen for it.

        kvpaxos:minority-quorum on sim: 3 replicas and 2 clients.
         24 ms  r0 becomes leader with ballot 1.0
         90 ms  the leader, r0, is isolated from r1 and r2, for 3 s
        100 ms  c0 invokes put x = "a" at r0
        107 ms  r0 decides slot 1: a session for c0
        119 ms  r0 decides slot 2: put x = "a" from c0
        124 ms  c0 receives from r0: ok
        274 ms  r1 becomes leader with ballot 2.1
        276 ms  r1 decides slot 1: no-op
        276 ms  slot 1 has two commands: chosen-once is violated
                  first a session for c0 in ballot 1.0: accepted by r0 alone (of 3 voters); r0 decides it, although the quorum is 2
                  then no-op in ballot 2.1: accepted by r1 alone (of 3 voters); r1 decides it, although the quorum is 2
                … 9 more lines after that"
    `,
    );
  });

  it('describes a passing run with a crash, a pause and message loss', () => {
    expect(narrateWithPlaceholders(runYaml('kvpaxos', MIXED_FAULTS))).toMatchInlineSnapshot(
      `
      "✓ linearizable (2 operations, 3 faults, 1 slow sync)
        BECAUSE.

        kvpaxos on sim: 3 replicas and 1 client. After the last response, all faults are healed, and every client must be served again within 5000 ms.
               24 ms  r0 becomes leader with ballot 1.0
              100 ms  c0 invokes put x = "a" at r0
              110 ms  the third disk sync of r1 takes 50 ms longer
              115 ms  the leader, r0, crashes, for 300 ms
              120 ms  r1 is paused, for 1.1 s
              250 ms  c0 retries at r1 (7 attempts until 1002 ms)
              415 ms  r0 restarts from its disk
              589 ms  r0 becomes leader with ballot 2.0
              700 ms  50 % of messages on every link are lost, for 100 ms
              800 ms  messages are no longer lost
             1034 ms  c0 receives from r0: ok
        1034–1054 ms  c0: get x → r0 returns: x is "a"
        A valid order of operations: put x = "a" (c0), get x (c0)."
    `,
    );
  });
});

describe('narrative length limit', () => {
  const operations = Array.from({ length: 60 }, (_, index) => ({
    afterMs: 7,
    operation: { kind: 'append' as const, key: 'x', value: String(index) },
  }));
  const longRun = simulateRecord('kvpaxos', {
    ...parseScenario(`format: linlab/scenario@1\n${STALE_READ}`, 'inline.yaml'),
    clients: Array.from({ length: 4 }, () => ({ operations })),
  });

  it('shortens a long narrative and counts the omitted lines', () => {
    const allLines = narrateRun(longRun, 10_000);
    const shortenedLines = narrateRun(longRun, 20);
    expect(allLines.length).toBeGreaterThan(200);
    expect(shortenedLines.length).toBeLessThan(45);
    const omittedCount = shortenedLines.reduce((sum, line) => {
      return sum + Number(/^ *… (\d+) more lines?/.exec(line)?.[1] ?? 0);
    }, 0);
    const gaps = shortenedLines.filter((line) => line.includes('more line')).length;
    expect(shortenedLines.length - gaps + omittedCount).toBe(allLines.length);
    expect(shortenedLines.filter((line) => !line.includes('more line'))).toStrictEqual(
      allLines.filter((line) => shortenedLines.includes(line)),
    );
  });
});
