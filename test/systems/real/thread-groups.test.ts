import { expect, it } from 'vitest';
import { quoteThreads } from '../../../src/lab/narrative/threads.ts';
import type { RunRecord } from '../../../src/lab/run/record.ts';
import { groupStacks } from '../../../src/systems/real/threads/groups.ts';
import { rulesOutLockWaits, RUNTIMES } from '../../../src/systems/real/threads/runtimes.ts';
import { parseGo, parsePython } from '../../../src/systems/real/threads/stacks.ts';

const goroutine = (state: string, call: string, line: number): string =>
  `goroutine 1 [${state}]:\n${call}(...)\n\tsync/a.go:1\nmain.f()\n\ta.go:${String(line)}\nmain.main()\n\ta.go:99\n\n`;

const many = (count: number, state: string, call: string): string =>
  Array.from({ length: count }, (_, nth) => goroutine(state, call, nth + 1)).join('');

function quote(...dumps: string[]) {
  const threadDumps = dumps.map((text, replica) => ({
    replica,
    groups: groupStacks(parseGo(text), '/'),
    notes: [],
  }));
  return quoteThreads({ threadDumps, nodeNames: ['n0', 'n1'] } as unknown as RunRecord);
}

const IDLE = many(5, 'semacquire', 'sync.(*WaitGroup).Wait');

it('lock waiters come first, and neither they nor another node displace the holder', () => {
  const stuck =
    goroutine('chan send', 'runtime.chansend1', 50) +
    many(30, 'semacquire', 'sync.(*RWMutex).RLock');
  const [first, second] = quote(IDLE, stuck);
  expect(first?.caption).toContain('The threads of n1');
  expect(first?.lines.filter((line) => line.includes('goroutine'))).toEqual([
    ...Array<string>(6).fill(
      'waiting for a lock: 1 goroutine [semacquire] in sync.(*RWMutex).RLock',
    ),
    '1 goroutine [chan send]',
  ]);
  expect(second?.lines).toHaveLength(5);
});

it('a node is quoted in full if no node waits for a lock', () => {
  expect(quote(IDLE)[0]?.lines).toHaveLength(15);
});

it('only a complete dump without a lock waiter rules one out', () => {
  const end = 'rip    0x1\n';
  const waiter = goroutine('semacquire', 'sync.(*Mutex).Lock', 1);
  const dumps = [IDLE + end, IDLE, IDLE + waiter + end, end];
  expect(dumps.map((dump) => rulesOutLockWaits(RUNTIMES.go, dump))).toEqual([
    true,
    false,
    false,
    false,
  ]);
});

it('a Python thread waits for a lock only if its innermost frame takes one', () => {
  const cwd = `${import.meta.dirname}/fixtures/stuck`;
  const thread = (...places: string[]): string =>
    `Thread 1 (most recent call first):\n${places.map((place) => `  File ${place} in f\n`).join('')}`;
  const atLock = `"${cwd}/locks.py", line 2`;
  const dump =
    thread('"/usr/lib/python3.11/socket.py", line 5', atLock) +
    thread(`"${cwd}/locks.py", line 3`) +
    thread(atLock);
  const groups = groupStacks(parsePython(dump), cwd);
  expect(groups.map(({ waitsForLock }) => waitsForLock)).toEqual([true, undefined, undefined]);
});
