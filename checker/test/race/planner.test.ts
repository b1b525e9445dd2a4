/** Tests the parts of the directed search separately, because random runs hide their defects. */

import * as fc from 'fast-check';
import { describe, expect, it, vi } from 'vitest';
import { Arguments } from '../../src/race/search/directed/arguments.ts';
import { Planner } from '../../src/race/search/directed/planner.ts';
import { DirectedSearch } from '../../src/race/search/directed/search.ts';
import { CaseGenerator } from '../../src/race/search/generate.ts';
import { runExclusively } from '../../src/race/engine/install.ts';
import { isSetup } from '../../src/race/engine/plan.ts';
import type { Run } from '../../src/race/engine/run.ts';
import { Runner } from '../../src/race/runner.ts';
import type { Store } from './store.ts';
import { createStore } from './store.ts';

/** Finishes the plan for an object, and returns only the planned runs. */
async function plan(
  create: (db: Store) => Record<string, (...keys: string[]) => unknown>,
  { clients = 2, fails = false, isChecked = true, hasFailures = false, hasReaders = false } = {},
) {
  const calls = Object.fromEntries(
    Object.entries(create(createStore())).map(([name, { length }]) => [
      name,
      Array.from({ length }, () => fc.constantFrom('a', 'b', 'c', 'd')),
    ]),
  );
  const runner = new Runner(
    {
      seed: 1,
      object: (slow) => create(slow(createStore(), { name: 'db', fails })),
      calls,
      invariant: (_, all) => all.filter(({ result }) => result === 'first').length < 2,
    },
    () => 0,
  );
  const cases = new CaseGenerator(calls, {}, []);
  const plannerStep = vi.spyOn(Planner.prototype, 'step');
  const learning = vi.spyOn(runner, 'executeSequence');
  const runs: Run[] = [];
  const runBlind = vi.fn(async () => ({ calls: [], last: [], order: [] }));
  const search = new DirectedSearch({
    runner,
    cases,
    args: new Arguments(await cases.sampleArguments('calls', 1)),
    finalArgs: new Arguments(new Map()),
    clients,
    preemptions: 2,
    hasInvariant: false,
    needsReaders: () => hasReaders,
    async run(each, createSchedule) {
      const { run, fault } = await runner.attempt(each, createSchedule?.());
      if (plannerStep.mock.calls.length > 0) runs.push(run);
      if (!isChecked) runner.evidence.markUndecided(run);
      return { run, fault: hasFailures ? fault : null };
    },
    record: async () => {},
    onLearningRun() {},
    runBlind,
  });
  await runExclusively(async () => {
    for (; search.hasWork; plannerStep.mockClear()) await search.step();
  });
  plannerStep.mockRestore();
  const sequences = learning.mock.calls.map(([plan]) => caseOf({ plan }));
  return { runs, sequences, cases: runs.map(caseOf), progress: search.progress, runBlind };
}

const caseOf = (run: Pick<Run, 'plan'>) =>
  run.plan.calls
    .map((each) => `${isSetup(each) ? '' : `${each.client}:`}${each.call[0]}`)
    .join(' ');

const counter = (db: Store) => ({ add: async () => db.put('n', Number(await db.get('n')) + 1) });

it(
  'learns a setup of four calls, and keeps a share of blind runs meanwhile',
  { tags: 'slow' },
  async () => {
    const { cases, runBlind } = await plan((db) => {
      const stage = (n: number) => async () =>
        (await db.get(`done:${n - 1}`)) === n - 1 && db.put(`done:${n}`, n).then(() => true);
      return { c: stage(3), a: stage(1), e: stage(5), d: stage(4), b: stage(2) };
    });
    expect(cases).toContain('a b c d A:e B:e');
    expect(runBlind.mock.calls.length).toBeGreaterThan(2);
  },
);

/** Returns whether all calls of client B ran between the start of A's call and its last event. */
const isInOnePause = ({ trace }: Run) =>
  /^s*A+B+A+$/.test(trace.map(({ turn }) => turn.owner[0]).join(''));

