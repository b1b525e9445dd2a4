// Servers start as their authors wrote them, and a start that fails explains itself.

import { readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { withSystem } from '../../../src/lab/replay/execute.ts';
import type { SystemUnderTest } from '../../../src/lab/run/system.ts';
import type { ClusterNode } from '../../../src/systems/server/definition.ts';
import { missing } from '../../support/prerequisites.ts';
import { programWith } from '../simulated/programs.ts';
import { during, get, scenario } from '../server/store.ts';
import { durable } from '../simulated/systems.ts';
import { sampleOf } from '../../support/runs.ts';

async function read(system: SystemUnderTest, host: 'sim' | 'live', rest = {}) {
  const { history } = await withSystem(system, host, (running) =>
    running.execute({
      ...scenario([[during(100, 200, get())]]),
      replicas: system.nodes ?? 1,
      ...rest,
    }),
  );
  return history[1]?.output;
}

function systemWith(files: Record<string, string>, options: object) {
  const { cwd, write } = programWith('');
  for (const [name, text] of Object.entries(files)) write(name, text);
  return durable('none', ['partition'], { cwd, timeoutMs: 20_000, ...options });
}

const peerList = ({ id, nodes }: ClusterNode) => [id, ...nodes.map(({ url }) => url)].map(String);

describe('a server that listens on its own entry in the list of peers', () => {
  const server = `
    const [id, ...urls] = process.argv.slice(2);
    const server = require('http').createServer(async ({ url }, response) => {
      if (url === '/name') return response.end('http://127.0.0.1:' + server.address().port);
      const name = await fetch(urls[1] + '/name').then((answer) => answer.text(), () => null);
      response.end(JSON.stringify(name === null ? 'unreachable' : name === urls[1]));
    }).listen(new URL(urls[id]).port, 'localhost');`;
  const node = { entry: 'own.cjs', args: peerList };

  it('has the same address for itself as for its peers', async () => {
    const system = systemWith({ 'own.cjs': server }, { nodes: 2, node, network: 'proxies' });
    expect(await read(system, 'live')).toBe(true);
  });

  it.each(['SCHED_RR', 'SCHED_NONE'])('may be a worker of node:cluster with %s', async (policy) => {
    const primary = `
      const cluster = require('cluster');
      cluster.schedulingPolicy = cluster.${policy};
      if (cluster.isPrimary) return cluster.fork();`;
    const files = { 'own.cjs': primary + server };
    expect(await read(systemWith(files, { nodes: 2, node, network: 'proxies' }), 'live')).toBe(
      true,
    );
  });

  it('is still cut off by a partition', async () => {
    const system = systemWith({ 'own.cjs': server }, { nodes: 2, node, network: 'proxies' });
    const shape = { kind: 'isolate', target: 1 };
    const faults = [{ kind: 'partition', shape, atMs: 0, forMs: 300, connections: 'reset' }];
    expect(await read(system, 'live', { faults })).toBe('unreachable');
  });

  const python = `
import http.server, sys, urllib.parse
own = urllib.parse.urlparse(sys.argv[2 + int(sys.argv[1])])
class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(200)
        self.end_headers()
        self.wfile.write(b'"python"')
http.server.socket.getfqdn = str
http.server.HTTPServer((own.hostname, own.port), Handler).serve_forever()`;
  const inPython = {
    nodes: 2,
    node: undefined,
    command: (own: ClusterNode) => ['python3', 'own.py', ...peerList(own)],
  };

  it.skipIf(missing('nftables'))(
    'gets network namespaces if it does not run on Node.js',
    async () => {
      expect(await read(systemWith({ 'own.py': python }, inPython), 'live')).toBe('python');
    },
  );

  it('gets an error with the remedy if the definition requires proxies', async () => {
    const system = systemWith({ 'own.py': python }, { ...inPython, network: 'proxies' });
    expect((await failedStart(system, 'live')).message).toMatch(
      /^.*exited with exit code 1: "OSError.*already in use"[^]*network: 'namespaces'/,
    );
  });
});

async function failedStart(system: SystemUnderTest, host: 'sim' | 'live') {
  const message = await read(system, host).then(String, (error: Error) => error.message);
  const [, folder = ''] = /\nlogs of all nodes: (.+)$/.exec(message) ?? [];
  expect(folder, message).not.toBe('');
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const logs = readdirSync(folder).map((name) => [name, readFileSync(join(folder, name), 'utf8')]);
  return { message, logs: Object.fromEntries(logs) };
}

describe.each(['sim', 'live'] as const)('on %s', (host) => {
  const node = { entry: 'node.cjs', args: ({ id, port, dir }: ClusterNode) => [id, port, dir] };

  it('a failed start quotes an error that a long output has displaced, and saves the whole log', async () => {
    const source = `
      console.log('node ' + process.argv[2] + ' begins');
      if (process.argv[2] === '0') require('http').createServer().listen(process.argv[3]);
      else {
        console.error('Error: the configuration has no peers');
        for (let frame = 0; frame < 30; frame++) console.error('    frame ' + frame);
        process.exitCode = 1;
      }`;
    const { message, logs } = await failedStart(
      systemWith({ 'node.cjs': source }, { nodes: 2, node }),
      host,
    );
    expect(message.split('\n')[0]).toBe(
      'durable: node 1 exited with exit code 1: "Error: the configuration has no peers"',
    );
    expect(Object.keys(logs)).toEqual(['n0.log', 'n1.log']);
    expect(logs['n1.log']).toMatch(/^node 1 begins[^]*frame 29/);
  });

  it('a failed `setup` names the node that had exited', async () => {
    const source = `require('http').createServer(() => {
      console.error('Error: unknown member');
      process.exit(2);
    }).listen(process.argv[3], '127.0.0.1');`;
    const setup = async ([first]: ClusterNode[]) => {
      await fetch(first?.url ?? '').catch(() => undefined);
      await new Promise((done) => setTimeout(done, 1000));
      throw new Error('cannot join');
    };
    const { message } = await failedStart(
      systemWith({ 'node.cjs': source }, { node, setup }),
      host,
    );
    expect(message).toMatch(
      /^.*cannot join\. n0 had exited with exit code 2: "Error: unknown member"/,
    );
  });

  it.each([
    ['commonjs', "import { greet } from 'greet/lib';"],
    ['esnext', "import lib from 'greet/lib'; const { greet } = lib;"],
  ])('TypeScript for %s imports a directory of a package', async (module, imports) => {
    const files = {
      'tsconfig.json': JSON.stringify({ compilerOptions: { module, esModuleInterop: true } }),
      'node_modules/greet/lib/index.js': "Object.assign(exports, { greet: () => 'hello' });",
      'main.ts': `${imports} import http from 'http';
        http.createServer((_, response) => response.end(JSON.stringify(greet()))).listen(process.argv[3]);`,
    };
    const system = systemWith(files, { node: { ...node, entry: 'main.ts' } });
    expect(await read(system, host)).toBe('hello');
  });

  it.each(
    sampleOf([
      ['calls a namespace', { module: 'commonjs', esModuleInterop: false }, 'greet()'],
      ['calls a namespace by default', {}, 'greet()'],
      ['reads the default of a namespace', { module: 'commonjs' }, 'greet.default()'],
      [
        'gets no function with esModuleInterop',
        { esModuleInterop: true },
        "typeof greet === 'object' && 'hello'",
      ],
    ]),
  )('TypeScript %s', { tags: 'sampled' }, async (_, compilerOptions, expression) => {
    const files = {
      'tsconfig.json': JSON.stringify({ compilerOptions }),
      'node_modules/greet/index.js': "module.exports = () => 'hello';",
      'answer.ts': `import * as greet from 'greet';\nexport const answer: string = ${expression};`,
      'main.ts': `import * as http from 'http';
        import { answer } from './answer';
        http.createServer((_, response) => response.end(JSON.stringify(answer))).listen(process.argv[3]);`,
    };
    const system = systemWith(files, { node: { ...node, entry: 'main.ts' } });
    expect(await read(system, host)).toBe('hello');
  });
});
