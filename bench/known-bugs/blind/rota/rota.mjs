// A staff rota on PostgreSQL. Writes lock shifts first and then people, each in the order of names.

const SHIFTS_MAX = 2;

export async function migrate(pool) {
  await pool.query(`
    create table people (name text primary key, leave_days integer not null);
    create table shifts (
      name text primary key,
      day text not null,
      capacity integer not null,
      state text not null default 'draft'
    );
    create table assignments (
      shift text references shifts,
      person text references people,
      is_offered boolean not null default false,
      primary key (shift, person)
    );
    create table absences (person text references people, day text, primary key (person, day));
  `);
}

async function lockRows(db, table, names) {
  const rows = new Map();
  for (const name of names.toSorted()) {
    const [row] = await db(`select * from ${table} where name = $1 for update`, name);
    if (!row) throw new Error(`"${name}" is not in ${table}.`);
    rows.set(name, row);
  }
  return names.map((name) => rows.get(name));
}

const lockShifts = (db, ...names) => lockRows(db, 'shifts', names);
const lockPeople = (db, ...names) => lockRows(db, 'people', names);

async function readShift(db, name) {
  const [shift] = await db('select * from shifts where name = $1', name);
  return shift;
}

const crewOf = (db, shift) =>
  db('select person, is_offered from assignments where shift = $1 order by person', shift);

const shiftsOf = (db, person) =>
  db(
    `select name, day from shifts join assignments on shift = name
     where person = $1 order by name`,
    person,
  );

async function absencesOf(db, person) {
  const rows = await db('select day from absences where person = $1 order by day', person);
  return rows.map(({ day }) => day);
}

const addLeaveDays = (db, person, days) =>
  db('update people set leave_days = leave_days + $2 where name = $1', person, days);

const assign = (db, person, shift) =>
  db('insert into assignments (shift, person) values ($1, $2)', shift, person);

const unassign = (db, person, shift) =>
  db('delete from assignments where shift = $1 and person = $2', shift, person);

/** Returns the reason why the person cannot work the shift, ignoring the shift named `except`. */
async function findConflict(db, person, shift, except) {
  if ((await absencesOf(db, person)).includes(shift.day)) return 'on leave';
  const others = (await shiftsOf(db, person)).filter(({ name }) => name !== except);
  if (others.some(({ day }) => day === shift.day)) return 'already working';
  return others.length >= SHIFTS_MAX ? 'too many shifts' : null;
}

async function checkEntry(db, person, shift, except) {
  if (shift.state === 'canceled') return 'canceled';
  if ((await crewOf(db, shift.name)).length >= shift.capacity) return 'full';
  return findConflict(db, person, shift, except);
}

async function checkExit(db, person, shift) {
  const crew = await crewOf(db, shift.name);
  if (!crew.some((member) => member.person === person)) return 'not assigned';
  return shift.state === 'published' && crew.length === 1 ? 'needs cover' : null;
}

