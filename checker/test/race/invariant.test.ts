import { expect, it } from 'vitest';
import { race } from '../../src/race/index.ts';

it.each(['refused', 'lost'] as const)(
  '`invariant` cannot tell the effect of a call whose request is %s',
  async (fault) => {
    const statuses = new Set<string>();
    await race({
      object(slow) {
        let count = 0;
        const db = slow({ add: async () => ++count, get: async () => count }, { fails: [fault] });
        return { add: () => db.add(), get: () => db.get() };
      },
      calls: { add: [], get: [] },
      invariant: (_, calls) => calls.forEach((call) => statuses.add(call.status)),
      seed: 1,
      runs: 60,
      allowInconclusive: true,
    });
    expect(statuses).toEqual(new Set(['returned', 'unknown']));
  },
);
