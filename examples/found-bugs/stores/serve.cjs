// The key-value state machine and the HTTP interface that the servers share.

const { createServer } = require('node:http');
const { json } = require('node:stream/consumers');

const config = JSON.parse(process.argv[2]);

function apply(data, { kind, key, value }) {
  if (kind === 'get') return data[key];
  data[key] = kind === 'append' ? (data[key] ?? '') + value : value;
  return null;
}

function serve(routes) {
  createServer(async (request, response) => {
    try {
      const result = await routes[request.url.slice(1)](await json(request));
      response.writeHead(200).end(JSON.stringify(result ?? null));
    } catch (error) {
      response.writeHead(500).end(String(error));
    }
  }).listen(config.port, config.host);
}

module.exports = { apply, config, serve };
