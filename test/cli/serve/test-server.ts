// Runs `linlab serve` in the test process on a free port, and sends HTTP requests to it.

import { cpSync, existsSync, renameSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import type { ServingOutput } from '../../../src/schemas/live.ts';
import { PROGRAMS_ENV } from '../../setup/own-program.ts';
import type { CliHarness, CliResult } from '../cli-harness.ts';
import { until } from '../child-processes.ts';

export interface TestServer {
  /** The server's URL, with a trailing slash. */
  readonly url: string;
  readonly port: number;
  readonly stderr: () => string;
  /** Stops the server as Ctrl-C would. */
  readonly stop: () => Promise<CliResult>;
}

/** The server needs no access token, unless `argv` has `--token`. */
export async function startTestServer(cli: CliHarness, ...argv: string[]): Promise<TestServer> {
  const stop = new AbortController();
  const output = { stdout: '', stderr: '' };
  const overrides = {
    // Replays run in child processes, which need this variable to load system modules.
    env: { [PROGRAMS_ENV]: process.env[PROGRAMS_ENV] },
    listenForInterrupt: () => stop.signal,
    stdout: cli.sink((text) => (output.stdout += text)),
    stderr: cli.sink((text) => (output.stderr += text)),
  };
  const result = cli.runWith(overrides, 'serve', '--no-token', ...argv, '--port', '0', '--json');
  await until(() => output.stdout.includes('\n'));
  const { url } = JSON.parse(output.stdout) as ServingOutput;
  return {
    url,
    port: Number(new URL(url).port),
    stderr: () => output.stderr,
    stop: () => {
      stop.abort();
      return result;
    },
  };
}

/**
 * Creates a campaign with findings in `reports/no-dedup`. The first call runs it, and later calls
 * copy it.
 */
export async function addFailedCampaign(cli: CliHarness): Promise<void> {
  const cachePath = join(process.env[PROGRAMS_ENV] ?? cli.folder, 'failed-campaign');
  const folder = join(cli.folder, 'reports/no-dedup');
  const copyOptions = { recursive: true, preserveTimestamps: true };
  if (existsSync(cachePath)) return cpSync(cachePath, folder, copyOptions);
  const system = join(import.meta.dirname, '../fixtures/stable-no-dedup.ts');
  const sim = ['--host', 'sim', '--seed', '2', '--workers', '1', '--cases', '20'];
  await cli.run('run', ...sim, '--system', system, '--out', 'reports/no-dedup');
  // Publish the copy with an atomic rename, because other test processes may read it.
  const temporaryPath = `${cachePath}-${String(process.pid)}`;
  cpSync(folder, temporaryPath, copyOptions);
  if (!existsSync(cachePath)) renameSync(temporaryPath, cachePath);
}

export interface RawResponse {
  readonly status: number;
  readonly head: string;
  readonly body: string;
}

/** Sends a request verbatim, without the normalization that `fetch` applies. */
export function sendRaw(port: number, text: string): Promise<RawResponse> {
  return new Promise((resolve, reject) => {
    const socket = connect(port, '127.0.0.1');
    let responseText = '';
    socket.setEncoding('latin1');
    socket.on('data', (chunk: string) => (responseText += chunk));
    socket.on('error', reject);
    socket.on('close', () => {
      const [head = '', ...body] = responseText.split('\r\n\r\n');
      const status = Number(/^HTTP\/1\.1 (\d+)/.exec(head)?.[1] ?? 0);
      resolve({ status, head, body: body.join('\r\n\r\n') });
    });
    socket.write(text);
  });
}

/** Sends a request with the given headers, adding only Content-Length and Connection. */
export function request(
  port: number,
  line: string,
  headers: Readonly<Record<string, string>>,
  body = '',
): Promise<RawResponse> {
  const lines = Object.entries(headers).map(([name, value]) => `${name}: ${value}`);
  const length = body === '' ? [] : [`Content-Length: ${String(body.length)}`];
  const head = [`${line} HTTP/1.1`, ...lines, ...length, 'Connection: close'];
  return sendRaw(port, `${head.join('\r\n')}\r\n\r\n${body}`);
}

/** Fetches a page and returns the CSRF token of its forms. */
export async function fetchCsrfToken(address: string): Promise<string> {
  const page = await (await fetch(address)).text();
  return /name="word"\s+value="([\w-]+)"/.exec(page)?.[1] ?? 'none';
}

/** Submits a form with same-origin headers, which `overrides` can replace. */
export function postForm(
  port: number,
  path: string,
  fields: Readonly<Record<string, string>>,
  overrides: Readonly<Record<string, string>> = {},
): Promise<RawResponse> {
  const host = `127.0.0.1:${String(port)}`;
  const type = 'application/x-www-form-urlencoded';
  const headers = { Host: host, Origin: `http://${host}`, 'Content-Type': type, ...overrides };
  return request(port, `POST ${path}`, headers, new URLSearchParams(fields).toString());
}
