// In the installed package, the listeners of every simulated module run in their own process. The
// bundle binds Node's functions at another time than the sources do.

import { cpSync, mkdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { installOffline } from '../support/offline-install.ts';
import { Project } from '../support/project.ts';
import { CHECKOUT } from '../support/tarballs.ts';

const project = new Project('module');

const PROGRAM = `
  import { defineSystem, fc, parseScenario } from 'linlab';
  import http from 'node:http';
  import { json } from 'node:stream/consumers';
  const system = defineSystem({
    name: 'listeners',
    model: { name: 'anything', init: () => null, step: () => null },
    operations: { report: { unused: fc.constant(0) } },
    node: { entry: 'listeners.mjs', args: ({ port, dir }) => [port, dir] },
    timeoutMs: 7_200_000,
    perform: ({ url }) => new Promise((done) => http.get(url, (response) => done(json(response)))),
  });
  const clients = [{ operations: [{ operation: { kind: 'report', unused: 0 } }] }];
  const scenario = JSON.stringify({ format: 'linlab/system-scenario@1', replicas: 1, clients });
  const running = await system.start('sim');
  const { history, failures, undecided } = await running.execute(parseScenario(scenario, 'a.json'));
  await running.stop();
  console.log(JSON.stringify({ failures, undecided, ...history[1]?.output }));`;

it('every listener has the clock, the timers and the files of its process', async () => {
  await installOffline(project);
  mkdirSync(project.path('node_modules/@grpc'));
  for (const name of ['@grpc/grpc-js', 'level', 'ws'])
    symlinkSync(join(CHECKOUT, 'node_modules', name), project.path(`node_modules/${name}`));
  project.copyFixture('listeners.mjs');
  cpSync(
    join(CHECKOUT, 'test/systems/simulated/fixtures/grpc-service.mjs'),
    project.path('grpc-service.mjs'),
  );
  project.write('program.js', PROGRAM);
  expect(JSON.parse(await project.run('node program.js'))).toEqual({
    failures: [],
    wrong: [],
    names: expect.arrayContaining([
      'net accepted close',
      'http response finish',
      'http2 response finish',
      'http2 stream close',
      'http2 session timeout',
      'grpc server cancelled',
      'ws client close',
      'dgram message',
      'fs watcher change',
      'zlib end',
      'worker exit',
      'zeromq accept',
      'level open',
    ]),
  });
});
