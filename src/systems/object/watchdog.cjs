// The watchdog thread for code under test. The main thread increments a heartbeat counter from
// its event loop. If it keeps using CPU time without a heartbeat, this thread assumes an infinite
// loop and terminates the loop through Node's inspector. It does the same if V8 reports a full heap.

'use strict';

const { Session } = require('node:inspector');
const { SourceMap } = require('node:module');
const { parentPort, workerData } = require('node:worker_threads');

const { counts, busyMsMax, longMsMax, liveMsMax, againMsMax, heapWatchBytes } = workerData;
const HEARTBEATS = 0;
const RUNS = 1;
const STOPS = 2;
const IS_LONG = 3;
const LIVE_RUNS = 4;
const IS_HEAP_RAISED = 5;
const JOINED = 6;
const POLL_INTERVAL_MS = 50;
/**
 * The maximum number of debugger steps taken to get from Node's internals back to user code. A
 * promise loop with async hooks enabled needs up to 100.
 */
const STEPS_MAX = 1000;

/** Calls a function of the main thread. A simulated module has its own `globalThis` and `process`. */
const FORGET_CALLBACKS = `Function('return this')()[Symbol.for('linlab.forgetCallbacks')]()`;

/**
 * Returns the CPU time of the process. Wall-clock time would cause false alarms on an overloaded or
 * suspended machine.
 */
function cpuTimeMs() {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1000;
}

let lastHeartbeat = -1;
let sinceMs = 0;
let isInspecting = false;
/** Whether the main thread's stack has been inspected since the last heartbeat. */
let hasInspected = false;
/** Whether the main thread has run JavaScript since it came near its limit. */
let hasResponded = false;
/** The call stacks in which the watchdog has already terminated an infinite loop. */
const loops = new Set();

/** The debugger session that waits for a full heap, or null. */
let heapWatch = null;
/** Whether the code that has filled the heap has yet to be stopped. */
let isHeapFull = false;

const isVirtual = () => Atomics.load(counts, RUNS) > 0;
const isRunning = () => isVirtual() || Atomics.load(counts, LIVE_RUNS) > 0;
const isBusy = () => isRunning() && Atomics.load(counts, HEARTBEATS) === lastHeartbeat;

/** With a debugger, V8 does not abort at the heap limit. It quadruples the limit once, and pauses. */
function watchHeap(done) {
  if (heapWatch !== null || process.memoryUsage.rss() < heapWatchBytes) return done?.();
  heapWatch = new Session();
  heapWatch.connectToMainThread();
  heapWatch.on('Debugger.paused', ({ params: { reason } }) => {
    if (reason !== 'OOM') return;
    isHeapFull = true;
    Atomics.store(counts, IS_HEAP_RAISED, 1);
  });
  heapWatch.post('Debugger.enable', { maxScriptsCacheSize: 0 });
  // A `debugger` statement must not pause the program.
  heapWatch.post('Debugger.setSkipAllPauses', { skip: true }, () => done?.());
}

// A new system is about to start. The end of the session restores the limit, if the memory is free.
parentPort.on('message', (port) => {
  const restart = () => watchHeap(() => port.postMessage('ready'));
  if (!Atomics.exchange(counts, IS_HEAP_RAISED, 0)) return restart();
  heapWatch.post('HeapProfiler.collectGarbage', () => {
    heapWatch.disconnect();
    heapWatch = null;
    restart();
  });
});

function busyLimitMs() {
  if (!isVirtual()) return liveMsMax;
  if (Atomics.load(counts, IS_LONG)) return longMsMax;
  return Math.min(longMsMax, busyMsMax * (1 + Atomics.load(counts, JOINED)));
}

setInterval(() => {
  if (isRunning()) watchHeap();
  if (isInspecting) return;
  if (isHeapFull) return inspectMainThread(false);
  const busyMs = cpuTimeMs() - sinceMs;
  const limitMs = busyLimitMs();
  if (!isBusy()) {
    lastHeartbeat = Atomics.load(counts, HEARTBEATS);
    sinceMs = cpuTimeMs();
    hasInspected = hasResponded = false;
  } else if (!hasResponded && busyMs >= limitMs - againMsMax) awaitResponse(limitMs);
  else if (busyMs >= limitMs) inspectMainThread(true);
  else if (busyMs >= againMsMax && loops.size > 0 && !hasInspected) inspectMainThread(false);
}, POLL_INTERVAL_MS);

/**
 * One garbage collection or native call can use up the limit without being a loop. The main thread
 * responds only after it, and then gets the last part of its limit.
 */
