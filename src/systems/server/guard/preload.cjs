// Preloaded into the real nodes that confirm a simulated finding. At its first attempt to leave the
// boundary, a node records that attempt and kills itself, so that no handler can work around the refusal.

'use strict';

const { appendFileSync } = require('node:fs');
const { syncBuiltinESMExports } = require('node:module');
const { toNamespacedPath } = require('node:path');
const v8 = require('node:v8');
const threads = require('node:worker_threads');
const { guardAddon } = require('./addons.cjs');
const { guardCalls, guardClass, refuse, replaceFunction } = require('./boundary.cjs');
const { enforceBoundary } = require('./index.cjs');

const VARIABLE = 'LINLAB_BOUNDARY';
// A worker thread may have its own environment variables.
const settings = threads.getEnvironmentData(VARIABLE) ?? JSON.parse(process.env[VARIABLE]);
threads.setEnvironmentData(VARIABLE, settings);
const { name, directories, ports, refusalFile, optionalAddons } = settings;

/** @type {import('./boundary.cjs').Boundary} */
const boundary = {
  directories,
  ports,
  onRefusal(action) {
    appendFileSync(refusalFile, `${name} would ${action}\n`);
    process.kill(process.pid, 'SIGKILL');
  },
};
enforceBoundary(() => boundary);

// As in the simulator, an unknown addon yields to its JavaScript fallback, or else must not be called.
replaceFunction(process, 'dlopen', {
  apply(load, self, args) {
    const [module, file] = args;
    if (optionalAddons.map(toNamespacedPath).includes(toNamespacedPath(file)))
      throw Object.assign(new Error(`linlab does not load the native addon ${file}`), {
        code: 'ERR_DLOPEN_FAILED',
      });
    Reflect.apply(load, self, args);
    if (guardAddon(module.exports)) return;
    const refuseCall = () => refuse(`call the native addon ${file}`);
    const traps = { apply: refuseCall, construct: refuseCall };
    if (typeof module.exports === 'function') return replaceFunction(module, 'exports', traps);
    module.exports = Object.fromEntries(
      Object.getOwnPropertyNames(module.exports).map((key) => [key, module.exports[key]]),
    );
    for (const key of Object.keys(module.exports)) replaceFunction(module.exports, key, traps);
  },
});

// A worker inherits this script unless it has its own options.
guardClass(threads, 'Worker', (file, options) =>
  options?.env || options?.execArgv
    ? [
        file,
        { ...options, execArgv: ['-r', __filename, ...(options.execArgv ?? process.execArgv)] },
      ]
    : undefined,
);

for (const [owner, member] of [
  [v8, 'writeHeapSnapshot'],
  [process.report, 'writeReport'],
  [process, 'execve'],
])
  guardCalls(owner, member, () => refuse(`call ${member}`));
syncBuiltinESMExports();
