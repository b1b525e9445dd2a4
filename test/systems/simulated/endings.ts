// Programs that end in different ways.

export const LISTENERS = `
  const log = (...args) => console.log(args.map((arg) => arg?.code ?? arg?.message ?? arg).join());
  const on = (...events) => events.forEach((event) =>
    process.on(event, (first, origin) => log(event, first, typeof origin === 'string' ? origin : '')));
  const later = (action = () => log('alive')) => setTimeout(action, 5);
  const fail = () => { throw new Error('fatal'); };
  on('beforeExit', 'exit')`;

const PAUSE = 'await new Promise(later)';

export const ENDINGS: Readonly<Record<string, string>> = {
  'its last timer': 'later(); setTimeout(fail, 5000).unref(); process.exitCode = 3',
  'closing its last port':
    "const { port1 } = new MessageChannel(); port1.on('message', log); later(() => port1.close()).unref()",
  'an unreferenced immediate at its start': "require('fs'); setImmediate(fail).unref()",
  'an unreferenced immediate in an immediate': 'setImmediate(() => setImmediate(fail).unref())',
  'an unreferenced immediate in a file callback':
    "require('fs').stat('.', () => setImmediate(() => log('ran')).unref())",
  'the end of a socket whose data it never reads': `
    const { connect, createServer } = require('net');
    const server = createServer(() => server.close()).listen(0, '127.0.0.1', () =>
      connect(server.address().port, '127.0.0.1').end('unread').unref())`,
  'closing an HTTP/2 session': `
    const { connect, createServer } = require('http2');
    const server = createServer((_, response) => response.end()).listen(0, '127.0.0.1', () => {
      const session = connect('http://127.0.0.1:' + server.address().port);
      session.request().resume().on('end', () => [session, server].map((each) => each.close()));
    })`,
  'more work in beforeExit': "process.once('beforeExit', () => later())",
  // The code that `exit` listeners see depends on the version of Node.js.
  'a top-level await that never settles': 'console.log = () => {}; await new Promise(() => {})',
  'a rejected top-level await': `on('unhandledRejection'); setInterval(() => {}, 1000); ${PAUSE}; fail()`,
  'a rejected top-level await in an import': "import './failing.mjs'",
  'handling a rejected top-level await': `on('unhandledRejection', 'uncaughtException'); ${PAUSE}; later(); fail()`,
  'handling an error of an ES module': "on('unhandledRejection', 'uncaughtException'); fail()",
  'handling an error of a CommonJS module':
    "require('fs'); on('uncaughtException'); later(); fail()",
  'handling a failed dynamic import': "on('unhandledRejection'); import('./failing.mjs')",
  'an uncaught exception': "on('uncaughtExceptionMonitor'); later(fail)",
  'a rejection without an error': "on('uncaughtException'); Promise.reject('text')",
  'an error in its exception handler': "process.on('uncaughtException', fail); later(fail)",
  'an error in its rejection handler':
    "on('uncaughtException'); process.on('unhandledRejection', fail); Promise.reject(1)",
  'process.exit in a try block': 'later(); try { process.exit(258) } finally { log("finally") }',
  'a new code from an exit listener':
    "process.on('exit', () => (process.exitCode = 4)); process.exit(2)",
  'process.exit in an exit listener': "process.on('exit', () => process.exit(5)); on('exit')",
  'a signal without a listener':
    "later(); process.kill(process.pid, 'SIGWINCH'); log('ignored'); process.kill(process.pid)",
  'handling a signal': "on('SIGINT'); later(() => later()); process.kill(process.pid, 2)",
  SIGKILL: "later(); process.kill(process.pid, 'SIGKILL')",
};