function awaitResponse(limitMs) {
  isInspecting = true;
  const session = new Session();
  session.connectToMainThread();
  session.post('Runtime.getHeapUsage', () => {
    session.disconnect();
    sinceMs = cpuTimeMs() - (limitMs - againMsMax);
    hasResponded = true;
    isInspecting = false;
  });
}

/**
 * Returns the original file and 1-based line of a location, using the script's inline source map if
 * it has one.
 */
function resolveLocation({ url, sourceMapURL = '' }, { lineNumber, columnNumber = 0 }) {
  const [, map] = /^data:application\/json.*;base64,(.*)$/s.exec(sourceMapURL) ?? [];
  if (map === undefined) return { file: url, line: lineNumber + 1, column: columnNumber + 1 };
  const payload = JSON.parse(Buffer.from(map, 'base64').toString());
  const entry = new SourceMap(payload).findEntry(lineNumber, columnNumber);
  const { originalSource = url, originalLine = lineNumber } = entry;
  return { file: new URL(originalSource, url).href, line: originalLine + 1, column: 1 };
}

/**
 * Node's functions that dispatch async hooks. If one is terminated, hooks that are enabled later
 * are never called (see `call_depth` in lib/internal/async_hooks.js).
 */
const HOOK_DISPATCHERS = ['emitInitNative', 'emitHook'];

/** The simulator's promise hook runs between two callbacks, so its stack does not show the loop. */
const PROMISE_HOOK = 'checkOwnership';

/** In real time, linlab checks a history during its run, which can take long. */
const CHECKER = /^check(?:Run|Verdict)\d*$/;

const isInternalFrame = ({ url }) => url === '' || url.startsWith('node:');

/**
 * Returns whether the stack is inside Node's internals or a hook. Terminating there is unsafe, because
 * `finally` blocks do not run.
 */
const isInNode = (calls) =>
  calls.slice(0, 1).every(isInternalFrame) ||
  calls.some(({ name }) => name === PROMISE_HOOK) ||
  calls.some((call) => isInternalFrame(call) && HOOK_DISPATCHERS.includes(call.name));

/**
 * Pauses the main thread and terminates the running code if it is still busy or has filled the heap.
 * Unless `force` is true, only a call stack that has looped before is terminated.
 */
function inspectMainThread(force) {
  isInspecting = true;
  hasInspected = true;
  const session = new Session();
  const scripts = new Map();
  let steps = 0;
  const startMs = cpuTimeMs();
  const end = () => {
    session.disconnect();
    // The debugger's own work does not count against the program.
    sinceMs += cpuTimeMs() - startMs;
    isInspecting = false;
  };
  session.connectToMainThread();
  session.on('Debugger.scriptParsed', ({ params }) => scripts.set(params.scriptId, params));
  session.on('Debugger.paused', ({ params: { callFrames } }) => {
    const scriptOf = ({ location }) => scripts.get(location.scriptId) ?? { url: '' };
    const calls = callFrames.map((frame) => ({ name: frame.functionName, ...scriptOf(frame) }));
    const isSuspect = isHeapFull ? isRunning() : isBusy();
    if (isSuspect && isInNode(calls) && ++steps < STEPS_MAX)
      return session.post('Debugger.stepInto');
    const frames = callFrames.map((frame) => {
      return { name: frame.functionName, ...resolveLocation(scriptOf(frame), frame.location) };
    });
    // The innermost function alone may be a helper that finite code calls too.
    const stack = callFrames
      .filter((frame) => !isInternalFrame(scriptOf(frame)))
      .map((frame) => {
        const { lineNumber, columnNumber } = frame.functionLocation ?? {};
        return [scriptOf(frame).url, lineNumber, columnNumber];
      })
      .join();
    const isChecking = !isVirtual() && calls.some(({ name }) => CHECKER.test(name));
    const stop = { frames, isHeapFull };
    const mustStop = isSuspect && (isHeapFull || (!isChecking && (force || loops.has(stack))));
    isHeapFull = false;
    if (isChecking) lastHeartbeat = -1;
    if (!mustStop) return session.post('Debugger.resume', end);
    if (!stop.isHeapFull) loops.add(stack);
    // Reset the CPU budget for the code that runs next.
    lastHeartbeat = -1;
    Atomics.add(counts, STOPS, 1);
    parentPort.postMessage(stop);
    const { callFrameId } = callFrames[0];
    session.post('Debugger.evaluateOnCallFrame', { callFrameId, expression: FORGET_CALLBACKS });
    session.post('Debugger.resume', { terminateOnResume: true }, end);
  });
  session.post('Debugger.enable');
  session.post('Debugger.pause');
}
