// Concurrent registrations must be atomic, and must respect the limits of courses and students.

import { race } from 'linlab/porcupine/race';
import { fc } from 'linlab';
import createKnex from 'knex';
import assert from 'node:assert/strict';
import { createRegistrar, migrate } from './courses.mjs';

const knex = createKnex({ client: 'pg', connection: process.env.SERVICE });
await knex.raw('drop table if exists registrations, courses');
await migrate(knex);
const registrar = createRegistrar(knex);

const students = ['Ann', 'Bob', 'Cy'];
const courses = ['art', 'law', 'math'];
const student = fc.constantFrom(...students);
const course = fc.constantFrom(...courses);
const count = fc.integer({ min: 1, max: 2 });

await race({
  services: [process.env.SERVICE],
  reset: () => knex.raw('delete from registrations; delete from courses'),
  object: () => registrar,
  // The baseline compares the results next to an invariant only if it has a reference.
  reference: () => registrar,
  calls: {
    createCourse: [course, count],
    enroll: [student, course],
    withdraw: [student, course],
    transfer: [student, course, course],
    addSeats: [course, count],
    roster: [course],
    timetable: [student],
  },
  async invariant() {
    for (const name of courses) {
      const roster = await registrar.roster(name);
      if (!roster) continue;
      const freeSeats = roster.seats - roster.enrolled.length;
      assert.ok(freeSeats >= 0, `${name} is overbooked`);
      assert.ok(!freeSeats || !roster.waiting.length, `a student waits for a free seat in ${name}`);
    }
    for (const name of students) {
      const timetable = await registrar.timetable(name);
      assert.ok(timetable.length <= 2, `${name} has more than two courses`);
      assert.equal(new Set(timetable).size, timetable.length, `${name} has a course twice`);
    }
  },
});
await knex.destroy();
