// Runs the linlab CLI in the test process, in a temporary directory, and captures its output.

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Writable } from 'node:stream';
import type { Io } from '../../src/cli/io/io.ts';
import { program } from '../../src/cli/main.ts';

export interface CliResult {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

export interface CliHarness {
  readonly folder: string;
  readonly run: (...argv: string[]) => Promise<CliResult>;
  readonly runWith: (overrides: Partial<Io>, ...argv: string[]) => Promise<CliResult>;
  /** Creates a stream that passes each written chunk to `onText`. */
  readonly sink: (onText: (text: string) => void) => Writable;
  readonly write: (name: string, text: string) => string;
  readonly read: (name: string) => string;
  readonly clear: () => void;
}

function createSink(onText: (text: string) => void = () => undefined): {
  stream: Writable;
  text: () => string;
} {
  const chunks: string[] = [];
  const stream = new Writable({
    write: (chunk: Buffer | string, _encoding, done) => {
      chunks.push(String(chunk));
      onText(String(chunk));
      done();
    },
  });
  return { stream, text: () => chunks.join('') };
}

export function createCliHarness(): CliHarness {
  const folder = mkdtempSync(join(tmpdir(), 'linlab-cli-'));
  const runWith: CliHarness['runWith'] = async (overrides, ...argv) => {
    const [out, err] = [createSink(), createSink()];
    const io: Io = {
      stdout: out.stream,
      stderr: err.stream,
      readStdin: () => Promise.resolve(new Uint8Array()),
      env: {},
      cwd: folder,
      command: 'npx linlab',
      listenForInterrupt: () => new AbortController().signal,
      ...overrides,
    };
    const code = await program(argv, io);
    return { code, stdout: out.text(), stderr: err.text() };
  };
  return {
    folder,
    runWith,
    sink: (onText) => createSink(onText).stream,
    run: (...argv) => runWith({}, ...argv),
    write: (name, text) => {
      writeFileSync(join(folder, name), text);
      return name;
    },
    read: (name) => readFileSync(join(folder, name), 'utf8'),
    clear: () => rmSync(folder, { recursive: true, force: true }),
  };
}

/** Parses stdout as a single JSON object. */
export function parseJsonOutput({ stdout }: CliResult): Readonly<Record<string, unknown>> {
  return JSON.parse(stdout) as Readonly<Record<string, unknown>>;
}
