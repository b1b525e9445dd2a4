/**
 * Tests argument parsing, `convert`, `models`, `--help` and `--version` without starting a process.
 */

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { drawTimeline } from '../../src/cli/draw-timeline.ts';
import { mostSevereExitCode } from '../../src/cli/exit-codes.ts';
import { colorize, print } from '../../src/cli/io.ts';
import type { Io } from '../../src/cli/io.ts';
import { main } from '../../src/cli/main.ts';
import { MODEL_NAMES } from '../../src/formats/history-file.ts';

const directory = mkdtempSync(join(tmpdir(), 'porcupine-ts-'));
afterAll(() => rmSync(directory, { recursive: true }));

interface CliResult {
  readonly code: number;
  readonly out: string;
  readonly err: string;
}

function createIo(texts: { out: string; err: string }, input = ''): Io {
  return {
    stdout: { write: (text) => (texts.out += text) },
    stderr: { write: (text) => (texts.err += text) },
    readStdin: () => [new TextEncoder().encode(input)],
    env: {},
    onInterrupt: () => () => undefined,
  };
}

async function runCli(args: string, input?: string): Promise<CliResult> {
  const texts = { out: '', err: '' };
  const code = await main(args === '' ? [] : args.split(' '), createIo(texts, input));
  return { code, ...texts };
}

describe('arguments', () => {
  it.each([
    ['', 'missing command; expected one of check, convert, page, models'],
    ['chekc x', "unknown command 'chekc' (Did you mean check?)"],
    ['check x --modle kv', "unknown option '--modle' (Did you mean --model?)"],
    ['check x --model regster', "'regster' is invalid. Allowed choices are register, "],
    ['check x --html --strict', "'--html <file>' argument missing"],
    ['check x --json=1', "unknown option '--json=1'"],
    ['check x --nil maybe', "'maybe' is invalid. Allowed choices are absent, anything"],
    ['check x --independent --no-independent', 'was specified more than once'],
    ['check x --eventual --html p', '--html cannot show the result of --eventual'],
    ['check x --max-ms 0', '--max-ms must be a positive integer, but received "0"'],
    ['check x --max-states many', '--max-states must be a positive integer, but received "many"'],
    ['check x --nil absent --nil anything', "'--nil <meaning>' was specified more than once"],
    ['check x --to lin-hist', "unknown option '--to'"],
    ['check', "missing required argument 'files'"],
    ['check x y --html p', '--html supports only one history'],
    ['convert x', 'convert requires --to with one of lin-hist, jepsen-edn, linlab'],
    ['convert x y --to lin-hist', 'convert requires exactly one FILE'],
    ['page', "missing required argument 'file'"],
    ['models --model kv', "unknown option '--model'"],
    ['models kv', 'too many arguments'],
    ['check /nowhere/x', 'file not found: /nowhere/x'],
    ['check x -x', "unknown option '-x'"],
  ])('rejects the arguments %j with "%s"', async (args, message) => {
    const { code, out, err } = await runCli(args);
    expect([code, out]).toEqual([254, '']);
    expect(err).toContain(message);
    expect(err.endsWith('\n')).toBe(true);
    const json = await runCli(`${args} --json`.trim());
    if (args.includes('json')) return;
    expect(JSON.parse(json.out)).toMatchObject({
      format: 'porcupine-ts/error@1',
      message: err.slice(14, -1),
    });
  });
});

