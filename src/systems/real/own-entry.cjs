// Lets a real Node.js server listen on its own entry in the list of peers, although a proxy has that port.
// All nodes keep the same list, because many use an address as the name of a member.

'use strict';

const { Server } = require('node:net');

/** A worker of `node:cluster` asks the primary for its socket, and checks the port of the result. */
function askPrimaryBehindProxies(proxiedPorts) {
  const cluster = require('node:cluster');
  if (!cluster.isWorker) return;
  const { _getServer: getServer } = cluster;
  cluster._getServer = (server, query, done) => {
    const route = proxiedPorts.find(({ proxy }) => proxy === Number(query.port));
    if (route === undefined || !(server instanceof Server)) return getServer(server, query, done);
    return getServer(server, { ...query, port: route.port }, (error, handle) => {
      const describe = handle?.getsockname?.bind(handle);
      if (describe !== undefined)
        handle.getsockname = (address) => {
          const status = describe(address);
          address.port = route.proxy;
          return status;
        };
      done(error, handle);
    });
  };
}

/** A server that asks for a `proxy` gets the `port` to which it forwards, and still sees the first. */
function listenBehindProxies(proxiedPorts) {
  const { _listen2: bind, address } = Server.prototype;
  const requestedPorts = new WeakMap();
  // Loading `node:cluster` reads its environment variables, which a primary may still want to set.
  if (process.send !== undefined) askPrimaryBehindProxies(proxiedPorts);
  // Node.js calls this for every form of `listen`, after it has resolved the host.
  Server.prototype._listen2 = function (host, requested, ...rest) {
    const route = proxiedPorts.find(({ proxy }) => proxy === Number(requested));
    requestedPorts.set(this, route?.proxy);
    return bind.call(this, host, route?.port ?? requested, ...rest);
  };
  Server.prototype.address = function () {
    const bound = address.call(this);
    const port = requestedPorts.get(this);
    return bound && port ? { ...bound, port } : bound;
  };
}

module.exports = { listenBehindProxies };
