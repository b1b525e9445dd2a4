// Preloaded into real Node.js servers. It reports their system calls, and stops a server just after
// the call that a fault waits for. `real-calls.ts` describes the files through which linlab directs it.

'use strict';

const fs = require('node:fs');
const { Socket } = require('node:net');
const { basename, dirname, join, relative } = require('node:path');
const { fileURLToPath } = require('node:url');
const { isMainThread } = require('node:worker_threads');
const { countCall } = require('./call-points.cjs');
const { listenBehindProxies } = require('./own-entry.cjs');

const { folder, cwd, framesMax, proxiedPorts, outside } = JSON.parse(
  process.env.LINLAB_CALLS ?? '{}',
);
/** Node.js implements some of these functions with the others, and so does this file. */
let isNested = false;

function programStack() {
  const holder = {};
  const limit = Error.stackTraceLimit;
  Error.stackTraceLimit = 100;
  Error.captureStackTrace(holder);
  Error.stackTraceLimit = limit;
  const frames = [
    ...String(holder.stack).matchAll(/^ +at (async )?(?:.*? \((?=.*\)$))?(.+):(\d+):\d+\)?$/gm),
  ]
    .filter(([, , file]) => !file.startsWith('node:') && file !== __filename)
    .map(([, isAsync, file, line]) => ({
      isAsync,
      place: `${relative(cwd, file.startsWith('file:') ? fileURLToPath(file) : file).replaceAll('\\', '/')}:${line}`,
    }));
  const inner = frames.filter(({ isAsync }) => !isAsync).slice(0, framesMax);
  // As in the simulator, a call inside a package also names the user's innermost frame.
  const user = frames.find(({ place }) => !place.includes('node_modules'));
  if (user && inner.length > 0 && !inner.includes(user)) inner.push(user);
  return inner.map(({ place }) => place);
}

/** Ignores errors, because linlab may withdraw a fault at any moment. */
function attempt(action) {
  try {
    return action();
  } catch {
    return undefined;
  }
}

/** `steps` lists the system calls of one function, each with an action that performs all up to that one. */
function stopIfWanted(steps) {
  const stack = steps.length > 0 ? programStack() : [];
  for (const [call, perform] of steps) {
    if (countCall(folder, { call, stack }, () => attempt(perform)))
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);
  }
}

function hook(owner, name, stepsOf) {
  const original = owner[name];
  if (typeof original !== 'function') return;
  owner[name] = new Proxy(original, {
    apply(_, self, args) {
      if (isNested) return original.apply(self, args);
      isNested = true;
      try {
        attempt(() => stopIfWanted(stepsOf(args, self)));
        return original.apply(self, args);
      } finally {
        isNested = false;
      }
    },
  });
}

const { O_CREAT, O_TRUNC } = fs.constants;

/** Returns whether opening a file creates or empties it. */
function isChangedByOpen(file, flags) {
  const has = (letter, bit) =>
    typeof flags === 'number' ? (flags & bit) !== 0 : flags?.includes(letter);
  return has('w', O_TRUNC) || (has('a', O_CREAT) && !fs.existsSync(file));
}

const FUNCTIONS = {
  open: ['open'],
  write: ['write', 'writev', 'writeFile', 'appendFile', 'copyFile'],
  fsync: ['fsync', 'fdatasync'],
  truncate: ['truncate', 'ftruncate'],
  rename: ['rename'],
  unlink: ['unlink', 'rm', 'rmdir'],
  mkdir: ['mkdir', 'mkdtemp'],
  link: ['link', 'symlink'],
};

/** Resolves symbolic links, also if the file does not exist yet. */
function realPathOf(file) {
  if (typeof file === 'number') return fs.readlinkSync(`/proc/self/fd/${file}`);
  const path = file instanceof URL ? fileURLToPath(file) : String(file);
  return (
    attempt(() => fs.realpathSync.native(path)) ??
    join(fs.realpathSync.native(dirname(path)), basename(path))
  );
}

/** These functions change the file that their second argument names. */
const CHANGES_SECOND = ['copyFile', 'rename', 'link', 'symlink'];

/** Tells linlab about a change to a file that no disk fault reaches. */
function reportIfOutside(call, name, [first, second]) {
  if (call === 'unlink' || call === 'mkdir' || call === 'fsync') return;
  const path = realPathOf(CHANGES_SECOND.includes(name) ? second : (first?.fd ?? first));
  const isFile = path.startsWith('/') && !/^\/(?:dev(?!\/shm)|proc|sys)\/| \(deleted\)$/.test(path);
  if (isFile && !path.startsWith(`${outside.disk}/`))
    fs.appendFileSync(outside.list, `${JSON.stringify(path)}\n`);
}