describe('other commands', () => {
  it('--help prints the usage and --version prints the version', async () => {
    expect((await runCli('--help')).out).toContain('check [options] <files...>');
    expect((await runCli('check --help')).out).toBe((await runCli('help check')).out);
    expect((await runCli('--version')).out).toMatch(/^\d+\.\d+\.\d+\n$/);
  });

  it('the models command lists every built-in model', async () => {
    const { code, out } = await runCli('models');
    expect(code).toBe(0);
    expect(
      out
        .split('\n')
        .slice(0, -1)
        .map((line) => line.split(' ')[0]),
    ).toEqual([...MODEL_NAMES]);
    const json = JSON.parse((await runCli('models --json')).out) as { models: object };
    expect(Object.keys(json.models)).toEqual([...MODEL_NAMES]);
  });

  it('convert writes the requested format to standard output or a file', async () => {
    const edn = `{:process 0 :type :invoke :f :write :value 1} {:process 0 :type :ok :f :write :value 1}`;
    const { code, out } = await runCli('convert - --to lin-hist', edn);
    expect(code).toBe(0);
    expect(out).toBe(
      '{"format":"lin-hist/1","model":"register","ops":1,"pending":0}\n[0,"w","",1,null,0,1]\n',
    );
    const [from, to] = [join(directory, 'a.jsonl'), join(directory, 'b.edn')];
    writeFileSync(from, out);
    expect(await runCli(`convert ${from} --to edn --out ${to}`)).toEqual({
      code: 0,
      out: '',
      err: '',
    });
    expect(readFileSync(to, 'utf8')).toContain(':process 0, :type :ok, :f :write, :value 1');
    expect((await runCli(`convert ${from} --to linlab --initial 3`)).code).toBe(254);
    expect((await runCli(`convert ${from} --to linlab --out ${directory}`)).code).toBe(254);
  });

  it('convert repeats its own output, but replaces neither its input nor another file', async () => {
    const [from, to] = [join(directory, 'kept.edn'), join(directory, 'kept.jsonl')];
    const edn = '{:process 0 :type :invoke :f :write :value 1} ; my notes';
    writeFileSync(from, edn);
    const convert = async (out: string): Promise<number> =>
      (await runCli(`convert ${from} --to lin-hist --out ${out}`)).code;
    expect([await convert(to), await convert(to), await convert(from)]).toEqual([0, 0, 254]);
    writeFileSync(to, 'recorded');
    expect(await convert(to)).toBe(254);
    expect([readFileSync(from, 'utf8'), readFileSync(to, 'utf8')]).toEqual([edn, 'recorded']);
  });

  it.each([
    ['--model register', ':f :write :value 1'],
    ['--isolation serializable', ':f :txn :value [[:append 1 1]]'],
  ])('check %s --html replaces only a page', async (flags, operation) => {
    const edn = ['invoke', 'ok']
      .map((type) => `{:process 0 :type :${type} ${operation}}\n`)
      .join('');
    const [history, page] = [join(directory, 'input.edn'), join(directory, 'page.html')];
    writeFileSync(history, edn);
    const check = (html: string): Promise<CliResult> =>
      runCli(`check ${history} ${flags} --html ${html}`);
    const { code } = await check(page);
    expect(code).toBeLessThan(3);
    expect((await check(page)).code).toBe(code);
    expect(await check(history)).toMatchObject({
      code: 254,
      out: '',
      err: expect.stringContaining('is not a page'),
    });
    expect(readFileSync(history, 'utf8')).toBe(edn);
  });

  it('convert --json exits with 254 and leaves stderr empty for malformed input', async () => {
    const { code, err } = await runCli('convert - --to linlab --json', '{');
    expect([code, err]).toEqual([254, '']);
  });
});

describe('output helpers', () => {
  it('mostSevereExitCode ranks errors above violations and violations above unknown', () => {
    expect(mostSevereExitCode([])).toBe(0);
    expect(mostSevereExitCode([0, 2])).toBe(2);
    expect(mostSevereExitCode([1, 2, 0])).toBe(1);
    expect(mostSevereExitCode([1, 254, 2])).toBe(254);
    expect(mostSevereExitCode([255, 254])).toBe(255);
  });

  it('uses color only on a terminal, and respects NO_COLOR and TERM=dumb', () => {
    const printRed = (isTTY: boolean, env: Record<string, string>): string => {
      let out = '';
      const io = { ...createIo({ out: '', err: '' }), env };
      const stdout = { isTTY, write: (text: string) => (out += text) };
      print({ ...io, stdout }, colorize({ ...io, stdout }, 'red', 'no'));
      return out;
    };
    expect(printRed(true, {})).toBe('\u001b[31mno\u001b[39m\n');
    expect(printRed(true, { NO_COLOR: '1' })).toBe('no\n');
    expect(printRed(true, { TERM: 'dumb' })).toBe('no\n');
    expect(printRed(false, {})).toBe('no\n');
  });

  it('drawTimeline draws overlapping and pending operations and truncates long lists', () => {
    const lines = drawTimeline([
      { process: 1, operation: 'read -> 1', call: 2, return: 9 },
      { process: 0, operation: 'write 1', call: 0, return: 5 },
      { process: 12, operation: 'write 2', call: 3, return: null },
    ]);
    expect(lines).toEqual([
      'process 0   |-----------|          write 1',
      'process 1       |-----------|      read -> 1',
      'process 12          |-----------...  write 2',
    ]);
    expect(drawTimeline([])).toEqual([]);
    const many = Array.from({ length: 30 }, (_, index) => ({
      process: 0,
      operation: 'x',
      call: 2 * index,
      return: 2 * index + 1,
    }));
    expect(drawTimeline(many).at(-1)).toBe('and 6 more');
  });
});
