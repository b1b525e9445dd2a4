// Preloaded into every Node.js node to give it virtual time and seeded randomness. linlab writes
// the current time to a shared file, reads the node's next timer deadline from that file, and wakes
// the node at the deadline. This is plain JavaScript because nodes load it without a build step.
'use strict';

// Deno also obeys NODE_OPTIONS, but may forbid access to the environment and to files. It keeps its
// own clock, like a program in any other language.
if (!('Deno' in globalThis)) {
  const path = process.env.LINLAB_CLOCK;
  // Child processes of the node must not use the virtual clock.
  delete process.env.LINLAB_CLOCK;
  if (path !== undefined) install(path);
}

function install(path) {
  const fs = require('node:fs');
  const net = require('node:net');
  const { setImmediate: nativeImmediate } = require('node:timers');

  /**
   * The clock file holds four doubles: the current time, the seed, the node's next timer deadline
   * and its process ID.
   */
  const file = fs.openSync(path, 'r+');
  const numbers = new Float64Array(3);
  const bytes = Buffer.from(numbers.buffer);
  fs.writeSync(file, Buffer.from(new Float64Array([process.pid]).buffer), 0, 8, 24);
  const nowMs = () => {
    fs.readSync(file, bytes, 0, 8, 0);
    return numbers[0];
  };
  const seed = () => {
    fs.readSync(file, bytes, 8, 8, 8);
    return numbers[1];
  };
  const wakeAt = (ms) => {
    numbers[2] = ms;
    fs.writeSync(file, bytes, 16, 8, 16);
  };

  // Each read advances the clock slightly, so that time-based IDs are unique and busy waits end. A
  // small per-node offset keeps two nodes from reading exactly the same time.
  const READ_TICK_MS = 0.001;
  let lastReadMs = 0;
  let nodeOffsetMs = null;
  const readClock = () => {
    nodeOffsetMs ??= (seed() % 1000) * 1e-6;
    lastReadMs = Math.max(lastReadMs + READ_TICK_MS, nowMs() + nodeOffsetMs);
    return lastReadMs;
  };

  // Timers fire in deadline order. Ties are broken by creation order.
  const timers = new Set();
  let publishedDueMs = Infinity;
  const earliest = () => {
    let first = null;
    for (const timer of timers) if (first === null || timer.dueMs < first.dueMs) first = timer;
    return first;
  };
  const publishNextDeadline = () => {
    const dueMs = earliest()?.dueMs ?? Infinity;
    if (dueMs !== publishedDueMs) wakeAt((publishedDueMs = dueMs));
  };

  const addTimer = (alarm) => {
    timers.add(alarm);
    publishNextDeadline();
    return () => {
      timers.delete(alarm);
      publishNextDeadline();
    };
  };

  /** Fires one timer per turn of the event loop, so that its microtasks run before the next timer. */
  let isFiringTimers = false;
  const runDue = () => {
    const first = earliest();
    isFiringTimers = first !== null && first.dueMs <= nowMs();
    if (!isFiringTimers) return;
    nativeImmediate(runDue);
    timers.delete(first);
    publishNextDeadline();
    first.fire();
  };

  // Virtual time advances only while the node sleeps, and a node that polls with setImmediate never
  // sleeps. Such a node is therefore paused after this many immediates within one virtual
  // millisecond.
  const BURST_MAX = 1000;
  const BURST_PAUSE_MS = 10;
  const immediates = [];
  let burst = { atMs: 0, count: 0 };
  const runImmediate = () => {
    const atMs = nowMs();
    if (atMs !== burst.atMs) burst = { atMs, count: 0 };
    if (isFiringTimers) nativeImmediate(runImmediate);
    else if (++burst.count <= BURST_MAX) immediates.shift()?.fire?.();
    else addTimer({ dueMs: atMs + BURST_PAUSE_MS, fire: runImmediate });
  };
  const addImmediate = ({ fire }) => {
    const entry = { fire };
    immediates.push(entry);
    nativeImmediate(runImmediate);
    return () => (entry.fire = null);
  };

  const controlPipe = new net.Socket({ fd: 3, readable: true, writable: false });
  const commands = { '.': runDue, s: () => reseed(), a: () => resetAndReload() };
  controlPipe.on('data', (chunk) => [...String(chunk)].forEach((code) => commands[code]())).unref();

  const timersById = new Map();
  const clock = {
    epochMs: Date.UTC(2020, 0, 1),
    uptimeMs: 0,
    timersById,
    // A busy wait moves the node's clock ahead of the run's virtual time.
    now: () => Math.max(nowMs(), Math.floor(lastReadMs)),
    read: readClock,
    readNanos: () => BigInt(Math.round(readClock() * 1e6)),
    schedule: (alarm) => (alarm.kind === 'immediate' ? addImmediate(alarm) : addTimer(alarm)),
  };
  const generator = require('./generator.cjs')(seed);
  require(process.env.LINLAB_CLOCK_SCRIPT).installSimulation(clock, generator);

  function reseed() {
    nodeOffsetMs = null;
    generator.reset();
  }

  wakeAt(Infinity);

  const reloadProgram = require('./reload.cjs')();
  function resetAndReload() {
    timers.clear();
    timersById.clear();
    immediates.length = 0;
    burst = { atMs: 0, count: 0 };
    lastReadMs = 0;
    reseed();
    wakeAt((publishedDueMs = Infinity));
    reloadProgram();
  }
}
