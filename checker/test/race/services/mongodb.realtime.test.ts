/** Tests races on a real MongoDB server, through the official driver and Mongoose. */

import type { ClientSession, Collection } from 'mongodb';
import { BSON, MongoClient } from 'mongodb';
import mongoose from 'mongoose';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { missing } from '../../../../test/support/prerequisites.ts';
import { readDocument, stringify } from '../../../src/wire/bson.ts';
import { Fields } from '../../../src/wire/reader.ts';
import { useFewSamples } from './few-samples.ts';
import { PASSED, unwrapped } from './search.ts';
import type { TestServer } from '../../../../test/support/database-servers.ts';
import { startMongodb } from '../../../../test/support/database-servers.ts';
import { ONE_CALL, TWO_CALLS, WRONG_DATA, search, useService } from './verdicts.ts';

it('decodes each BSON type that the driver encodes', () => {
  const cases = [
    [1.5, 1.5],
    [
      [-2, 'é', { a: null }, true],
      [-2, 'é', { a: null }, true],
    ],
    [2n ** 60n, '1152921504606846976'],
    [new Date(0), '1970-01-01T00:00:00.000Z'],
    [Buffer.of(1, 255), '01ff'],
    [new BSON.ObjectId('ab'.repeat(12)), 'ab'.repeat(12)],
    [/a.b/i, '/a.b/i'],
    [new BSON.BSONRegExp('(?i)a++', 'x'), '/(?i)a++/x'],
    [new BSON.UUID('cd'.repeat(16)), 'cd'.repeat(16)],
    [
      { $ref: 'items', $id: 7n },
      { $ref: 'items', $id: 7 },
    ],
    [new BSON.Decimal128('-12.50'), '-12.50'],
    [new BSON.Timestamp({ t: 2, i: 1 }), '0100000002000000'],
    [new BSON.Code('f', { a: 1 }), { code: 'f', scope: { a: 1 } }],
    [new BSON.MinKey(), {}],
  ];
  const bytes = Buffer.from(BSON.serialize({ all: cases.map(([value]) => value) }));
  expect(JSON.parse(stringify(readDocument(new Fields(bytes))))).toEqual({
    all: cases.map(([, json]) => json),
  });
});

useFewSamples();

