// Measures which branches of kvpaxos a simulated campaign reaches. Istanbul counts both sides of
// every `if` and `?:`, each `case`, each operand of `&&`, `||` and `??`, and each default value. It
// does not count loop conditions, `?.` or `catch`.

import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { join, relative } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { build } from 'esbuild';
import { createInstrumenter } from 'istanbul-lib-instrument';
import type { CampaignRequest, CampaignResult } from '../src/lab/campaign/campaign.ts';
import { runCampaign } from '../src/lab/campaign/campaign.ts';
import { DEFAULT_LIMITS } from '../src/lab/generate/generate.ts';
import { PORTFOLIO } from '../src/lab/generate/strategies.ts';
import type { SystemUnderTest } from '../src/lab/run/system.ts';
import { withStart } from '../src/lab/run/system.ts';
import { LINEARIZABLE } from '../src/lab/scenario/guarantee.ts';
import { CORRECT_STORE } from '../src/kvpaxos/testing/registry.ts';

const ROOT = fileURLToPath(new URL('../', import.meta.url));
const STORE = 'src/kvpaxos';

/** The rows of the table. A file belongs to the most specific directory that contains it. */
const LOGIC = [
  'kv',
  'protocol',
  'protocol/codec',
  'storage',
  'paxos',
  'replica',
  'client',
  'server',
];
const HOSTS = ['runtime'];
const TEST_ONLY =
  /^(replica\/(audit\/|invariants)|storage\/simulated|kv\/(model|stream-operations)\.ts|runtime\/maelstrom\/)|\/(describe[^/]*|message-descriptors)\.ts$/;

type Counters = ReturnType<ReturnType<typeof createInstrumenter>['lastFileCoverage']>;

interface Branch {
  readonly line: number;
  readonly kind: string;
  readonly isReached: boolean;
}

export interface FileCoverage {
  /** The path relative to the repository. */
  readonly path: string;
  readonly directory: string;
  readonly lines: number;
  /** True if the campaign called at least one function in the file. */
  readonly isExecuted: boolean;
  readonly branches: readonly Branch[];
}

interface InstrumentedFile extends Pick<FileCoverage, 'directory' | 'lines'> {
  readonly code: string;
  /** The counters of a file that never loads. */
  readonly zeros: Counters;
}

/** Instruments the TypeScript itself, so that line numbers need no source map. */
function instrumentStore(): Map<string, InstrumentedFile> {
  const options = { esModules: true, parserPlugins: ['typescript'] };
  const instrumenter = createInstrumenter(options);
  const files = new Map<string, InstrumentedFile>();
  for (const name of readdirSync(join(ROOT, STORE), { recursive: true, encoding: 'utf8' }).sort()) {
    const directory = [...LOGIC, ...HOSTS].findLast((prefix) => name.startsWith(`${prefix}/`));
    if (directory === undefined || !name.endsWith('.ts') || TEST_ONLY.test(name)) continue;
    const path = `${STORE}/${name}`;
    const source = readFileSync(join(ROOT, path), 'utf8');
    const code = instrumenter.instrumentSync(source, path);
    const lines = source.split('\n').length - 1;
    files.set(path, { directory, lines, code, zeros: instrumenter.lastFileCoverage() });
  }
  return files;
}

/** Bundles the instrumented files into a second copy of the store, and imports it. */
async function importStore(files: ReadonlyMap<string, InstrumentedFile>): Promise<SystemUnderTest> {
  // The bundle must be inside the repository to resolve its dependencies.
  mkdirSync(join(ROOT, 'node_modules/.cache'), { recursive: true });
  const outdir = mkdtempSync(join(ROOT, 'node_modules/.cache/coverage-'));
  process.once('exit', () => rmSync(outdir, { recursive: true }));
  await build({
    entryPoints: [join(ROOT, STORE, 'testing/registry.ts')],
    outdir,
    outExtension: { '.js': '.mjs' },
    bundle: true,
    splitting: true,
    format: 'esm',
    platform: 'node',
    conditions: ['@linlab/source'],
    external: ['esbuild', 'zeromq'],
    plugins: [
      {
        name: 'instrument',
        setup: (bundler) =>
          bundler.onLoad({ filter: /\.ts$/ }, ({ path }) => {
            const file = files.get(relative(ROOT, path));
            return file && { contents: file.code, loader: 'ts' };
          }),
      },
    ],
  });
  const url = pathToFileURL(join(outdir, 'registry.mjs')).href;
  return ((await import(url)) as { CORRECT_STORE: SystemUnderTest }).CORRECT_STORE;
}

