// Follows each page of the manual from top to bottom, as a reader would. Every page gets an empty
// ES module project with linlab, porcupine-ts and the packages listed in install.ts.
//
// Each line of an `sh` block runs in its own shell. Use a `shell` block for commands that must not run.
//   COMMAND # exit 1     Sets the expected exit code. Default: 0.
//   COMMAND &            Waits for the first output, and keeps running until the end of the page.
//   npm start, npm run   Run in the checkout. `npm ci`, tests and benchmarks are skipped.
//
// An HTML comment directly before any other code block makes that block part of the test:
//   <!-- file: NAME -->  Writes the block to the file NAME before the next command.
//   <!-- output -->      The previous command must print these lines in this order. It may print
//                        others too. Spacing is ignored, and `...` matches any text.
//
// The manual shows limits that are useful to a reader. A comment before an `sh` block gives smaller ones:
//   <!-- test: --until plan => --cases 12; --time 5m => --cases 3 -->
//
// The gate follows the README, the tutorial and the pages that start no campaign. The search tier follows
// the other pages, with their documented seeds.
//
// To test one page: npx vitest run test/docs -t docs/tutorial.md

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest';
import { Project } from '../support/project.ts';
import type { Prerequisite } from '../support/prerequisites.ts';
import { missing } from '../support/prerequisites.ts';
import { ROOT } from '../setup/sources.ts';
import { installOffline } from '../support/offline-install.ts';
import { withSmallLimits } from './limits.ts';
import { CODE_BLOCK, MANUAL, readPage } from '../support/markdown.ts';

/** Each group is one test file. Pages that use the same ports must be in the same group. */
type Group = GateGroup | 'campaigns' | 'simulator' | 'etcd' | 'redis' | 'servers';
type GateGroup = 'tutorial' | 'lab' | 'kvpaxos';

const STARTS_CAMPAIGN = /\blinlab (run|maelstrom|mutants)\b/;

/**
 * A page that is not listed needs only a shell. Its group is `campaigns` if it starts one, and otherwise
 * `lab`. A section that is listed as `PAGE#Heading` runs apart from its page, in its own project.
 */
const PAGES: Readonly<Record<string, readonly [Group, ...Prerequisite[]]>> = {
  'README.md and docs/tutorial.md': ['tutorial'],
  'checker/docs/services.md': ['campaigns'],
  'docs/guides/campaigns.md': ['campaigns', 'redis'],
  'docs/guides/cluster.md': ['simulator', 'postgres', 'redis', 'faketime'],
  'docs/guides/consensus.md': ['simulator'],
  'docs/guides/eventual.md': ['simulator'],
  'docs/guides/exits.md': ['simulator'],
  'docs/guides/liveness.md': ['simulator'],
  'docs/guides/plan.md': ['simulator'],
  'docs/guides/reports.md#Inspect a run': ['lab'],
  'docs/guides/rules.md': ['simulator'],
  'docs/guides/examples.md#etcd': ['etcd', 'etcd', 'nftables', 'fuse'],
  'docs/guides/examples.md#PostgreSQL': ['servers', 'postgres'],
  'docs/guides/examples.md#Redis': ['redis', 'redis'],
  'docs/guides/http.md': ['servers', 'fuse'],
  'docs/kvpaxos/usage.md': ['kvpaxos'],
  'docs/kvpaxos/usage.md#Test kvpaxos with linlab': ['servers'],
  'docs/guides/isolation.md': ['servers', 'postgres'],
  'docs/guides/processes.md': ['servers'],
  'README.md#Run the store': ['kvpaxos'],
  'docs/reference/essentials.md#My servers': ['campaigns'],
  'docs/reference/scenarios.md#Scenarios for your own system': ['lab', 'fuse'],
  'docs/kvpaxos/runbook.md': ['kvpaxos', 'systemd'],
};

const COMMAND_TIMEOUT_MS = 600_000;
const RUNS_IN_ROOT = /^npm (start|run)\b/;

interface Step {
  readonly line: string;
  /** The name and content of each file to write before the command runs. */
  readonly files: readonly (readonly [string, string])[];
  /** The fragments of each output block that follows the command. */
  readonly outputs: string[][];
}

