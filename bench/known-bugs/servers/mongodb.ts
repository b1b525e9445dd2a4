// A MongoDB replica set with majority writes and linearizable reads.

import { setTimeout as sleep } from 'node:timers/promises';
import type { NodeAddress } from 'linlab';
import { defineSystem, fc, fresh, Refused } from 'linlab';
import { kvModel } from 'linlab/porcupine';
import { MongoClient, MongoServerError } from 'mongodb';

const NOT_PRIMARY = 10_107;
const READ = { readConcern: { level: 'linearizable' }, maxTimeMS: 900 } as const;
const WRITE = { writeConcern: { w: 'majority' }, upsert: true } as const;

const open = ({ host, port }: NodeAddress): MongoClient =>
  new MongoClient(`mongodb://${host}:${port}/test`, {
    directConnection: true,
    retryReads: false,
    retryWrites: false,
    serverSelectionTimeoutMS: 1000,
  });

function findPrimary(admins: readonly MongoClient[]): Promise<number | null> {
  const claims = admins.map(async (admin, id) =>
    (await admin.db().command({ hello: 1 }))['isWritablePrimary'] ? id : Promise.reject(),
  );
  return Promise.any(claims).catch(() => null);
}

const key = fc.constantFrom('x', 'y');
/** `setup` receives only the addresses for clients. */
let peers: readonly NodeAddress[] = [];

export const system = defineSystem({
  name: 'mongodb',
  model: kvModel,
  operations: { get: { key }, put: { key, value: fresh() } },
  nodes: 3,
  command({ host, port, dir, nodes }) {
    peers = nodes;
    return [
      ...['mongod', '--replSet', 'test', '--bind_ip', host, '--port', `${port}`, '--dbpath', dir],
      ...['--nounixsocket', '--oplogSize', '50', '--wiredTigerCacheSizeGB', '0.25'],
      ...['--setParameter', 'diagnosticDataCollectionEnabled=false'],
    ];
  },
  readyWithinMs: 60_000,
  async setup(nodes): Promise<MongoClient[]> {
    const admins = nodes.map(open);
    const members = peers.map(({ id, host, port }) => ({ _id: id, host: `${host}:${port}` }));
    const settings = { electionTimeoutMillis: 1500, heartbeatIntervalMillis: 500 };
    await admins[0]?.db('admin').command({ replSetInitiate: { _id: 'test', members, settings } });
    const writeToAll = (admin: MongoClient): Promise<unknown> =>
      admin
        .db()
        .collection('values')
        .insertOne({}, { writeConcern: { w: 3 } });
    while (!(await Promise.any(admins.map(writeToAll)).catch(() => null))) await sleep(200);
    return admins;
  },
  teardown: (admins) => Promise.all(admins.map((admin) => admin.close())),
  leader: ([node]) => findPrimary(node?.context ?? []),
  failoverMs: 3000,
  connect: (node) => open(node).connect(),
  close: (client) => client.close(),
  async perform({ client }, operation) {
    const values = client.db().collection<{ _id: string; value: string }>('values');
    const filter = { _id: operation.key };
    try {
      if (operation.kind === 'get') return (await values.findOne(filter, READ))?.value ?? null;
      await values.updateOne(filter, { $set: { value: operation.value } }, WRITE);
      return null;
    } catch (error) {
      // A MongoWriteConcernError may have the same code, although its write took effect.
      const isRejected = error instanceof MongoServerError && error.name === 'MongoServerError';
      throw isRejected && error.code === NOT_PRIMARY ? new Refused(error.message) : error;
    }
  },
});