function changeSteps(call, name, args) {
  const steps = fileSteps(call, name, args);
  if (outside !== undefined && steps.length > 0) attempt(() => reportIfOutside(call, name, args));
  return steps;
}

/** A process that is about to be killed can perform an asynchronous call synchronously. */
function fileSteps(call, name, [first, ...given]) {
  const file = first?.fd ?? first;
  const args = given.filter((argument) => typeof argument !== 'function');
  const whole = () => fs[`${name}Sync`](file, ...args);
  if (file === 1 || file === 2 || (name === 'open' && !isChangedByOpen(file, args[0]))) return [];
  if (name === 'mkdir' && fs.existsSync(file)) return [];
  if (name === 'copyFile')
    return [
      ['open', () => fs.openSync(args[0], args[1] & fs.constants.COPYFILE_EXCL ? 'wx' : 'w')],
      [call, whole],
    ];
  if (!name.endsWith('File')) return [[call, whole]];
  const options = typeof args[1] === 'string' ? { encoding: args[1] } : (args[1] ?? {});
  const flag = options.flag ?? (name === 'writeFile' ? 'w' : 'a');
  const open = () => fs.openSync(file, flag, options.mode);
  return [
    ...(typeof file === 'number' || !isChangedByOpen(file, flag) ? [] : [['open', open]]),
    ['write', () => fs[`${name}Sync`](file, args[0], { ...options, flush: false })],
    ...(options.flush ? [['fsync', whole]] : []),
  ];
}

const forEachFunction = (action) =>
  Object.entries(FUNCTIONS).forEach(([call, names]) => names.forEach((name) => action(call, name)));

/** Node.js does not export the class of file handles, so the first handle supplies it. */
function hookFileHandles() {
  const { open } = fs.promises;
  let isHooked = false;
  fs.promises.open = async (...args) => {
    const handle = await open(...args);
    if (isHooked) return handle;
    isHooked = true;
    forEachFunction((call, name) => {
      if (name === 'truncate') return;
      hook(Object.getPrototypeOf(handle), name.replace(/^f/, ''), (rest, self) =>
        changeSteps(call, name, [self, ...rest]),
      );
    });
    return handle;
  };
}

function isBlocked({ destroyed, remoteAddress, remotePort }) {
  if (destroyed || remotePort === undefined) return false;
  const own = [remoteAddress?.replace('::ffff:', ''), remotePort];
  return fs
    .readdirSync(join(folder, 'blocked'))
    .flatMap((name) => JSON.parse(fs.readFileSync(join(folder, 'blocked', name), 'utf8')))
    .some((peer) => own.includes(peer));
}

/** A write to a slow reader completes only when the fault ends, as if the kernel's buffers were full. */
function hookBackPressure() {
  const write = Socket.prototype._writeGeneric;
  Socket.prototype._writeGeneric = function (isVector, data, encoding, callback) {
    const complete = (error) =>
      !error && attempt(() => isBlocked(this)) ? setTimeout(complete, 3) : callback(error);
    return write.call(this, isVector, data, encoding, complete);
  };
}

function reportCrash(error) {
  if (process.listenerCount('uncaughtException') > 0) return;
  if (process.hasUncaughtExceptionCaptureCallback()) return;
  isNested = true;
  attempt(() => fs.writeFileSync(join(folder, 'crashed'), String(error?.stack ?? error)));
}

/** A thread dump opens the inspector, whose default port may be in use. */
function letInspectorChoosePort() {
  const options = `${process.execArgv.join(' ')} ${process.env.NODE_OPTIONS}`;
  if (!/--inspect|--debug-port/.test(options)) process.debugPort = 0;
}

if (folder !== undefined) {
  if (isMainThread) letInspectorChoosePort();
  if (isMainThread) process.on('uncaughtExceptionMonitor', reportCrash);
  attempt(() => fs.appendFileSync(join(folder, 'seen'), ''));
  hookFileHandles();
  hookBackPressure();
  listenBehindProxies(proxiedPorts);
  forEachFunction((call, name) => {
    for (const [owner, form] of [
      [fs, name],
      [fs, `${name}Sync`],
      [fs.promises, name],
    ])
      hook(owner, form, (args) => changeSteps(call, name, args));
  });
  hook(Socket.prototype, '_writeGeneric', (args, socket) =>
    socket.remotePort === undefined || args[1].length === 0
      ? []
      : [['send', () => socket._writeGeneric(...args)]],
  );
  require('node:module').syncBuiltinESMExports();
}
