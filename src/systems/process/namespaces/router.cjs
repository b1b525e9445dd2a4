// The lab's hand inside the namespaces (router.ts starts it there). A socket stays in the namespace in which it was
// made, whoever holds it: so a client's connection from outside is joined here to one that leads to a node.
'use strict';
const { execFile } = require('node:child_process');
const { connect } = require('node:net');

function join(near, { host, port }) {
  const far = connect({ host, port, noDelay: true, allowHalfOpen: true });
  // What one end has finished sending says nothing of the other.
  near.allowHalfOpen = true;
  near.on('error', () => far.destroy()).pipe(far);
  far.on('error', () => near.destroy()).pipe(near);
}

function knock({ host, port }, answer) {
  const socket = connect({ host, port, timeout: 1000 });
  socket.once('timeout', () => socket.destroy(new Error('no answer')));
  socket.once('error', ({ message }) => answer(message));
  socket.once('connect', () => {
    socket.destroy();
    answer(null);
  });
}

process.on('message', ({ id, ...order }, socket) => {
  const answer = (problem) => process.send({ id, problem });
  if (order.kind === 'knock') knock(order, answer);
  else if (order.kind === 'rules') {
    execFile('nft', [order.rules], (error, _, said) => answer(error && (said || error.message)));
  } else if (socket !== undefined) join(socket, order);
});
// The namespaces go with it, however the lab ends.
process.on('disconnect', () => process.exit());
