// `linlab serve` serves the campaigns in a directory over HTTP. The server listens on loopback by
// default, and requires an access token, because it can read whatever its user can.

import { once } from 'node:events';
import { realpathSync } from 'node:fs';
import { resolve } from 'node:path';
import { CliError } from '../../runner/errors.ts';
import type { ServingOutput } from '../../schemas/live.ts';
import type { Context } from '../io/context.ts';
import { EXIT } from '../../runner/exit-codes.ts';
import { isFolder, displayPath } from '../../runner/files.ts';
import { printStderr, sanitizeOutput } from '../io/io.ts';
import { loadSystem } from '../../runner/load/load-system.ts';
import { allowedHostHeaders, isLoopback, generateToken, urlOf } from '../serve/guard.ts';
import { Replays } from '../serve/replays.ts';

export interface ServeFlags {
  readonly port: number;
  readonly host: string;
  readonly allowHost: readonly string[];
  readonly token?: boolean;
  readonly system?: string;
  readonly json?: true;
}

export async function serveCommand(
  { io, setExitCode }: Context,
  dir: string,
  flags: ServeFlags,
): Promise<void> {
  const { host, port, allowHost, system: module } = flags;
  if (!isFolder(io, dir)) throw new CliError('file', `${dir} is not a directory`, dir);
  if (flags.token === false && !isLoopback(host)) {
    const text = `--no-token needs a loopback address, but --host is ${host}. Remove one of them`;
    throw new CliError('arguments', text, '--no-token');
  }
  // Load the system now, so that a broken module fails at startup instead of at the first replay.
  const userSystem = module === undefined ? null : { module, system: await loadSystem(io, module) };
  const root = realpathSync(resolve(io.cwd, dir));
  const displayDir = displayPath(io, resolve(io.cwd, dir));
  const token = flags.token === false ? null : generateToken();
  const signal = io.listenForInterrupt('closing');
  const replays = new Replays(io);
  // Imported on demand: the HTTP library loads Node's fetch, which reserves gigabytes of address
  // space and can exceed `ulimit -v`.
  const { listen } = await import('../serve/listen.ts');
  try {
    const server = await listen(host, port, (boundPort) => {
      const guard = {
        hosts: allowedHostHeaders(host, boundPort, allowHost),
        csrfToken: generateToken(),
        token,
      };
      return {
        io,
        root,
        displayRoot: displayDir,
        guard,
        replays,
        userSystem,
        stopped: signal,
      };
    });
    const query = token === null ? '' : `?token=${token}`;
    const url = `${urlOf(host, server.port)}${query}`;
    if (!isLoopback(host)) {
      printStderr(
        io,
        `anyone who has the token and can reach ${host} can delete campaigns and run scenarios.`,
      );
      printStderr(io, 'The token is sent unencrypted. An SSH tunnel to 127.0.0.1 is safer.');
    }
    const output: ServingOutput = {
      format: 'linlab/serving@1',
      url,
      folder: displayDir,
      pid: process.pid,
    };
    const text = `${displayDir} at ${url} (press Ctrl-C to stop)`;
    // The user needs this token, so the line must not be masked like the secrets in other output.
    io.stdout.write(`${sanitizeOutput(flags.json === true ? JSON.stringify(output) : text)}\n`);
    if (!signal.aborted) await once(signal, 'abort');
    await server.close();
  } finally {
    await replays.stop();
  }
  setExitCode(EXIT.interrupted);
}