describe.skipIf(missing('mongodb'))('race with MongoDB', () => {
  let server: TestServer;
  let client: MongoClient;
  let items: Collection<{ _id: number; n: number }>;
  const reset = () => items.updateMany({}, { $set: { n: 0 } });
  beforeAll(async () => {
    server = await startMongodb();
    client = new MongoClient(server.url);
    items = client.db().collection('items');
    await items.insertMany([1, 2].map((_id) => ({ _id, n: 0 })));
    useService({ services: [server.url], reset });
  });
  afterAll(() => client.close().then(server.stop));

  type InSession = { session?: ClientSession };
  const transact = <T>(work: (options: InSession) => Promise<T>) =>
    client.withSession((session) => session.withTransaction(() => work({ session })));
  const add = (_id: number, options: InSession = {}) =>
    items.findOneAndUpdate({ _id }, { $inc: { n: 1 } }, options);
  const increment = async (options: InSession = {}) => {
    const n = Number((await items.findOne({ _id: 1 }, options))?.n) + 1;
    await items.updateOne({ _id: 1 }, { $set: { n } }, options);
    return n;
  };
  const counts = async () => (await items.find().toArray()).map(({ n }) => n);

  it('finds a lost update, and shows its commands and source lines', async () => {
    expect(unwrapped(await search(() => increment()))).toMatch(
      /^not linearizable.*find items filter: \{_id: 1\}.*mongodb.realtime.test.ts:\d+.*\$set: \{n: \d\}/,
    );
  });

  it('passes a transaction that is retried after write conflicts', async () => {
    let [calls, attempts] = [0, 0];
    const op = () => (calls++, transact((options) => (attempts++, increment(options))));
    expect(await search(op, { replay: `${TWO_CALLS} @ A1:mongo.update.items?` })).toBe(PASSED);
    expect(attempts).toBeGreaterThan(calls);
  });

  it('finds write skew between transactions', async () => {
    const op = (id: number) =>
      transact(
        async (options) =>
          (await items.countDocuments({ n: 1 }, options)) === 0 && Boolean(await add(id, options)),
      );
    const replay = `${TWO_CALLS} @ A1:mongo.commitTransaction?`;
    expect(await search(op, { replay })).toMatch(/^not linearizable/);
  });

  it('runs other events while a write waits for a transaction', async () => {
    const op = (n: number) => (n === 1 ? transact(increment) : add(1));
    const message = await search(op, {
      replay: `${TWO_CALLS} @ A1:mongo.commitTransaction?`,
      invariant: async () => (await counts())[0] !== 2,
    });
    expect(message).toContain('waits for a lock');
  });

  it('aborts a transaction that a call leaves open', async () => {
    const op = async () => {
      const session = client.startSession();
      session.startTransaction();
      return add(1, { session });
    };
    expect(await search(op, { replay: ONE_CALL })).toBe(PASSED);
    expect(
      await items.findOneAndUpdate({ _id: 1 }, { $inc: { n: 1 } }, { maxTimeMS: 20_000 }),
    ).toEqual({ _id: 1, n: 0 });
  });

  it('leaves an older transaction open, even if `reset` and the calls use it', () =>
    client.withSession(async (session) => {
      await reset();
      session.startTransaction();
      await add(2, { session });
      const op = () => items.findOne({ _id: 2 }, { session });
      expect(await search(op, { replay: ONE_CALL, reset: op })).toBe(PASSED);
      await session.commitTransaction();
      expect(await counts()).toEqual([0, 1]);
    }));

  it('keeps a transaction atomic in a crash, unlike two separate writes', async () => {
    const both = (options: InSession) => add(1, options).then(() => add(2, options));
    const options = {
      crashes: true,
      replay: '[["op",1],["op",1]] @ A1:mongo.findAndModify.items?*2/crash',
      invariant: async () => ['0,0', '1,1'].includes(String(await counts())),
    };
    expect(await search(() => transact(both), options)).toBe(PASSED);
    expect(await search(() => both({}), options)).toMatch(/^the invariant does not hold/);
  });

  it("passes the driver's retry after a lost response, but not the application's", async () => {
    const options = (label: string) => ({
      services: [{ url: server.url, fails: true }],
      replay: `${ONE_CALL} @ A1:mongo.${label}.items?/lost`,
      invariant: async (_: unknown, calls: readonly unknown[]) =>
        (await counts())[0] === calls.length,
    });
    const addToAll = () => items.updateMany({}, { $inc: { n: 1 } });
    expect(await search(() => add(1), options('findAndModify'))).toBe(PASSED);
    expect(await search(() => addToAll().catch(addToAll), options('update'))).toMatch(
      /^the invariant does not hold/,
    );
  });

  it('passes a transaction that outlives a lost connection', async () => {
    const services = [{ url: server.url, fails: true }];
    const replay = `${TWO_CALLS} @ A1 A1:mongo.update.items?/refused B1`;
    expect(await search(() => transact(increment), { services, replay })).toBe(PASSED);
  });

  it('names a wrong password and the features that it cannot schedule', async () => {
    const compressed = new MongoClient(server.url, { compressors: ['zlib'] });
    const stream = items.watch();
    onTestFinished(() => stream.close().then(() => compressed.close()));
    expect(await search(add, { services: [server.url.replace('open', 'shut')] })).toContain(
      'Authentication failed',
    );
    expect(await search(() => stream.tryNext().catch(String))).toContain('uses a change stream');
    const op = () => compressed.db().collection('items').findOne().catch(String);
    expect(await search(op)).toContain('uses compression');
  });

  describe('through Mongoose', () => {
    const Post = mongoose.model(
      'Post',
      new mongoose.Schema({ likes: Number }, { timestamps: true }),
    );
    const seeded = { reset: () => Post.deleteMany().then(() => Post.create({ likes: 0 })) };
    beforeAll(() =>
      mongoose
        .connect(server.url)
        .then(() => Post.init())
        .then(() => {}),
    );
    afterAll(() => mongoose.disconnect());

    it('finds a lost update in the documents if the results hide it', async () => {
      const op = async () => {
        const post = await Post.findOne().orFail();
        await post.set('likes', Number(post.likes) + 1).save();
      };
      expect(
        await search(op, { ...seeded, replay: `${TWO_CALLS} @ data A1:mongo.update.posts?` }),
      ).toMatch(WRONG_DATA);
    });

    it('passes transactions whose documents have generated IDs and timestamps', async () => {
      const op = (likes: number) =>
        mongoose.connection.transaction((session) => new Post({ likes }).save({ session }));
      expect(
        await search(op, {
          ...seeded,
          compareData: true,
          replay: `${TWO_CALLS} @ A1:mongo.commitTransaction?`,
        }),
      ).toBe(PASSED);
    });
  });
});