function commandsIn(block: string): string[] {
  return block
    .split('\n')
    .map((line) => line.replace(/^npm ci && /, ''))
    .filter((line) => /^[^\s#]/.test(line) && !/^npm (ci|test|run (test|bench))/.test(line));
}

function stepsOf(markdown: string): Step[] {
  const steps: Step[] = [];
  const pendingFiles: [string, string][] = [];
  for (const [, marker = '', language, text = ''] of markdown.matchAll(CODE_BLOCK)) {
    if (marker.startsWith('file: ')) pendingFiles.push([marker.slice('file: '.length), text]);
    else if (marker === 'output') steps.at(-1)?.outputs.push(text.split(/\n|\.\.\./));
    else if (language === 'sh') {
      for (const line of commandsIn(withSmallLimits(text, marker))) {
        steps.push({ line, files: pendingFiles.splice(0), outputs: [] });
      }
    }
  }
  return steps;
}

/** Returns the text of each page, and of each section that `PAGES` lists. */
function readParts(): Map<string, string> {
  const parts = new Map<string, string>();
  for (const page of MANUAL) {
    for (const section of readPage(page).split(/^## /m)) {
      const sectionName = `${page}#${section.slice(0, section.indexOf('\n'))}`;
      const name = sectionName in PAGES ? sectionName : page;
      parts.set(name, (parts.get(name) ?? '') + section);
    }
  }
  return parts;
}

/** The tutorial continues the README's project, so a command that both pages show runs once. */
function readSessions(): Map<string, Step[]> {
  const sessions = new Map([...readParts()].map(([name, markdown]) => [name, stepsOf(markdown)]));
  const pages = ['README.md', 'docs/tutorial.md'];
  const [readme = [], tutorial = []] = pages.map((page) => sessions.get(page));
  const steps = [...readme];
  for (const step of tutorial) {
    const shared = readme.find(({ line }) => line === step.line);
    if (shared === undefined) steps.push(step);
    else shared.outputs.push(...step.outputs);
  }
  for (const page of pages) sessions.delete(page);
  return sessions.set(pages.join(' and '), steps);
}

const collapseSpaces = (text: string): string => text.replaceAll(/\s+/g, ' ').trim();

function expectInOrder(output: string, fragments: readonly string[]): void {
  let rest = collapseSpaces(output);
  for (const fragment of fragments.map(collapseSpaces)) {
    const index = rest.indexOf(fragment);
    if (index < 0) expect.fail(`"${fragment}" is missing or out of order in:\n${output}`);
    rest = rest.slice(index + fragment.length);
  }
}

function start(project: Project, command: string) {
  const child = spawn('bash', ['-c', command], {
    cwd: RUNS_IN_ROOT.test(command) ? ROOT : project.path('.'),
    env: {
      ...project.environment(),
      npm_config_offline: 'true',
      // `npx` adds an entry to this cache for each checkout.
      npm_config_cache: project.path('node_modules/.cache/npm'),
    },
    stdio: ['ignore', 'pipe', 'pipe'],
    // A separate process group lets one signal reach everything that the command starts.
    detached: true,
  });
  let output = '';
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (text) => (output += text));
  const isRunning = () => child.exitCode === null && child.signalCode === null;
  return {
    isRunning,
    output: () => output,
    exitCode: once(child, 'close').then(([code]) => code as number | null),
    kill(signal: NodeJS.Signals) {
      if (isRunning() && child.pid !== undefined) process.kill(-child.pid, signal);
    },
  };
}

function testSteps(project: Project, steps: readonly Step[]): void {
  const servers: ReturnType<typeof start>[] = [];
  afterAll(() => {
    for (const server of servers) server.kill('SIGKILL');
  });

  const cases = steps.map((step) => [step.line, step] as const);
  test.each(cases)('%s', { timeout: COMMAND_TIMEOUT_MS }, async (line, step) => {
    for (const [name, content] of step.files) project.write(name, content);
    const [command = '', comment = ''] = line.split(/\s+# /);
    const running = start(project, command.replace(/ &$/, ''));
    const checkOutput = (): void => {
      for (const fragments of step.outputs) expectInOrder(running.output(), fragments);
    };
    if (command.endsWith(' &')) {
      servers.unshift(running);
      await expect.poll(running.output, { timeout: 60_000 }).not.toBe('');
      await vi.waitFor(checkOutput, 60_000);
      return;
    }
    onTestFinished(() => running.kill('SIGKILL'));
    const expected = Number(/exit (\d+)/.exec(comment)?.[1] ?? 0);
    expect(await running.exitCode, running.output()).toBe(expected);
    checkOutput();
  });

  if (!steps.some(({ line }) => / &(\s|$)/.test(line))) return;
  test('the background commands run until they receive SIGTERM', async () => {
    for (const server of servers) {
      expect(server.isRunning(), server.output()).toBe(true);
      server.kill('SIGTERM');
      await server.exitCode;
    }
  });
}

export function testDocumentedCommands(group: Group): void {
  for (const [page, steps] of readSessions()) {
    const searches = steps.some(({ line }) => STARTS_CAMPAIGN.test(line));
    const [pageGroup, ...prerequisites] = PAGES[page] ?? [searches ? 'campaigns' : 'lab'];
    if (pageGroup !== group || steps.length === 0) continue;
    describe.skipIf(missing('bash', ...prerequisites))(page, () => {
      const project = new Project('module');
      beforeAll(() => installOffline(project));
      testSteps(project, steps);
    });
  }
}

/**
 * Follows the README in a project that the enclosing suite has prepared, with the real `npx`. The store
 * has fixed ports, so only one test file of a tier may set `withStore`.
 */
export function testReadme(project: Project, { withStore }: { withStore: boolean }): void {
  const markdown = withStore ? readPage('README.md') : (readParts().get('README.md') ?? '');
  testSteps(
    project,
    stepsOf(markdown).filter(({ line }) => !RUNS_IN_ROOT.test(line)),
  );
}
