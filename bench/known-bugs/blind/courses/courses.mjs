const COURSES_PER_STUDENT = 2;

export const migrate = (knex) =>
  knex.raw(`
    create table if not exists courses (id text primary key, seats integer not null);
    create table if not exists registrations (
      id serial primary key,
      student text not null,
      course text not null,
      status text not null
    )`);

// Every transaction locks its student first, and then its courses in alphabetical order.
const lockStudent = (db, student) => db.raw('select pg_advisory_xact_lock(hashtext(?))', [student]);
const lockCourse = (db, id) => db('courses').where({ id }).forUpdate().first();

const studentsOf = (db, course, status) =>
  db('registrations').where({ course, status }).orderBy('id').pluck('student');
const coursesOf = (db, student) =>
  db('registrations').where({ student }).orderBy('course').pluck('course');

async function freeSeats(db, course) {
  const { seats } = await db('courses').where({ id: course }).first();
  return seats - (await studentsOf(db, course, 'enrolled')).length;
}

async function promote(db, course) {
  const free = await freeSeats(db, course);
  const next = (await studentsOf(db, course, 'waiting')).slice(0, free);
  if (next.length === 0) return;
  await db('registrations')
    .where({ course })
    .whereIn('student', next)
    .update({ status: 'enrolled' });
}

export function createRegistrar(knex) {
  const atomically = (work) => knex.transaction(work);
  const inSnapshot = (work) => knex.transaction(work, { isolationLevel: 'repeatable read' });

  return {
    async createCourse(id, seats) {
      const rows = await knex('courses').insert({ id, seats }, 'id').onConflict('id').ignore();
      return rows.length === 1;
    },

    enroll: (student, course) =>
      atomically(async (db) => {
        await lockStudent(db, student);
        if (!(await lockCourse(db, course))) return 'unknown';
        const current = await coursesOf(db, student);
        if (current.includes(course)) return 'already';
        if (current.length >= COURSES_PER_STUDENT) return 'limit';
        const status = (await freeSeats(db, course)) > 0 ? 'enrolled' : 'waiting';
        await db('registrations').insert({ student, course, status });
        return status;
      }),

    withdraw: (student, course) =>
      atomically(async (db) => {
        await lockStudent(db, student);
        await lockCourse(db, course);
        if ((await db('registrations').where({ student, course }).delete()) === 0) return false;
        await promote(db, course);
        return true;
      }),

    transfer: (student, from, to) =>
      atomically(async (db) => {
        await lockStudent(db, student);
        for (const id of [from, to].toSorted()) {
          if (!(await lockCourse(db, id))) return false;
        }
        const current = await coursesOf(db, student);
        if (!current.includes(from) || current.includes(to)) return false;
        if ((await freeSeats(db, to)) <= 0) return false;
        await db('registrations').where({ student, course: from }).delete();
        await db('registrations').insert({ student, course: to, status: 'enrolled' });
        await promote(db, from);
        return true;
      }),

    addSeats: (id, count) =>
      atomically(async (db) => {
        const course = await lockCourse(db, id);
        if (!course) return null;
        const seats = course.seats + count;
        await db('courses').where({ id }).update({ seats });
        await promote(db, id);
        return seats;
      }),

    roster: (id) =>
      inSnapshot(async (db) => {
        const course = await db('courses').where({ id }).first();
        if (!course) return null;
        const enrolled = await studentsOf(db, id, 'enrolled');
        const waiting = await studentsOf(db, id, 'waiting');
        return { seats: course.seats, enrolled: enrolled.toSorted(), waiting };
      }),

    timetable: async (student) => await coursesOf(knex, student),
  };
}
