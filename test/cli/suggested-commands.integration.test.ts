// Runs the commands that reports and terminal output suggest, and checks that each one reproduces
// the reported result.

import { execFileSync } from 'node:child_process';
import { copyFileSync, mkdirSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { kvpaxos } from '../../src/kvpaxos/testing/system.ts';
import { createCliHarness, parseJsonOutput } from './cli-harness.ts';
import { withSavedFailure } from './fixtures/saved-failure.ts';
import { missing } from '../support/prerequisites.ts';

const cli = createCliHarness();
afterAll(cli.clear);

const ROOT = resolve(import.meta.dirname, '../..');
/** A directory name that needs shell quoting because it contains a space and an apostrophe. */
const QUOTED_DIRECTORY = "it's mine";
const SCENARIO = `${QUOTED_DIRECTORY}/local reads.json`;
const SIM = ['--host', 'sim'];

const { code: _code, ...mutant } = kvpaxos({
  name: 'of-my-own',
  description: 'reads from its own state',
  expected: 'violation',
  rules: { mayAnswerLocally: () => true },
});
Object.assign(globalThis, {
  ofMyOwn: { ...withSavedFailure(mutant, 'local-reads'), hosts: ['sim'] },
});

beforeAll(() => {
  mkdirSync(join(cli.folder, QUOTED_DIRECTORY));
  copyFileSync(join(ROOT, 'scenarios/mutants/local-reads.json'), join(cli.folder, SCENARIO));
  cli.write(`${QUOTED_DIRECTORY}/own.mjs`, 'export const system = globalThis.ofMyOwn;');
});

/** Returns the unescaped text of every command that has a Copy button. */
function extractCommands(html: string): string[] {
  return [
    ...html.matchAll(/<code>((?:(?!<\/code>).)*)<\/code\s*><button type="button" class="copy">/gs),
  ]
    .map(([, code = '']) => code.replace(/<[^>]*>/g, ''))
    .map((text) => text.replace(/&#(\d+);/g, (_, digits: string) => String.fromCharCode(+digits)))
    .map((text) => text.replaceAll('&quot;', '"').replaceAll('&amp;', '&').replaceAll('&lt;', '<'));
}

/** Splits a linlab command into arguments using bash. */
function splitWithBash(command: string): string[] {
  const rest = command.replace(/^npx linlab /, '');
  expect(rest).not.toBe(command);
  const text = execFileSync('bash', ['-c', `printf '%s\\0' ${rest}`], { encoding: 'utf8' });
  return text.split('\0').slice(0, -1);
}

const verdictOf = async (command: string): Promise<unknown> =>
  parseJsonOutput(await cli.run(...splitWithBash(command), ...SIM, '--exact', '--json'))['verdict'];

describe.skipIf(missing('bash'))('the replay command in a run report', () => {
  it.each([
    ['linearizable', ['report', SCENARIO, '--system', 'kvpaxos']],
    ['violation', ['report', SCENARIO]],
    ['violation', ['report', SCENARIO, '--system', `${QUOTED_DIRECTORY}/own.mjs`]],
    ['holds', ['replay', SCENARIO, ...SIM, '--guarantee', 'monotonic-writes']],
  ])(
    'reproduces the verdict %s of a report created with the arguments %j',
    async (verdict, argv) => {
      const flag = argv[0] === 'report' ? '--out' : '--report';
      await cli.run(...argv, flag, 'page.html');
      const page = cli.read('page.html');
      expect(page).toContain(`<title>${verdict}: `);
      const [first = ''] = extractCommands(page);
      expect(await verdictOf(first)).toBe(verdict);
    },
  );
});

it.skipIf(missing('bash'))(
  "the report of a passing run notes that the scenario's description refers to a failing run",
  async () => {
    await cli.run('report', SCENARIO, '--system', 'kvpaxos', '--out', 'page.html');
    expect(cli.read('page.html')).toMatch(
      /class="about">This description is from a run on kvpaxos:local-reads with a different result \(violation, stale-read\): /,
    );
    const { stdout } = await cli.run('replay', SCENARIO, ...SIM);
    expect(stdout).toMatch(/^ +A leader that was replaced/m);
  },
);

describe.skipIf(missing('bash'))('the commands that a campaign suggests', () => {
  const OUT = `${QUOTED_DIRECTORY}/campaign`;
  const systemFlags = ['--system', `${QUOTED_DIRECTORY}/own.mjs`];
  let terminalOutput = '';

  beforeAll(async () => {
    const argv = ['run', ...systemFlags, ...SIM, '--workers', '1', '--seed', '1', '--cases', '80'];
    terminalOutput = (await cli.run(...argv, '--findings', '1', '--out', OUT)).stdout;
  });

  it('every replay command in the report, summary and terminal output reproduces the violation', async () => {
    const texts = [
      ...extractCommands(cli.read(`${OUT}/report.html`)),
      ...[terminalOutput, cli.read(`${OUT}/summary.md`)].flatMap((text) => {
        return [...text.matchAll(/npx linlab replay .*/g)].map(([line]) => line);
      }),
    ];
    const replays = new Set(texts.filter((text) => text.includes('linlab replay')));
    expect(texts.length).toBeGreaterThan(3);
    for (const replay of replays) expect(await verdictOf(replay)).toBe('violation');
  });

  it('the rerun command in the report reproduces the finding', async () => {
    const rerunCommand = extractCommands(cli.read(`${OUT}/report.html`)).find((text) =>
      text.includes(' run '),
    );
    const { findings } = parseJsonOutput(
      await cli.run(...splitWithBash(rerunCommand ?? ''), '--json'),
    );
    expect(findings).toMatchObject([{ signature: 'stale-read' }]);
  });

  it('a regenerated report uses paths relative to the current directory', async () => {
    const cwd = join(cli.folder, QUOTED_DIRECTORY);
    await cli.runWith({ cwd }, 'report', 'campaign', '--out', 'again.html');
    const replay = extractCommands(cli.read(`${QUOTED_DIRECTORY}/again.html`)).find((text) =>
      text.includes('replay'),
    );
    expect(splitWithBash(replay ?? '')[1]).toMatch(/^campaign\/findings\//);
  });
});
