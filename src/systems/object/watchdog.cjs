// The thread that watches over objects under test. The thread that runs them counts the turns of its event
// loop; one that spends its time without a turn is in an endless loop, and is stopped there, by the debugger
// that Node has built in. watchdog.ts starts this thread.

'use strict';

const { Session } = require('node:inspector');
const { SourceMap } = require('node:module');
const { parentPort, workerData } = require('node:worker_threads');

const { counts, busyMsMax, againMsMax } = workerData;
const [TURNS, RUNS, STOPS] = [0, 1, 2];
const LOOK_EVERY_MS = 50;
/** So many steps lead out of Node's own code into a loop of promises: with hooks to tell of these up to 100. */
const STEPS_MAX = 1000;

/**
 * Lets Node do what it does after an error that nobody caught: it forgets the callbacks that it is in. They
 * never tell it of their end now, and it would end itself for that. watchdog.ts listens to errors again.
 */
const FORGET_CALLBACKS = `(({ process }) => {
  process.setUncaughtExceptionCaptureCallback(() => undefined);
  process._fatalException(new Error('an endless loop was stopped'));
})(globalThis)`;

/** Processor time: a machine that is busy with others, or asleep, makes no loop endless. */
function spentMs() {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1000;
}

let turns = -1;
let sinceMs = 0;
let isLooking = false;
/** Since the last turn somebody has looked where the time goes. */
let isKnown = false;
/** Functions in which loops were stopped. */
const loops = new Set();

const isBusy = () => Atomics.load(counts, RUNS) > 0 && Atomics.load(counts, TURNS) === turns;

setInterval(() => {
  if (isLooking) return;
  const spent = spentMs() - sinceMs;
  if (!isBusy()) {
    turns = Atomics.load(counts, TURNS);
    sinceMs = spentMs();
    isKnown = false;
  } else if (spent >= busyMsMax) look(true);
  else if (spent >= againMsMax && loops.size > 0 && !isKnown) look(false);
}, LOOK_EVERY_MS);

/** The file and the line, from 1, as they were written: what runs may have been made of them with a map inside. */
function placeOf({ url, sourceMapURL = '' }, { lineNumber, columnNumber = 0 }) {
  const [, map] = /^data:application\/json.*;base64,(.*)$/s.exec(sourceMapURL) ?? [];
  if (map === undefined) return { file: url, line: lineNumber + 1 };
  const payload = JSON.parse(Buffer.from(map, 'base64').toString());
  const entry = new SourceMap(payload).findEntry(lineNumber, columnNumber);
  const { originalSource = url, originalLine = lineNumber } = entry;
  return { file: new URL(originalSource, url).href, line: originalLine + 1 };
}

/** Where one of them never ends, no hook that is enabled later is called (`call_depth` in lib/internal/async_hooks.js). */
const CALLS_HOOKS = ['emitInitNative', 'emitHook'];

const isNodes = ({ url }) => url === '' || url.startsWith('node:');

/** Whether Node is in the middle of something: who is stopped does not even get to its `finally`. */
const isInNode = (calls) =>
  calls.slice(0, 1).every(isNodes) ||
  calls.some((call) => isNodes(call) && CALLS_HOOKS.includes(call.name));

/** Stops the other thread where it is in a loop: surely, or only where it was stopped before. */
function look(isSure) {
  isLooking = true;
  isKnown = true;
  const session = new Session();
  const scripts = new Map();
  let steps = 0;
  const end = () => {
    session.disconnect();
    isLooking = false;
  };
  session.connectToMainThread();
  session.on('Debugger.scriptParsed', ({ params }) => scripts.set(params.scriptId, params));
  session.on('Debugger.paused', ({ params: { callFrames } }) => {
    const scriptOf = ({ location }) => scripts.get(location.scriptId) ?? { url: '' };
    const calls = callFrames.map((frame) => ({ name: frame.functionName, ...scriptOf(frame) }));
    if (isBusy() && isInNode(calls) && ++steps < STEPS_MAX)
      return session.post('Debugger.stepInto');
    const frames = callFrames.map((frame) => {
      return { name: frame.functionName, ...placeOf(scriptOf(frame), frame.location) };
    });
    const names = frames.map(({ name, file }) => `${name} ${file}`);
    if (!isBusy() || !(isSure || loops.has(names[0]))) return session.post('Debugger.resume', end);
    loops.add(names[0]);
    // What comes next begins with no time spent.
    turns = -1;
    Atomics.add(counts, STOPS, 1);
    parentPort.postMessage(frames);
    const { callFrameId } = callFrames[0];
    session.post('Debugger.evaluateOnCallFrame', { callFrameId, expression: FORGET_CALLBACKS });
    session.post('Debugger.resume', { terminateOnResume: true }, end);
  });
  session.post('Debugger.enable');
  session.post('Debugger.pause');
}
