/**
 * Runs the CLI in a child process or in the test process. The sources are bundled once per test
 * file.
 */

import { build } from 'esbuild';
import { spawn } from 'node:child_process';
import { copyFileSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { afterAll } from 'vitest';
import type * as CommandLine from '../../checker/src/cli/main.ts';

export interface CliResult {
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

interface RunOptions {
  readonly input?: string | Uint8Array;
  /** Sends SIGINT when the process prints this text. Also makes stderr appear to be a terminal. */
  readonly interruptAt?: string;
  /** Closes the read end of standard output immediately. */
  readonly closesStdout?: boolean;
  readonly fromSources?: boolean;
  readonly heapMegabytes?: number;
}

const SOURCES = fileURLToPath(new URL('../../checker/src/cli', import.meta.url));
const TERMINAL = 'data:text/javascript,process.stderr.isTTY=true';

const directory = mkdtempSync(join(tmpdir(), 'porcupine-ts-cli-'));
afterAll(() => rmSync(directory, { recursive: true }));

let bundle: Promise<string> | undefined;

/** Bundles the CLI into the directory layout of the installed package. */
async function buildBundle(): Promise<string> {
  const outdir = join(directory, 'dist', 'cli');
  copyFileSync(join(SOURCES, '../../package.json'), join(directory, 'package.json'));
  await build({
    entryPoints: ['porcupine-ts.ts', 'main.ts', 'check-process.ts', 'check-thread.ts'].map((name) =>
      join(SOURCES, name),
    ),
    outdir,
    bundle: true,
    splitting: true,
    platform: 'node',
    format: 'esm',
    // Commander is a CommonJS package.
    banner: {
      js: "import { createRequire as requireFrom } from 'node:module'; const require = requireFrom(import.meta.url);",
    },
  });
  return outdir;
}

export async function run(args: readonly string[], options: RunOptions = {}): Promise<CliResult> {
  const { input = '', interruptAt, closesStdout = false, fromSources = false } = options;
  const program = fromSources
    ? ['--import', 'tsx', join(SOURCES, 'porcupine-ts.ts')]
    : [join(await (bundle ??= buildBundle()), 'porcupine-ts.js')];
  const preload = interruptAt === undefined ? [] : ['--import', TERMINAL];
  if (options.heapMegabytes) preload.push(`--max-old-space-size=${options.heapMegabytes}`);
  const child = spawn(process.execPath, [...preload, ...program, ...args]);
  if (closesStdout) child.stdout.destroy();
  child.stdin.on('error', () => undefined);
  child.stdin.end(input);
  // Send only one SIGINT, because a second would end the check before it prints its result.
  let isInterruptDone = interruptAt === undefined;
  const onOutput = (bytes: Buffer): void => {
    if (isInterruptDone || !bytes.toString().includes(interruptAt ?? '')) return;
    isInterruptDone = child.kill('SIGINT');
  };
  child.stderr.on('data', onOutput);
  child.stdout.on('data', onOutput);
  const closed = new Promise<number | null>((resolve) => child.on('close', resolve));
  const [stdout, stderr] = await Promise.all([
    closesStdout ? '' : text(child.stdout),
    text(child.stderr),
  ]);
  return { code: await closed, stdout, stderr };
}

/** Runs a command in the test process, which is faster but cannot be interrupted. */
export async function runInProcess(
  args: readonly string[],
  { input = '' }: Pick<RunOptions, 'input'> = {},
): Promise<CliResult> {
  const file = pathToFileURL(join(await (bundle ??= buildBundle()), 'main.js')).href;
  const { main } = (await import(file)) as typeof CommandLine;
  const output = { stdout: '', stderr: '' };
  const code = await main(args, {
    stdout: { write: (text) => (output.stdout += text) },
    stderr: { write: (text) => (output.stderr += text) },
    readStdin: () => [Buffer.from(input)],
    env: {},
    onInterrupt: () => () => undefined,
  });
  return { code, ...output };
}

/** Parses `--json` output. Throws unless it is exactly one line. */
export function parseJsonOutput({ stdout }: CliResult): Readonly<Record<string, unknown>> {
  const lines = stdout.trimEnd().split('\n');
  if (lines.length !== 1) throw new Error(`${lines.length} lines: ${stdout}`);
  return JSON.parse(lines[0] ?? '') as Readonly<Record<string, unknown>>;
}
