import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { CASES, classify, packagesOf, TESTS } from './known-bugs/cases.ts';
import { changedSource, CHANGES } from './known-bugs/changes.ts';
import { loop } from './known-bugs/loop.ts';
import { GENERATED, PAGE, parseResults, renderResults } from './known-bugs/page.ts';

describe('the benchmark of known bugs', () => {
  test.each([
    [null, 'missed', 'passes'],
    [{ name: 'RaceError', message: 'a lost write' }, 'found', 'fails'],
    [{ name: 'ViolationError', message: 'a lost write' }, 'found', 'fails'],
    [{ name: 'RaceError', message: 'a deadlock' }, 'other failure', 'fails'],
    [{ name: 'InconclusiveError', message: 'a lost write' }, 'inconclusive', 'inconclusive'],
    [{ name: 'TypeError', message: 'a lost write' }, 'error', 'error'],
    [{ name: 'Timeout', message: '' }, 'timeout', 'timeout'],
  ])('classifies %j as "%s", and as "%s" on fixed code', (outcome, faulty, fixed) => {
    expect(classify(outcome, 'lost|stale', false)).toBe(faulty);
    expect(classify(outcome, 'lost|stale', true)).toBe(fixed);
  });

  test('changes only the version of the first package for the fixed run', () => {
    const bug = { packages: '@a/b@1.0.0-beta.2 c@2.0.0', fix: '1.1.0' };
    expect(packagesOf(bug, false)).toEqual(['@a/b@1.0.0-beta.2', 'c@2.0.0']);
    expect(packagesOf(bug, true)).toEqual(['@a/b@1.1.0', 'c@2.0.0']);
    expect(packagesOf({ ...bug, fix: 'caller' }, true)).toEqual(packagesOf(bug, false));
  });

  test('has a row for every case on its page, and totals that match the rows', () => {
    const page = readFileSync(PAGE, 'utf8');
    const results = parseResults(page);
    expect([...results.keys()]).toEqual(CASES.map(({ name }) => name));
    expect(GENERATED.exec(page)?.[0]).toBe(renderResults(results));
  });

  test('sets no search option, and changes a test only if the fix is in the caller', () => {
    for (const { file, fix } of [...CASES, { file: 'durability.mjs', fix: 'caller' }]) {
      const source = readFileSync(join(TESTS, file), 'utf8');
      expect(source, file).not.toMatch(/\b(runs|cases|seed|clients|thorough|exhaustive|lateMs):/);
      expect(source.includes('env.FIXED'), file).toBe(fix === 'caller');
    }
  });

  test('can apply every blind change in exactly one place', () => {
    for (const change of CHANGES) expect(changedSource(change)).not.toContain(change.find);
  });

  test('has a baseline that finds a lost update and accepts an atomic one', async () => {
    const counter = (isAtomic: boolean) => ({
      object() {
        let count = 0;
        return { add: async () => (count = (isAtomic ? count : await Promise.resolve(count)) + 1) };
      },
      calls: { add: [] },
    });
    await expect(loop(counter(false), 1, 5)).rejects.toThrow('no sequential order');
    await expect(loop(counter(true), 1, 5)).resolves.toBeUndefined();
  });
});
