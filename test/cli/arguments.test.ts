// Tests argument parsing and the error messages for invalid arguments.

import { afterAll, describe, expect, it } from 'vitest';
import { strategyFlag, strategyArgs } from '../../src/cli/arguments/flags.ts';
import type { Strategy } from '../../src/lab/generate/strategies.ts';
import { PORTFOLIO, STRATEGIES } from '../../src/lab/generate/strategies.ts';
import { parseErrorOutput } from '../../src/schemas/output.ts';
import { createCliHarness } from './cli-harness.ts';

const cli = createCliHarness();
afterAll(cli.clear);

describe('command-line arguments', () => {
  it.each([
    [['run', '--seeed', '4'], '--seeed', 'Did you mean --seed'],
    [['rnu'], 'rnu', 'Did you mean run'],
    [['run', '--cases', 'many'], '--cases', 'whole number from 1'],
    [['run', '--cases', '0'], '--cases', 'whole number from 1'],
    [['run', '--cases', '-3'], '--cases', 'whole number from 1'],
    [['run', '--time', '0'], '--time', 'greater than 0'],
    [['run', '--until', '10 apples'], '--until', 'Expected a time'],
    [['run', '--until', '5cases,0s'], '--until', 'got "0s"'],
    [['run', '--until', 'plateau:0'], '--until', 'got "plateau:0"'],
    [['run', '--until', 'plateau:0%'], '--until', 'got "plateau:0%"'],
    [['run', '--until', 'plateau:100%'], '--until', 'got "plateau:100%"'],
    [['run', '--resume', 'x', '--until', '1m'], '--resume', 'cannot be used with'],
    [['run', '--replicas', '10'], '--replicas', 'from 1 to 9'],
    [['run', '--seed', '1.5'], '--seed', 'whole number from 0'],
    [['run', '--host', 'zeromp'], '--host', 'zeromq, sim'],
    [['run', '--faults', 'crsh'], '--faults', "unknown fault 'crsh' (did you mean crash?)"],
    [['check', 'x.json', '--spec', 'heap'], '--spec', 'register, cas-register'],
    [['replay'], 'file', 'missing'],
    [['replay', 'a', 'b'], 'replay', 'too many arguments'],
    [['replay', 'a', '--expected', '--update'], '--update', 'cannot be used with'],
  ])('rejects the arguments %j and explains why', async (argv, where, reason) => {
    const result = await cli.run(...argv);
    expect(result.code).toBe(254);
    expect(result.stdout).toBe('');
    expect(result.stderr).toContain('linlab:');
    expect(result.stderr).toContain(where);
    expect(result.stderr).toContain(reason);
  });

  it.each([
    ['kvpaxos:local-raeds', 'did you mean kvpaxos:local-reads?'],
    ['local-reads', 'did you mean kvpaxos:local-reads?'],
    ['kvpaxo', 'did you mean kvpaxos?'],
    ['paxos', 'did you mean kvpaxos?'],
    ['something-else-entirely', `'something-else-entirely'. Run "linlab systems" for a list`],
    ['nowhere/mine.ts', 'the system module nowhere/mine.ts does not exist'],
  ])('rejects the unknown system %s with a hint', async (name, hint) => {
    const result = await cli.run('run', '--system', name, '--host', 'sim');
    expect(result.code).toBe(254);
    expect(result.stderr).toContain(hint);
  });

  it('replay starts its error by saying that an unrelated file is not a scenario', async () => {
    cli.write('other.json', '{ "version": "1.0.0" }');
    const { code, stderr } = await cli.run('replay', 'other.json');
    expect(code).toBe(254);
    expect(stderr).toMatch(/^linlab: other.json is not a scenario file/);
  });

  it('prints the help to stderr when no command is given', async () => {
    const result = await cli.run();
    expect([result.code, result.stdout]).toEqual([254, '']);
    expect(result.stderr).toContain('Usage: linlab');
  });

  it('--help and --version print to stdout and succeed', async () => {
    const help = await cli.run('--help');
    expect(help.code).toBe(0);
    for (const name of ['demo', 'run', 'replay', 'shrink', 'report', 'check|recheck', 'systems']) {
      expect(help.stdout).toContain(`  ${name} `);
    }
    expect(help.stdout).toContain('254  bad arguments');
    expect((await cli.run('--version')).stdout).toMatch(/^\d+\.\d+\.\d+\n$/);
  });

  it.each([
    [['run', '--seeed', '4', '--json'], 'arguments', '--seeed'],
    [['run', '--system', 'nope', '--json'], 'system', '--system'],
    [['replay', 'missing.json', '--json'], 'file', 'missing.json'],
  ])('prints a single JSON error object for %j', async (argv, code, where) => {
    const result = await cli.run(...argv);
    const output = parseErrorOutput(result.stdout, 'stdout');
    expect([result.code, output.code, output.where]).toEqual([254, code, where]);
    expect(result.stderr).toBe('');
  });

  it('linlab systems lists every built-in system with its expected verdict', async () => {
    const result = await cli.run('systems', '--json');
    const { systems } = JSON.parse(result.stdout) as { systems: Record<string, unknown>[] };
    expect(systems[0]).toEqual({
      name: 'kvpaxos',
      description: expect.any(String) as string,
      hosts: ['sim', 'zeromq', 'live'],
      expected: 'linearizable',
    });
    expect(systems.length).toBeGreaterThanOrEqual(7);
    expect(systems.pop()).toMatchObject({ name: 'kvpaxos:deployed', hosts: ['sim', 'live'] });
    const names = systems.map(({ name }) => name);
    for (const { name, expected, cites, shows, twinOf } of systems.slice(1)) {
      if (expected === 'violation') {
        expect({ name, cites, shows }).toEqual({
          name,
          cites: expect.stringMatching(/\(\d{4}\)|#\d+/) as string,
          shows: expect.arrayContaining([expect.any(String)]) as string[],
        });
      } else {
        expect(expected).toBe('linearizable');
        expect(names).toContain(twinOf);
      }
    }
    const lines = (await cli.run('systems')).stdout.split('\n');
    expect(lines.slice(1, 3).map((line) => line.split(/ +/)[1])).toEqual([
      'kvpaxos',
      'kvpaxos:deployed',
    ]);
    expect(lines.filter((line) => line.startsWith('  kvpaxos'))).toHaveLength(systems.length + 1);
    expect(Math.max(...lines.map((line) => line.length))).toBeLessThanOrEqual(120);
  });

  it.each([
    ['portfolio', []],
    ['pct,scenes', ['--strategy', 'pct,scenes']],
    [STRATEGIES.join(','), ['--strategy', STRATEGIES.join(',')]],
  ])(
    'converts the parsed value of --strategy %s back to equivalent arguments',
    (text, expectedArgs) => {
      const parsed = strategyFlag().parseArg?.(text, PORTFOLIO) as readonly Strategy[];
      expect(strategyArgs(parsed)).toEqual(expectedArgs);
    },
  );

  it.each(['novelty', 'pos', 'scenes,everything'])('gives the remedy for --strategy %s', (text) => {
    expect(() => strategyFlag().parseArg?.(text, PORTFOLIO)).toThrow(
      /was removed.* Omit --strategy/,
    );
  });
});
