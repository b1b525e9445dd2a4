// Loaded into every node that is a program for Node.js: gives it the lab's time in place of the machine's,
// and chance that is the same whenever a run is repeated. The lab writes what time it is into a file, reads
// there when the first timer is due, and wakes the node then. Plain JavaScript, since nodes load it as it is.
'use strict';

const path = process.env.LINLAB_CLOCK;
// What the node starts itself has no part in this.
delete process.env.LINLAB_CLOCK;
if (path !== undefined) install(path);

function install(path) {
  const fs = require('node:fs');
  const net = require('node:net');
  const { setImmediate: nativeImmediate } = require('node:timers');

  /** The file, in numbers: the time, the seed, when this node wants to be woken, and who it is. */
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

  // Clocks go on a little whenever somebody looks at them: an id made of the time is not given twice, and whoever
  // does nothing but look sees time pass. Those of two nodes never agree to the last digit.
  const LOOK_MS = 0.001;
  let lookedMs = 0;
  let ownMs = null;
  const look = () => {
    ownMs ??= (seed() % 1000) * 1e-6;
    lookedMs = Math.max(lookedMs + LOOK_MS, nowMs() + ownMs);
    return lookedMs;
  };

  // Timers: the earliest first, of several the one that was set first.
  const waiting = new Set();
  let told = Infinity;
  const earliest = () => {
    let first = null;
    for (const one of waiting) if (first === null || one.dueMs < first.dueMs) first = one;
    return first;
  };
  const tell = () => {
    const dueMs = earliest()?.dueMs ?? Infinity;
    if (dueMs !== told) wakeAt((told = dueMs));
  };

  const addTimer = (alarm) => {
    waiting.add(alarm);
    tell();
    return () => {
      waiting.delete(alarm);
      tell();
    };
  };

  /** Fires one timer per turn of the event loop, so that its microtasks run before the next timer. */
  let isFiringTimers = false;
  const runDue = () => {
    const first = earliest();
    isFiringTimers = first !== null && first.dueMs <= nowMs();
    if (!isFiringTimers) return;
    nativeImmediate(runDue);
    waiting.delete(first);
    tell();
    first.fire();
  };

  // Virtual time advances only while the node sleeps. A node that polls with setImmediate never would,
  // so it is paused after a burst of immediates within one virtual millisecond.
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

  const lab = new net.Socket({ fd: 3, readable: true, writable: false });
  const words = { '.': runDue, s: () => drawAnew(), a: () => beginAgain() };
  lab.on('data', (said) => [...String(said)].forEach((word) => words[word]())).unref();

  const timersById = new Map();
  require(process.env.LINLAB_CLOCK_SCRIPT).installClock({
    epochMs: Date.UTC(2020, 0, 1),
    uptimeMs: 0,
    timersById,
    // A busy wait moves the node's clock ahead of the lab's.
    now: () => Math.max(nowMs(), Math.floor(lookedMs)),
    read: look,
    readNanos: () => BigInt(Math.round(look() * 1e6)),
    schedule: (alarm) => (alarm.kind === 'immediate' ? addImmediate(alarm) : addTimer(alarm)),
  });

  const forgetChance = require('./chance.cjs')(seed);
  function drawAnew() {
    ownMs = null;
    forgetChance();
  }

  // What was imported by name is replaced as well.
  require('node:module').syncBuiltinESMExports();
  wakeAt(Infinity);

  const begin = require('./again.cjs')();
  function beginAgain() {
    waiting.clear();
    timersById.clear();
    immediates.length = 0;
    burst = { atMs: 0, count: 0 };
    lookedMs = 0;
    drawAnew();
    wakeAt((told = Infinity));
    begin();
  }
}
