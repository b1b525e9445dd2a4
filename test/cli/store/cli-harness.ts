// Helpers that run the kvpaxos CLI in-process with captured output, and start a `kvpaxos dev`
// cluster as a child process.

import type { ChildProcess } from 'node:child_process';
import { spawn } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Writable } from 'node:stream';
import type { Io } from '../../../src/cli/io/io.ts';
import { ownProgram } from '../../../src/runner/workers/own-program.ts';
import { runStoreProgram } from '../../../src/cli/store/program.ts';
import type { CliResult } from '../cli-harness.ts';

function createCaptureStream(): { stream: Writable; text: () => string } {
  const chunks: string[] = [];
  const stream = new Writable({
    write: (chunk: Buffer | string, _encoding, done) => {
      chunks.push(String(chunk));
      done();
    },
  });
  return { stream, text: () => chunks.join('') };
}

export interface StoreCli {
  readonly directory: string;
  /** Environment variables passed to every in-process command. */
  readonly env: Record<string, string>;
  readonly run: (...argv: string[]) => Promise<CliResult>;
  readonly runWith: (ioOverrides: Partial<Io>, ...argv: string[]) => Promise<CliResult>;
  readonly cleanUp: () => void;
}

export function createStoreCli(): StoreCli {
  const directory = mkdtempSync(join(tmpdir(), 'kvpaxos-cli-'));
  const env: Record<string, string> = {};
  const runWith: StoreCli['runWith'] = async (ioOverrides, ...argv) => {
    const [out, err] = [createCaptureStream(), createCaptureStream()];
    const io: Io = {
      stdout: out.stream,
      stderr: err.stream,
      readStdin: () => Promise.resolve(new Uint8Array()),
      env,
      cwd: directory,
      command: 'npx kvpaxos',
      listenForInterrupt: () => new AbortController().signal,
      ...ioOverrides,
    };
    const code = await runStoreProgram(argv, io);
    return { code, stdout: out.text(), stderr: err.text() };
  };
  return {
    directory,
    env,
    runWith,
    run: (...argv) => runWith({}, ...argv),
    cleanUp: () => rmSync(directory, { recursive: true, force: true }),
  };
}

/** Starts the kvpaxos CLI as a child process. */
export function startProgram(cwd: string, argv: readonly string[]): ChildProcess {
  const { flags, file } = ownProgram('kvpaxos');
  return spawn(process.execPath, [...flags, file, ...argv], {
    cwd,
    env: { ...process.env, NO_COLOR: '1' },
  });
}

export interface DevCluster {
  readonly child: ChildProcess;
  readonly endpoints: readonly string[];
  readonly pids: readonly number[];
  readonly leader: number;
  readonly stderr: () => string;
  /** Sends a signal to the process and resolves with its exit code. */
  readonly stop: (signal: NodeJS.Signals) => Promise<number | null>;
}

interface DevOutput {
  readonly leader: number;
  readonly replicas: readonly { readonly client: string; readonly pid: number }[];
}

/** Starts `kvpaxos dev` and waits until it reports that the cluster is ready. */
export async function startDevCluster(store: StoreCli, ...argv: string[]): Promise<DevCluster> {
  const child = startProgram(store.directory, ['dev', '--json', ...argv]);
  const exitCode = new Promise<number | null>((done) => child.once('close', done));
  let [stdout, stderr] = ['', ''];
  child.stderr?.on('data', (chunk: Buffer) => (stderr += chunk.toString()));
  const output = await new Promise<DevOutput>((ready, reject) => {
    child.stdout?.on('data', (chunk: Buffer) => {
      stdout += chunk.toString();
      if (stdout.endsWith('\n')) ready(JSON.parse(stdout) as DevOutput);
    });
    void exitCode.then((code) =>
      reject(new Error(`kvpaxos dev exited with code ${String(code)}: ${stderr}`)),
    );
  });
  return {
    child,
    endpoints: output.replicas.map(({ client }) => client),
    pids: output.replicas.map(({ pid }) => pid),
    leader: output.leader,
    stderr: () => stderr,
    stop: (signal) => {
      child.kill(signal);
      return exitCode;
    },
  };
}
