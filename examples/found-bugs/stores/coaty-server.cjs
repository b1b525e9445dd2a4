// A store on @coaty/consensus.raft. linlab does not simulate the sqlite3 addon, so synced files replace it.

require.cache[require.resolve('sqlite3')] = { loaded: true, exports: {} };

const fs = require('node:fs/promises');
const { Container } = require('@coaty/core');
const { RaftController } = require('@coaty/consensus.raft');
const { apply, config, serve } = require('./serve.cjs');

const { id, dir, hub } = config;

RaftController.prototype.getRaftPersistencyImplementation = () => ({
  getPersistedData: (key) => fs.readFile(`${dir}/${key}`, 'utf8').then(JSON.parse, () => null),
  async persistData(value, key) {
    await fs.writeFile(`${dir}/new`, Buffer.from(JSON.stringify(value)), { flush: true });
    await fs.rename(`${dir}/new`, `${dir}/${key}`);
    const directory = await fs.open(dir);
    await directory.sync().finally(() => directory.close());
  },
});

let data = {};
const options = {
  id: `n${id}`,
  shouldCreateCluster: id === 0,
  configuration: { defaultSnapCount: 16, snapshotCatchUpEntriesN: 4 },
  stateMachine: {
    processInput: (input) => apply(data, input),
    getState: () => ({ ...data }),
    setState: (state) => (data = { ...state }),
  },
};
const raft = Container.resolve(
  { controllers: { RaftController } },
  {
    communication: { brokerUrl: hub.replace('http', 'mqtt'), shouldAutoStart: true },
    controllers: { RaftController: options },
  },
).getController('RaftController');

async function operation(input) {
  if (input.kind === 'get') return (await raft.getState())[input.key];
  await raft.propose(input);
  return null;
}

raft.connect().then(() => serve({ operation }));
