// Concurrent calls must be atomic, and keep the limits on shifts, people and leave.

import { race } from 'linlab/porcupine/race';
import { fc } from 'linlab';
import assert from 'node:assert/strict';
import pg from 'pg';
import { createRota, migrate } from './rota.mjs';

// Each instance has its own pool. Idle connections must not keep the script running.
const pools = [0, 1].map(
  () => new pg.Pool({ connectionString: process.env.SERVICE, allowExitOnIdle: true }),
);
await pools[0].query('drop table if exists absences, assignments, shifts, people');
await migrate(pools[0]);

const people = ['ann', 'bob', 'cat'];
const shifts = ['mon-early', 'mon-late', 'tue', 'wed'];
const person = fc.constantFrom(...people);
const shift = fc.constantFrom(...shifts);
const day = fc.constantFrom('mon', 'tue');

await race({
  name: 'rota',
  services: [process.env.SERVICE],
  reset: () =>
    pools[0].query(`
      delete from absences; delete from assignments; delete from shifts; delete from people;
      insert into people values ('ann', 1), ('bob', 1), ('cat', 2);
      insert into shifts (name, day, capacity) values
        ('mon-early', 'mon', 2), ('mon-late', 'mon', 1), ('tue', 'tue', 2), ('wed', 'wed', 1);
    `),
  instances: 2,
  object: ({ instance }) => createRota(pools[instance]),
  // The baseline compares the results next to an invariant only if it has a reference.
  reference: () => createRota(pools[0]),
  calls: {
    join: [person, shift],
    drop: [person, shift],
    move: [person, shift, shift],
    offer: [person, shift],
    cover: [person, shift],
    publish: [shift],
    cancelShift: [shift],
    bookLeave: [person, day],
    cancelLeave: [person, day],
    donateLeave: [person, person],
    schedule: [person],
    roster: [shift],
  },
  compareData: true,
  async invariant() {
    const rota = createRota(pools[0]);
    for (const name of shifts) {
      const { state, capacity, crew } = await rota.roster(name);
      assert.ok(crew.length <= capacity, `${name} exceeds its capacity`);
      if (state === 'published') assert.ok(crew.length > 0, `${name} is published but unstaffed`);
      if (state === 'canceled') assert.deepEqual(crew, [], `${name} is canceled but staffed`);
    }
    for (const name of people) {
      const schedule = await rota.schedule(name);
      const days = [...schedule.absences, ...schedule.shifts.map(({ day }) => day)];
      assert.equal(new Set(days).size, days.length, `${name} has two entries on one day`);
      assert.ok(schedule.shifts.length <= 2, `${name} works more than two shifts`);
      assert.ok(schedule.leaveDays >= 0, `${name} has a negative leave balance`);
    }
  },
  runs: 300,
});
