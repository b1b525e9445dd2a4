/** Tests that a bug keeps its name although its messages vary, and that other bugs get other names. */

import { randomUUID } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { afterAll, afterEach, expect, it, vi } from 'vitest';
import type { RaceError, Slow } from '../../src/race/index.ts';
import { race } from '../../src/race/index.ts';
import { Counter } from './counter.ts';
import { randomLetters } from './random-letters.ts';

const directory = mkdtempSync(join(tmpdir(), 'race-names-'));
const accepted = join(directory, 'accepted.json');

afterEach(() => rmSync(accepted, { force: true }));
afterAll(() => rmSync(directory, { recursive: true }));

/** Returns the damage of a race whose loser throws the given message. */
function damageOf(messageOf: () => string): Promise<unknown> {
  return race({
    object(slow: Slow) {
      const db = slow(new Counter());
      const op = async (_key: string): Promise<void> => {
        const message = messageOf();
        const before = await db.get();
        if ((await db.increment()) > before + 1) throw new Error(message);
      };
      return { op, read: () => db.get() };
    },
    calls: { op: [fc.constant('a')] },
    clients: 2,
    seed: 1,
    runs: 20,
    keep: false,
    accepted,
  }).then(
    () => [],
    (error: RaceError) => error.findings?.flatMap(({ damage }) => damage) ?? error,
  );
}

it.each<[string, () => string, string]>([
  ['a UUID', () => `up-${randomUUID()}.tmp`, 'up-*.tmp'],
  ['a UUID with a group of letters', () => 'up-0a1b2c3d-face-4bed-a123-0123456789ab', 'up-*'],
  ['a hash that contains an argument', () => 'up-3a41b9.tmp', 'up-*.tmp'],
  ['a process ID and a counter', () => 'up-4021-17.tmp', 'up-*.tmp'],
  ['a negative number', () => 'stock is -3', 'stock is *'],
  ['random letters', () => `up-${randomLetters()}-small.tmp`, 'up-*-small.tmp'],
  ['a fixed word beside a random one', () => `xkqzwe.${randomLetters()}`, 'xkqzwe.*'],
  ['an argument before a number', () => 'log-a2', 'log-**'],
])('names an error with %s', async (_, messageOf, name) => {
  expect(await damageOf(messageOf)).toEqual([`Error: ${name}`]);
});

it('keeps the words of a random choice between fixed messages', async () => {
  const choose = (): string => (Math.random() < 0.5 ? 'locked' : 'missing');
  expect(await damageOf(choose)).not.toContain('Error: *');
});

async function accept(messageOf: () => string): Promise<void> {
  vi.stubEnv('RACE_ACCEPT', '1');
  await damageOf(messageOf).finally(() => vi.unstubAllEnvs());
}

it.each<[string, () => string, string[]]>([
  ['covers other random letters', () => `up-${randomLetters()}`, []],
  ['does not hide a fixed name of that form', () => 'up-index', ['Error: up-index']],
  ['does not hide another prefix', () => `thumb-${randomLetters()}`, ['Error: thumb-*']],
])('an accepted generated name %s', async (_, messageOf, expected) => {
  await accept(() => `up-${randomUUID()}`);
  expect(await damageOf(messageOf)).toEqual(expected);
});

it('does not let an accepted bare ID hide an ID with a prefix', async () => {
  await accept(() => randomUUID());
  expect(await damageOf(() => `up-${randomUUID()}`)).toEqual(['Error: up-*']);
});

it.each([
  ['no order-47', 'no *'],
  ['no up-3a41b9', 'no ***'],
  ['no up-0a1b2c3d-face-4bed-a123-0123456789ab', 'no *'],
])('accepts %j under the name %j of version 0.7', async (message, name) => {
  const entry = { harm: 'result', trigger: 'overlap', methods: ['op', 'op'] };
  const findings = [{ ...entry, damage: [`Error: ${name}`] }];
  writeFileSync(accepted, JSON.stringify({ format: 'porcupine-ts/race-accepted@1', findings }));
  expect(await damageOf(() => message)).toEqual([]);
});
