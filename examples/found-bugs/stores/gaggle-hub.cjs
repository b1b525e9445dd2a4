// The Socket.IO server that relays the nodes' messages.

const { createServer } = require('node:http');
const gaggle = require('gaggle');

const [host, port] = process.argv.slice(2);
const server = createServer();
gaggle.enhanceServerForSocketIOChannel(server);
server.listen(Number(port), host);
