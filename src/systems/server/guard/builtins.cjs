// Guards the ways in which Node.js itself changes files. The checks sit on its native bindings, so they
// also cover streams, file handles and references that a program has saved earlier.

'use strict';

const fs = require('node:fs');
const os = require('node:os');
const { basename } = require('node:path');
const { fileURLToPath } = require('node:url');
const {
  bindingOf,
  checkChange,
  currentBoundary,
  guardCalls,
  guardClass,
  refuse,
  replaceFunction,
} = require('./boundary.cjs');

const { O_WRONLY, O_RDWR, O_CREAT, O_TRUNC } = fs.constants;

/** These only read, or use a descriptor that `open` has allowed. */
const HARMLESS =
  /^(?:[A-Z]|[lf]?stat|internalModule|read(?:Buffers|dir|dirRecursive|link)?$|write(?:Buffers?|String)$|(?:access|close|existsSync|realpath|f(?:data)?sync|ftruncate|legacyMainResolve|getFormatOfExtensionlessFile)$)/;

/** @type {(file: unknown, flags: number | string) => void} */
function checkOpen(file, flags = 'r') {
  const writes =
    typeof flags === 'number'
      ? flags & (O_WRONLY | O_RDWR | O_CREAT | O_TRUNC)
      : /[wa+]/.test(flags);
  if (writes && typeof file !== 'number') checkChange(file);
}

const checkEntry = (path) => checkChange(path, { needs: 'present', follows: false });
const checkNewEntry = (path) => checkChange(path, { needs: 'absent', follows: false });
const checkMetadata = (path) => checkChange(path, { needs: 'present' });
const checkDescriptor = (descriptor) => checkMetadata(`/proc/self/fd/${descriptor}`);
const checkCopy = (_from, to) => checkChange(to);

/** @type {Record<string, (...args: any[]) => void>} */
const FILE_CHECKS = {
  open: checkOpen,
  openFileHandle: checkOpen,
  readFileUtf8: checkOpen,
  writeFileUtf8: (file) => checkOpen(file, 'w'),
  mkdir: checkNewEntry,
  mkdtemp: (prefix) => checkChange(`${prefix}XXXXXX`),
  symlink: (_target, path) => checkNewEntry(path),
  // A hard link would let a later write reach the outside file.
  link: (from, to) => void [checkEntry(from), checkMetadata(from), checkNewEntry(to)],
  rename: (from, to) => void [checkEntry(from), checkChange(to, { follows: false })],
  unlink: checkEntry,
  rmdir: checkEntry,
  rmSync: checkEntry,
  copyFile: checkCopy,
  cpSyncCheckPaths: checkCopy,
  cpSyncOverrideFile: checkCopy,
  cpSyncCopyDir: checkCopy,
  chmod: checkMetadata,
  chown: checkMetadata,
  utimes: checkMetadata,
  lchown: checkEntry,
  lutimes: checkEntry,
  fchmod: checkDescriptor,
  fchown: checkDescriptor,
  futimes: checkDescriptor,
};

function guardFiles() {
  const binding = bindingOf('fs');
  // A refused asynchronous call never completes, because its error might have no listener.
  const stall = (error, args) => {
    if (args.includes(binding.kUsePromises)) return new Promise(() => undefined);
    if (!args.some((argument) => argument instanceof binding.FSReqCallback)) throw error;
    return undefined;
  };
  // A function that a later version of Node.js adds is refused.
  for (const name of Object.keys(binding).filter((key) => !HARMLESS.test(key)))
    guardCalls(binding, name, FILE_CHECKS[name] ?? (() => refuse(`call fs.${name}`)), stall);
  // Newer versions of Node.js read, write and copy whole files through these classes.
  guardCalls(
    binding.WriteFileJob?.prototype,
    'run',
    (path) => checkOpen(path, 'w'),
    () => undefined,
  );
  guardClass(binding, 'CpDirJob', checkCopy);
  const checkRead = (file, options) =>
    checkOpen(file instanceof URL ? fileURLToPath(file) : (file?.fd ?? file), options?.flag ?? 'r');
  if (binding.ReadFileJob !== undefined)
    for (const owner of [fs, fs.promises]) guardCalls(owner, 'readFile', checkRead);
}

/** No guard reaches into a child process. esbuild only compiles TypeScript for the module loader. */
function checkSpawn(first, second) {
  const [file, flag] = first.args ?? second;
  if (!/^esbuild(?:\.exe)?$/.test(basename(file)) || !flag?.startsWith('--service='))
    refuse(`start the child process ${basename(file)}`);
}

/** Named pipes of Windows and abstract sockets of Linux have no file. */
function checkSocket(path) {
  if (!/^(?:\0|\\\\[.?]\\pipe\\)/.test(path)) checkNewEntry(path);
}

guardFiles();
guardCalls(bindingOf('process_wrap').Process.prototype, 'spawn', checkSpawn);
guardCalls(bindingOf('spawn_sync'), 'spawn', checkSpawn);
guardCalls(bindingOf('pipe_wrap').Pipe.prototype, 'bind', checkSocket);
replaceFunction(os, 'tmpdir', { apply: (original) => currentBoundary()?.temp ?? original() });