function branchesOf({ branchMap, b: counts }: Counters): Branch[] {
  return Object.entries(branchMap).flatMap(([id, { type, loc, locations }]) =>
    locations.map(({ start }, index) => ({
      // An implicit `else` has no location of its own.
      line: (start as Partial<typeof start>).line ?? loc.start.line,
      kind: type === 'if' && index === 1 ? 'else' : type,
      isReached: (counts[id]?.[index] ?? 0) > 0,
    })),
  );
}

/**
 * Runs the first `cases` cases of a default campaign, which does not hash traces. Only the
 * simulator uses the instrumented copy, so case generation adds no coverage. Call this once per
 * process, because the counters are global.
 */
export async function measureCoverage(
  cases: number,
  seed: number,
  onProgress: CampaignRequest['onProgress'],
): Promise<{ readonly result: CampaignResult; readonly files: readonly FileCoverage[] }> {
  const instrumented = instrumentStore();
  const store = await importStore(instrumented);
  const ignore = (): void => undefined;
  const result = await runCampaign({
    system: { ...withStart(CORRECT_STORE, (host) => store.start(host)), hosts: ['sim'] },
    host: 'sim',
    seed,
    casesMax: cases,
    secondsMax: null,
    plateauCases: null,
    plateauChance: null,
    findingsMax: null,
    replicas: 3,
    limits: { ...DEFAULT_LIMITS, strategies: PORTFOLIO },
    shard: { index: 1, of: 1 },
    guarantees: LINEARIZABLE,
    statesMax: null,
    shrink: false,
    backend: null,
    before: null,
    signal: new AbortController().signal,
    onProgress,
    onFinding: ignore,
    onUnknown: ignore,
    onState: ignore,
  });
  const loaded = Reflect.get(globalThis, '__coverage__') as Partial<Record<string, Counters>>;
  const files = Array.from(instrumented, ([path, { directory, lines, zeros }]) => {
    const counters = loaded[path] ?? zeros;
    const isExecuted = Object.values(counters.f).some((calls) => calls > 0);
    return { path, directory, lines, isExecuted, branches: branchesOf(counters) };
  });
  return { result, files };
}

function formatRow(name: string, files: readonly FileCoverage[]): string {
  const branches = files.flatMap((file) => file.branches);
  const reached = branches.filter(({ isReached }) => isReached).length;
  const cells = [reached, branches.length, `${((100 * reached) / branches.length).toFixed(1)}%`];
  return name.padEnd(16) + cells.map((cell) => String(cell).padStart(10)).join('');
}

const countLines = (files: readonly FileCoverage[]): string =>
  String(files.reduce((sum, { lines }) => sum + lines, 0));

/** Formats the table of branches, the size of the code outside it, and the unreached branches. */
export function formatCoverage(files: readonly FileCoverage[]): string {
  const filesIn = (...names: string[]): FileCoverage[] =>
    files.filter(({ directory }) => names.includes(directory));
  const logic = filesIn(...LOGIC);
  return [
    'directory          reached  branches  coverage',
    ...LOGIC.filter((name) => filesIn(name).length > 0).map((name) =>
      formatRow(name, filesIn(name)),
    ),
    formatRow('total', logic),
    '',
    `The table covers ${countLines(logic)} lines. It omits the hosts of the real server:`,
    ...HOSTS.map((name) => {
      const idle = filesIn(name).filter(({ isExecuted }) => !isExecuted);
      return `  ${name}: ${countLines(idle)} of ${countLines(filesIn(name))} lines are in files that the simulator never executes`;
    }),
    '',
    'Unreached branches:',
    ...logic.flatMap(({ path, branches }) =>
      branches
        .filter(({ isReached }) => !isReached)
        .sort((left, right) => left.line - right.line)
        .map(({ line, kind }) => `${path}:${String(line)} ${kind}`),
    ),
  ].join('\n');
}
