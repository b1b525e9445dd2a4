// Proves that each bug of the scoreboard's `members` store is reachable with that store's test.

import { cpSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { SystemUnderTest } from '../../../src/index.ts';
import { checkRun, parseScenario } from '../../../src/index.ts';
import { system, systemAt } from '../../../bench/known-bugs/blind/members/system.ts';
import { CHECKOUT } from '../../../bench/known-bugs/cases.ts';
import { changedSource, VARIANTS } from '../../../bench/known-bugs/subjects.ts';
import { withoutRepeat } from './systems.ts';
import { sampleOf } from '../../support/runs.ts';

const STORE = join(CHECKOUT, 'bench/known-bugs/blind/members');

function storeWith(bug: string): SystemUnderTest {
  const { subject, change } = VARIANTS.find(({ name }) => name === `members-${bug}`) ?? {};
  if (!subject || !change) throw new Error(`The scoreboard has no bug members-${bug}.`);
  const root = mkdtempSync(join(tmpdir(), 'linlab-members-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  symlinkSync(join(CHECKOUT, 'node_modules'), join(root, 'node_modules'), 'junction');
  cpSync(STORE, join(root, 'members'), { recursive: true });
  writeFileSync(join(root, change.file), changedSource(subject, change));
  return systemAt(pathToFileURL(join(root, 'members/server.ts')));
}

async function judge(store: SystemUnderTest, bug: string): Promise<string> {
  const file = join(STORE, 'scenarios', `${bug}.json`);
  const scenario = parseScenario(readFileSync(file, 'utf8'), file);
  const running = await withoutRepeat(store).start('sim');
  try {
    const { anomaly, verdict } = checkRun(await running.execute(scenario));
    return anomaly ?? verdict;
  } finally {
    await running.stop();
  }
}

async function expectReachable(bug: string, anomaly: string): Promise<void> {
  expect(await judge(storeWith(bug), bug)).toBe(anomaly);
  expect(await judge(system, bug)).toBe('linearizable');
}

describe('the store `members` of the scoreboard', () => {
  it.each(
    sampleOf([
      ['heartbeat-acks-unsynced', 'lost-write'],
      ['truncation-keeps-config', 'invariant:same index, same voters'],
    ]),
  )('fails the scenario of %s only with that bug', { tags: 'sampled' }, expectReachable);

  it.each([
    ['removals-overlap', 'lost-update'],
    ['learner-never-votes', 'liveness'],
    ['prevote-ignores-old-terms', 'liveness'],
    ['transfer-keeps-lease', 'stale-read'],
    ['chunk-offset-never-resets', 'liveness'],
  ])('fails the scenario of %s only with that bug', { tags: 'search' }, expectReachable);
});
