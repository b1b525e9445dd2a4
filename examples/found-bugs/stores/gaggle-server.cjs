// Sends reads and writes through gaggle's log, and answers each when this node applies it.

const gaggle = require('gaggle');
const { apply, config, serve } = require('./serve.cjs');

const data = {};
const waiting = new Map();
const node = gaggle({
  id: `n${config.id}`,
  clusterSize: config.size,
  channel: { name: 'socket.io', host: config.hub, channel: 'test' },
});

node.on('committed', ({ data: command }) => {
  const result = apply(data, command);
  waiting.get(command.id)?.(result);
  waiting.delete(command.id);
});

serve({
  leaderTerm: () => (node.isLeader() ? node._currentTerm : 0),
  operation: (operation) =>
    new Promise((resolve, reject) => {
      const id = Math.random().toString(36).slice(2);
      waiting.set(id, resolve);
      node.append({ ...operation, id }, 3000).catch(reject);
    }),
});
