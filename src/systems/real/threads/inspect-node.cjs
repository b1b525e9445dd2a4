// Prints the stacks of a Node.js server, through the inspector whose URL is the argument. It is a program of
// its own, because the inspector may listen inside the node's network namespace.
//
// Node.js keeps no stack for a pending promise, so this records those that the server creates from now on.
// It prints a line once the recording has started, and prints the stacks when its stdin ends.

'use strict';

const { once } = require('node:events');
const { get } = require('node:http');
const { text } = require('node:stream/consumers');

/** Runs in the server. The inspector interrupts running code, so the current stack shows a loop. */
function startRecording(require) {
  const PENDING_MAX = 10_000;
  const capture = () => {
    const holder = {};
    const limit = Error.stackTraceLimit;
    Error.stackTraceLimit = 50;
    Error.captureStackTrace(holder);
    Error.stackTraceLimit = limit;
    return holder;
  };
  const pending = new Map();
  const stop = require('node:v8').promiseHooks.createHook({
    // Each `await` and `then` creates a promise with a parent.
    init(promise, parent) {
      if (parent !== undefined && pending.size < PENDING_MAX) pending.set(promise, capture());
    },
    before: (promise) => void pending.delete(promise),
    settled: (promise) => void pending.delete(promise),
  });
  const describe = (title, { stack }) => {
    const frames = String(stack).split('\n').slice(1);
    return [title, ...frames.filter((frame) => !frame.includes('linlab-recorder'))].join('\n');
  };
  globalThis[Symbol.for('linlab.stacks')] = () => {
    stop();
    const promises = [...pending.values()].map((holder) => describe('Pending promise:', holder));
    return [describe('Main thread:', capture()), ...promises].join('\n\n');
  };
}

/** Encodes a WebSocket text frame of less than 64 KB. A mask of zeros leaves the payload as it is. */
function encodeFrame(message) {
  const payload = Buffer.from(JSON.stringify(message));
  const { length } = payload;
  const size = length < 126 ? [0x80 | length] : [0x80 | 126, length >> 8, length & 0xff];
  return Buffer.concat([Buffer.from([0x81, ...size, 0, 0, 0, 0]), payload]);
}

function encodeEvaluation(code) {
  const expression = `${code}\n//# sourceURL=linlab-recorder`;
  const params = { expression, includeCommandLineAPI: true };
  return encodeFrame({ id: 1, method: 'Runtime.evaluate', params });
}

/** The inspector sends each message as one unmasked frame. */
async function* readMessages(socket) {
  let bytes = Buffer.alloc(0);
  for await (const chunk of socket) {
    bytes = Buffer.concat([bytes, chunk]);
    while (bytes.length >= 10) {
      const [start, length] = {
        126: [4, bytes.readUInt16BE(2)],
        127: [10, Number(bytes.readBigUInt64BE(2))],
      }[bytes[1]] ?? [2, bytes[1]];
      if (bytes.length < start + length) break;
      yield JSON.parse(bytes.toString('utf8', start, start + length));
      bytes = bytes.subarray(start + length);
    }
  }
}

async function main(url) {
  const headers = {
    connection: 'Upgrade',
    upgrade: 'websocket',
    'sec-websocket-version': '13',
    'sec-websocket-key': Buffer.alloc(16).toString('base64'),
  };
  const [, socket] = await once(get(url.replace(/^ws/, 'http'), { headers }), 'upgrade');
  const messages = readMessages(socket);
  const evaluate = async (code) => {
    socket.write(encodeEvaluation(code));
    const { result, exceptionDetails } = (await messages.next()).value.result;
    if (exceptionDetails) throw new Error(result.description);
    return result.value;
  };
  await evaluate(`(${startRecording})(require)`);
  console.log('Node.js stacks, with the promises of a repeated request\n');
  await text(process.stdin);
  console.log(await evaluate(`globalThis[Symbol.for('linlab.stacks')]()`));
  // The next server may need the same port.
  socket.end(encodeEvaluation(`require('node:inspector').close()`));
  await messages.next().catch(() => undefined);
  socket.destroy();
}

void main(process.argv[2]);
