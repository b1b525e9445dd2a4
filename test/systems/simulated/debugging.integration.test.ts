// Runs the command under a debugger and under a coverage tool.

import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { SourceMap } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { afterAll, expect, it, onTestFinished } from 'vitest';
import { WebSocket } from 'ws';
import { scenarioWith } from './systems.ts';
import { ownProgram } from '../../setup/own-program.ts';

const folder = mkdtempSync(join(tmpdir(), 'linlab-debugging-'));
afterAll(() => rmSync(folder, { recursive: true }));

const source = new URL('fixtures/debuggee.ts', import.meta.url);
const lineOf = (text: string) =>
  readFileSync(source, 'utf8')
    .split('\n')
    .findIndex((line) => line.includes(text));

const program = ownProgram('linlab');
const linlab = (before: string[], ...args: string[]) =>
  promisify(execFile)(process.execPath, [
    ...before,
    ...[...program.flags, program.file, ...args, '--json'],
    ...['--system', join(import.meta.dirname, 'fixtures/debuggee-system.ts')],
  ]);

it('a breakpoint stops on its TypeScript line, and the pause changes nothing', async () => {
  const file = join(folder, 'scenario.json');
  writeFileSync(file, JSON.stringify(scenarioWith([{ kind: 'append', key: 'x', value: 'first' }])));
  const debugged = linlab(['--inspect-brk=127.0.0.1:0'], 'replay', file);
  onTestFinished(() => void debugged.child.kill());
  const printed = (pattern: RegExp) =>
    new Promise<string>((done) =>
      debugged.child.stderr?.on('data', (text: string) => pattern.exec(text)?.forEach(done)),
    );
  const socket = new WebSocket(await printed(/ws:\S+/));
  void printed(/Waiting for the debugger/).then(() => socket.close());
  const waiting: ((result: unknown) => void)[] = [];
  const send = (method: string, params?: object) =>
    new Promise((done) => socket.send(JSON.stringify({ id: waiting.push(done), method, params })));
  const stops: unknown[] = [];
  let map: SourceMap | undefined;
  async function onMessage(text: string) {
    const { id, result, method, params } = JSON.parse(text);
    waiting[id - 1]?.(result);
    if (method === 'Debugger.scriptParsed' && params.url === source.href)
      map = new SourceMap(JSON.parse(atob(params.sourceMapURL.split(',')[1])));
    if (method !== 'Debugger.paused') return;
    const [{ callFrameId, location }] = params.callFrames;
    const lineNumber = [...Array(100).keys()].find(
      (line) => Object(map?.findEntry(line, 8)).originalLine === lineOf('entries.set'),
    );
    if (location.lineNumber === lineNumber) {
      stops.push(
        await send('Debugger.evaluateOnCallFrame', {
          callFrameId,
          expression: '[value, entries.size].join()',
        }),
      );
      // This is longer than the timeout of the operation.
      await sleep(300);
    } else if (map !== undefined)
      await send('Debugger.setBreakpointByUrl', { url: source.href, lineNumber });
    await send('Debugger.resume');
  }
  socket.on('message', (text) => void onMessage(String(text)));
  await once(socket, 'open');
  await send('Debugger.enable');
  // Editors stop at the start of a file, to translate their breakpoints with its source map.
  await send('Debugger.setBreakpointByUrl', { url: source.href, lineNumber: 0 });
  await send('Runtime.runIfWaitingForDebugger');
  const hashOf = ({ stdout }: { stdout: string }) => /"traceHash": ?"\w+"/.exec(stdout)?.[0];
  expect(hashOf(await debugged)).toBe(hashOf(await linlab([], 'replay', file)) ?? 'a hash');
  expect(stops[0]).toMatchObject({ result: { value: 'first,0' } });
  expect(map?.payload.sources).toEqual([source.href]);
}, 300_000);

it(
  'c8 shows which lines of the server the workers of a campaign ran',
  { tags: 'search', timeout: 300_000 },
  async () => {
    const c8 = [
      'node_modules/c8/bin/c8.js',
      '-o',
      folder,
      '-r',
      'lcovonly',
      '-n',
      '**/debuggee.ts',
      '-x',
      'none',
      process.execPath,
    ];
    await linlab(
      c8,
      'run',
      '--cases',
      '3',
      '--seed',
      '1',
      '--workers',
      '2',
      '--out',
      join(folder, 'out'),
    );
    const missed = readFileSync(join(folder, 'lcov.info'), 'utf8').match(/(?<=^DA:)\d+(?=,0$)/gm);
    expect(missed?.map(Number)).toEqual([1, 2].map((offset) => lineOf('entries.clear') + offset));
  },
);
