import connect from 'knex';
import { createRegistrar, migrate } from '../courses/courses.mjs';
import { change, interleave, prove, proxyTo } from './support.mjs';

const proxy = await proxyTo(process.env.SERVICE);
const knex = connect({ client: 'pg', connection: proxy.url });
await migrate(knex);
const { createCourse, enroll, withdraw, transfer, addSeats, roster } = createRegistrar(knex);

async function setUp() {
  await knex.raw('delete from courses; delete from registrations');
  for (const course of 'abc') await createCourse(course, 1);
  await enroll('ann', 'a');
  await enroll('bob', 'b');
}

const calls = {
  transaction: [() => enroll('ann', 'c'), () => enroll('bob', 'c')],
  'student-lock': [() => enroll('ann', 'b'), () => enroll('ann', 'c')],
  'course-lock': [() => enroll('bob', 'a'), () => withdraw('ann', 'a')],
  'lock-order': [() => transfer('ann', 'a', 'b'), () => transfer('bob', 'b', 'a')],
  seats: [() => addSeats('a', 1), () => addSeats('a', 1)],
  snapshot: [() => roster('a'), () => withdraw('ann', 'a')],
};

async function setUpQueue() {
  await setUp();
  await enroll('bob', 'a');
}

const observe = () => Promise.all(['a', 'b', 'c'].map(roster));
await prove(() =>
  interleave(proxy, change === 'snapshot' ? setUpQueue : setUp, calls[change], observe),
);
