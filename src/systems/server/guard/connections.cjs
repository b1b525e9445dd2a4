// Keeps real processes from reaching a server outside their cluster, whose data they could change. Such a
// connection is refused as if nothing listened there, because a peer may not have started yet.

'use strict';

const { existsSync, writeFileSync } = require('node:fs');
const { networkInterfaces } = require('node:os');
const { join } = require('node:path');
const { getSystemErrorMap } = require('node:util');
const { bindingOf, currentBoundary, isWithin, replaceFunction } = require('./boundary.cjs');

const [REFUSED] = [...getSystemErrorMap()].find(([, [name]]) => name === 'ECONNREFUSED');
const LOOPBACK = /^(?:(?:::ffff:)?127\.|0\.0\.0\.0$|::1?$)/;

/** @type {(address: string) => boolean} */
const isOwnAddress = (address) =>
  LOOPBACK.test(address) ||
  Object.values(networkInterfaces()).some((all) => all.some((own) => own.address === address));

/** @type {(owner: object, name: string, isAllowed: (ports: string, ...args: any[]) => boolean) => void} */
function guardConnect(owner, name, isAllowed) {
  replaceFunction(owner, name, {
    apply(connect, handle, args) {
      const ports = currentBoundary()?.ports;
      const mayConnect = ports === undefined || isAllowed(ports, ...args.slice(1));
      return mayConnect ? Reflect.apply(connect, handle, args) : REFUSED;
    },
  });
}

const { prototype } = bindingOf('tcp_wrap').TCP;
for (const name of ['connect', 'connect6'])
  guardConnect(
    prototype,
    name,
    (ports, address, port) => isOwnAddress(address) && existsSync(join(ports, String(port))),
  );
guardConnect(
  bindingOf('pipe_wrap').Pipe.prototype,
  'connect',
  (_, path) => !existsSync(path) || path.startsWith('\\\\') || isWithin(path),
);

// A node or the adapter may also listen on a port that linlab has not assigned.
replaceFunction(prototype, 'listen', {
  apply(listen, handle, args) {
    const status = Reflect.apply(listen, handle, args);
    const ports = currentBoundary()?.ports;
    const bound = {};
    if (ports !== undefined && status === 0 && handle.getsockname(bound) === 0)
      writeFileSync(join(ports, String(bound.port)), '');
    return status;
  },
});
