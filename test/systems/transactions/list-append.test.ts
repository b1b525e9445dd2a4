// Tests the list-append workload on an in-process database.

import type { IsolationLevel } from 'linlab/porcupine';
import { expect, it } from 'vitest';
import type { ListStep } from '../../../src/index.ts';
import {
  Aborted,
  defineSystem,
  formatRun,
  listAppend,
  narrateRun,
  parseRun,
  runCampaign,
} from '../../../src/index.ts';

/** Implements snapshot isolation: the first of two writers to a key commits, and the second aborts. */
const createSystem = (isolation: IsolationLevel, returnsSteps = true) =>
  defineSystem({
    name: 'snapshots',
    ...listAppend({ isolation }),
    open({ slow }) {
      let lists: readonly (readonly number[])[] = [[], [], []];
      return slow({
        snapshot: async () => lists,
        async commit(before: typeof lists, writes: [number, number[]][]) {
          if (writes.some(([key]) => lists[key]?.length !== before[key]?.length)) return false;
          for (const [key, list] of writes) lists = lists.with(key, list);
          return true;
        },
      });
    },
    async perform(db, { steps }) {
      const before = await db.snapshot();
      const writes = new Map<number, number[]>();
      const results = steps.map((step: ListStep) => {
        const list = writes.get(step[1]) ?? before[step[1]] ?? [];
        if (step[0] === 'append') writes.set(step[1], [...list, step[2]]);
        return step[0] === 'r' ? ['r', step[1], list] : step;
      });
      if (!(await db.commit(before, [...writes]))) throw new Aborted('conflict');
      return returnsSteps ? results : null;
    },
  });

const campaign = (...args: Parameters<typeof createSystem>) =>
  runCampaign({ system: createSystem(...args), seed: 1, casesMax: 100, findingsMax: 1 });

it('shrinks write skew to two transactions of two steps, and describes them', async () => {
  const [finding] = (await campaign('serializable')).findings;
  expect(finding?.anomaly).toBe('isolation:G2-item');
  const text = narrateRun(parseRun(formatRun(finding?.record as never), 'run')).join('\n');
  expect(text).toMatch(
    /invokes (read key \d, append \d+ to key \d|append \d+ to key \d, read key \d)$/m,
  );
  expect(text.match(/^T\d \(c\d+\): [^,]+, [^,]+$/gm)).toHaveLength(2);
});

it('passes the level that the database implements', async () => {
  expect((await campaign('strong-snapshot-isolation')).verdicts).toMatchObject({
    linearizable: 100,
    violation: 0,
    unknown: 0,
  });
});

it('gives no verdict if `perform` does not return the steps', async () => {
  await expect(campaign('serializable', false)).rejects.toThrow('no case reached a verdict');
});

it('rejects an unknown level', () => {
  expect(() => listAppend({ isolation: 'snapshot' as never })).toThrow(
    'must be one of read-uncommitted',
  );
});