describe('the plan', { tags: 'slow' }, () => {
  it('deletes and creates a row during one pause of an update', async () => {
    const { runs } = await plan((db) => ({
      create: () => db.cas('version', 0, 1),
      remove: () => db.put('version', 0),
      update: async () => (await db.get('version')) === 1 && db.cas('version', 1, 2),
    }));
    expect(runs.filter(isInOnePause).map(caseOf)).toContain('create A:update B:remove B:create');
  });

  it('creates enough entities to race two calls at a quota', async () => {
    const { cases } = await plan((db) => ({
      buy: (book) => db.put(`book:${book}`, 1),
      borrow: async (book) =>
        (await db.cas(`book:${book}`, 1, 2)) &&
        Number(await db.get('loans')) < 3 &&
        db.incr('loans'),
    }));
    expect(cases).toContain('buy buy buy borrow borrow buy A:borrow B:borrow');
  });

  it('creates each entity that one call names', async () => {
    const { cases } = await plan((db) => ({
      open: (account) => db.put(`account:${account}`, 1),
      async pay(from, to, agent) {
        if (new Set([from, to, agent]).size < 3) return false;
        for (const each of [from, to, agent]) if (!(await db.get(`account:${each}`))) return false;
        return counter(db).add();
      },
    }));
    expect(cases).toContain('open open open A:pay B:pay');
  });

  it('soon drops a setup that a method does not need', async () => {
    const { sequences } = await plan((db) => {
      const { add } = counter(db);
      return { first: add, middle: add, last: add };
    });
    expect(sequences.slice(0, 4)).toContain('middle');
  });

  it('uses methods that change only memory, in setups and during a pause', async () => {
    const { runs } = await plan((db) => {
      let [isOpen, isDirty] = [false, false];
      return {
        open: () => void (isOpen = true),
        close: () => void (isOpen = isDirty = false),
        save: async () => isDirty && db.put('file', 1),
        type: () => void (isDirty = isOpen),
      };
    });
    expect(runs.filter(isInOnePause).map(caseOf)).toContain('open type A:save B:close B:open');
  });

  it('finds the effect of a mode on a method that always sends requests', async () => {
    const { cases } = await plan((db) => {
      let isFast = false;
      return {
        enable: () => void (isFast = true),
        disable: () => void (isFast = false),
        add: () => (isFast ? counter(db).add() : db.incr('n')),
        log: () => db.put('log', isFast),
      };
    });
    expect(cases).toContain('enable A:add B:add');
    expect(cases).toContain('A:log B:enable B:disable');
  });

  it('combines independent conditions in one setup', async () => {
    const { cases } = await plan((db) => ({
      join: () => db.put('member', 1),
      claim: async () =>
        (await db.get('member')) === 1 && (await db.get('offer')) === 1 && db.incr('claims'),
      announce: () => db.put('offer', 1),
    }));
    expect(cases).toContain('join announce A:claim B:claim');
  });

  it('overlaps every conflicting pair before it repeats one', async () => {
    const { runs } = await plan((db) => ({
      ...counter(db),
      clear: () => db.put('n', 0),
      get: () => db.get('n'),
    }));
    const pairs = runs
      .slice(0, 5)
      .filter(isInOnePause)
      .map((run) =>
        caseOf(run)
          .match(/(?<=:)\w+/g)
          ?.sort()
          .join(),
      );
    expect(new Set(pairs)).toEqual(
      new Set(['add,add', 'add,clear', 'add,get', 'clear,clear', 'clear,get']),
    );
  });

  it('finishes a pair whose runs fail', async () => {
    const object = (db: Store) => ({
      claim: async () => (await db.get('n')) === 0 && db.incr('n').then(() => 'first'),
    });
    const { runs, progress } = await plan(object, { hasFailures: true });
    expect(runs[0]?.invariantError).toBe('it returned false');
    expect(runs).toHaveLength((await plan(object)).runs.length);
    expect(progress.isFinished).toBe(true);
  });
});

it('plans three equal calls', async () => {
  const { cases } = await plan(counter, { clients: 3 });
  expect(cases).toContain('A:add B:add C:add');
});

it('reads what a pair has written', async () => {
  const object = (db: Store) => ({ ...counter(db), get: () => db.get('n') });
  expect((await plan(object, { hasReaders: true })).cases).toContain('A:add A:get B:add');
});

it('tries the orders with fewer preemptions first', async () => {
  const { runs } = await plan((db) => ({
    async add() {
      for (let count = 0; count < 3; count++) await db.incr('n');
    },
  }));
  const switches = runs.map(({ trace }) => {
    const owners = trace
      .filter(({ turn }) => turn.kind === 'question')
      .map(({ turn }) => turn.owner[0]);
    return (owners.join('').match(/A+|B+/g) ?? []).length - 1;
  });
  expect(switches.indexOf(3)).toBeGreaterThan(switches.lastIndexOf(2));
});

it.each(['A:move', 'A:move A:move'])('tries each fault at each write in %s', async (name) => {
  const object = (db: Store) => ({ move: () => db.incr('a').then(() => db.put('b', 1)) });
  const { runs } = await plan(object, { clients: 1, fails: true });
  const faults = runs
    .filter((run) => caseOf(run) === name)
    .flatMap(({ trace }) =>
      trace.flatMap(({ turn, mishap }) => (mishap ? `${turn.label} ${mishap}` : [])),
    );
  expect(faults.toSorted()).toEqual([
    'db.incr? lost',
    'db.incr? refused',
    'db.put? lost',
    'db.put? refused',
  ]);
});

it('does not call a pair finished if its runs could not be checked', async () => {
  const { progress } = await plan(counter, { isChecked: false });
  expect(progress).toMatchObject({ isFinished: false, unfinishedPairs: [['add', 'add']] });
});
