// The MQTT broker that relays the nodes' messages.

const { createServer } = require('node:net');
const aedes = require('aedes');

const [host, port] = process.argv.slice(2);
createServer(aedes().handle).listen(Number(port), host);
