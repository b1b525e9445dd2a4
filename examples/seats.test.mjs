// Run with: node --test seats.test.mjs
// The first test fails and shows how a seat is sold twice. The second one passes.

import { race } from 'linlab/porcupine/race';
import { fc } from 'linlab';
import { after, test } from 'node:test';
import { close, db } from './seats-db.mjs';
import * as seats from './seats.mjs';

const seat = fc.constantFrom('1A', '1B');
const name = fc.constantFrom('Ann', 'Bob');

const service = {
  services: [process.env.DATABASE_URL || db],
  async reset() {
    await db.query('create table if not exists example_bookings (seat text, name text)');
    await db.query('create table if not exists example_tickets (seat text unique, name text)');
    await db.query('delete from example_bookings');
    await db.query('delete from example_tickets');
  },
  object: () => seats,
  // The stored rows must also equal those of some sequential order.
  compareData: true,
  // A fixed budget and seed give every machine the same search. Raise `runs` as you add methods.
  runs: 60,
  seed: 1,
};

test('book sells a seat once', () =>
  race({ ...service, name: 'book', calls: { book: [seat, name] } }));

test('bookSafely sells a seat once', () =>
  race({ ...service, name: 'bookSafely', calls: { bookSafely: [seat, name] } }));

after(close);
