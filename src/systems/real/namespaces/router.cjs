// The helper process that runs inside the router's network namespace. A socket stays in the
// namespace where it was created, even when passed to another process. The helper can therefore
// pipe a client's socket from outside to a socket that leads to a node.
'use strict';
const { execFile } = require('node:child_process');
const { connect } = require('node:net');

function forward(inbound, { host, port }) {
  const outbound = connect({ host, port, noDelay: true, allowHalfOpen: true });
  // Allow half-open connections, because one side may keep sending after the other has finished.
  inbound.allowHalfOpen = true;
  inbound.on('error', () => outbound.destroy()).pipe(outbound);
  outbound.on('error', () => inbound.destroy()).pipe(inbound);
}

function probe({ host, port }, respond) {
  const socket = connect({ host, port, timeout: 1000 });
  socket.once('timeout', () => socket.destroy(new Error('connection timed out')));
  socket.once('error', ({ message }) => respond(message));
  socket.once('connect', () => {
    socket.destroy();
    respond(null);
  });
}

process.on('message', ({ id, ...request }, socket) => {
  const respond = (problem) => process.send({ id, problem });
  if (request.kind === 'knock') probe(request, respond);
  else if (request.kind === 'rules') {
    execFile('nft', [request.rules], (error, _, stderr) =>
      respond(error && (stderr || error.message)),
    );
  } else if (socket !== undefined) forward(socket, request);
});
// Exit whenever linlab exits, which also destroys the namespaces.
process.on('disconnect', () => process.exit());
