// Installs the guards permanently. They do nothing for code without a boundary.

'use strict';

const { syncBuiltinESMExports } = require('node:module');
const { guardAddon, originalSqlite } = require('./addons.cjs');
const { currentBoundary, replaceFunction, sources } = require('./boundary.cjs');
require('./builtins.cjs');
require('./connections.cjs');

replaceFunction(process, 'dlopen', {
  apply(load, self, args) {
    Reflect.apply(load, self, args);
    if (currentBoundary() !== undefined) guardAddon(args[0].exports);
  },
});
syncBuiltinESMExports();

/**
 * Enforces the boundary that `source` returns for the running code. Returns a function that ends this.
 *
 * @type {(source: () => import('./boundary.cjs').Boundary | undefined) => () => void}
 */
function enforceBoundary(source) {
  for (const file of Object.keys(require.cache))
    if (file.endsWith('.node')) guardAddon(require.cache[file].exports);
  sources.add(source);
  return () => void sources.delete(source);
}

module.exports = { enforceBoundary, originalSqlite };
