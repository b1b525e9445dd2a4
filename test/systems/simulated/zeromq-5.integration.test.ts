// Calls the replacement of zeromq 5's addon as the package does. The real addon has no prebuilt binary
// for the supported versions of Node.js, so the expected outcomes were recorded from a local build.

import { expect, it } from 'vitest';
import { programWith } from './programs.ts';
import { scenarioWith } from './systems.ts';

const PROGRAM = `
  const zmq = require('zeromq/binding');
  const [context, log, endpoint] = [new zmq.Context(1), [], 'tcp://127.0.0.1:33760'];
  const attempt = (action) => { try { action(); } catch (error) { log.push(String(error)); } };
  const [push, pull] = [zmq.ZMQ_PUSH, zmq.ZMQ_PULL].map((type) => new zmq.SocketBinding(context, type));
  const queue = ['a', 'b', 'c'];
  push.onSendReady = () => {
    while (queue.length > 0 && push.sendv([Buffer.from(queue[0]), zmq.ZMQ_SNDMORE, Buffer.from('!'), 0]))
      queue.shift();
    push.pending = queue.length > 0;
  };
  pull.onReadReady = () => { for (let frames; (frames = pull.readv()); ) log.push(frames.join('')); };
  push.setsockopt(23, 1);
  push.connect(endpoint);
  push.onSendReady();
  log.push(queue.length, push.getsockopt(15));
  attempt(() => push.disconnect('tcp://127.0.0.1:1'));
  pull.bind(endpoint, (error) => log.push(error ?? 'bound', pull.state));
  attempt(() => pull.close());
  const handle = () => log`;

it('a zeromq 5 socket reports when it can send and receive', async () => {
  const { system, write } = programWith(PROGRAM);
  write('node_modules/zeromq/package.json', '{ "name": "zeromq", "version": "5.3.1" }');
  write('node_modules/zeromq/binding.js', '');
  const scenario = scenarioWith([{ kind: 'get', key: 'x', afterMs: 500 }], { zeromqThreadMs: 1 });
  const { history } = await (await system.start('sim')).execute(scenario);
  expect(history[1]?.output).toEqual([
    ...[2, 0, 'Error: No such file or directory', 'TypeError: Socket is busy'],
    ...['bound', 0, 'a!', 'b!', 'c!'],
  ]);
});