const writes = {
  async addPerson(db, name, leaveDays) {
    await db('insert into people values ($1, $2)', name, leaveDays);
    return 'ok';
  },

  async addShift(db, name, day, capacity) {
    await db('insert into shifts (name, day, capacity) values ($1, $2, $3)', name, day, capacity);
    return 'ok';
  },

  async join(db, person, name) {
    const [shift] = await lockShifts(db, name);
    await lockPeople(db, person);
    const refusal = await checkEntry(db, person, shift);
    if (refusal) return refusal;
    await assign(db, person, name);
    return 'ok';
  },

  async drop(db, person, name) {
    const [shift] = await lockShifts(db, name);
    await lockPeople(db, person);
    const refusal = await checkExit(db, person, shift);
    if (refusal) return refusal;
    await unassign(db, person, name);
    return 'ok';
  },

  async move(db, person, from, to) {
    if (from === to) return 'same shift';
    const [source, target] = await lockShifts(db, from, to);
    await lockPeople(db, person);
    const refusal =
      (await checkExit(db, person, source)) ?? (await checkEntry(db, person, target, from));
    if (refusal) return refusal;
    await unassign(db, person, from);
    await assign(db, person, to);
    return 'ok';
  },

  async offer(db, person, name) {
    await lockShifts(db, name);
    const rows = await db(
      'update assignments set is_offered = true where shift = $1 and person = $2 returning person',
      name,
      person,
    );
    return rows.length > 0 ? 'ok' : 'not assigned';
  },

  async cover(db, person, name) {
    const [shift] = await lockShifts(db, name);
    const offer = (await crewOf(db, name)).find((member) => member.is_offered);
    if (!offer) return 'no offer';
    await lockPeople(db, offer.person, person);
    const conflict = await findConflict(db, person, shift);
    if (conflict) return conflict;
    await unassign(db, offer.person, name);
    await assign(db, person, name);
    return 'ok';
  },

  async publish(db, name) {
    const [shift] = await lockShifts(db, name);
    if (shift.state !== 'draft') return shift.state;
    if ((await crewOf(db, name)).length === 0) return 'unstaffed';
    await db("update shifts set state = 'published' where name = $1", name);
    return 'ok';
  },

  async cancelShift(db, name) {
    const [shift] = await lockShifts(db, name);
    const crew = (await crewOf(db, name)).map(({ person }) => person);
    if (shift.state === 'canceled') return 'canceled';
    await lockPeople(db, ...crew);
    if (shift.state === 'published') for (const person of crew) await addLeaveDays(db, person, 1);
    await db('delete from assignments where shift = $1', name);
    await db("update shifts set state = 'canceled' where name = $1", name);
    return 'ok';
  },

  async bookLeave(db, person, day) {
    const [{ leave_days }] = await lockPeople(db, person);
    const shifts = await shiftsOf(db, person);
    if (shifts.some((shift) => shift.day === day)) return 'already working';
    if ((await absencesOf(db, person)).includes(day)) return 'on leave';
    if (leave_days === 0) return 'no leave days';
    await db('insert into absences values ($1, $2)', person, day);
    await addLeaveDays(db, person, -1);
    return 'ok';
  },

  async cancelLeave(db, person, day) {
    await lockPeople(db, person);
    if (!(await absencesOf(db, person)).includes(day)) return 'not on leave';
    await db('delete from absences where person = $1 and day = $2', person, day);
    await addLeaveDays(db, person, 1);
    return 'ok';
  },

  async donateLeave(db, from, to) {
    if (from === to) return 'same person';
    const [donor] = await lockPeople(db, from, to);
    if (donor.leave_days === 0) return 'no leave days';
    await addLeaveDays(db, from, -1);
    await addLeaveDays(db, to, 1);
    return 'ok';
  },
};

const reads = {
  async schedule(db, person) {
    const [row] = await db('select leave_days from people where name = $1', person);
    if (!row) return null;
    const absences = await absencesOf(db, person);
    return { leaveDays: row.leave_days, absences, shifts: await shiftsOf(db, person) };
  },

  async roster(db, name) {
    const shift = await readShift(db, name);
    return shift ? { ...shift, crew: await crewOf(db, name) } : null;
  },
};

async function transaction(pool, begin, work) {
  const client = await pool.connect();
  try {
    await client.query(begin);
    const result = await work(async (sql, ...values) => (await client.query(sql, values)).rows);
    await client.query('commit');
    return result;
  } catch (error) {
    await client.query('rollback');
    throw error;
  } finally {
    client.release();
  }
}

/** Returns the methods of `writes` and `reads`, each of which runs in its own transaction. */
export function createRota(pool) {
  const bind = (methods, begin) =>
    Object.entries(methods).map(([name, method]) => [
      name,
      (...args) => transaction(pool, begin, (db) => method(db, ...args)),
    ]);
  return Object.fromEntries([
    ...bind(writes, 'begin'),
    ...bind(reads, 'begin isolation level repeatable read read only'),
  ]);
}
