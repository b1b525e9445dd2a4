// `linlab serve` serves the campaigns in a directory over HTTP. The server listens on loopback by
// default, and requires an access token on any other address.

import { once } from 'node:events';
import { realpathSync } from 'node:fs';
import { resolve } from 'node:path';
import { CliError } from '../../runner/errors.ts';
import type { ServingOutput } from '../../schemas/live.ts';
import type { Context } from '../io/context.ts';
import { EXIT } from '../../runner/exit-codes.ts';
import { isFolder, displayPath } from '../../runner/files.ts';
import { print, printJson, printStderr } from '../io/io.ts';
import { loadSystem } from '../../runner/load/load-system.ts';
import { allowedHostHeaders, isLoopback, generateToken, urlOf } from '../serve/guard.ts';
import { Replays } from '../serve/replays.ts';

export interface ServeFlags {
  readonly port: number;
  readonly host: string;
  readonly allowHost: readonly string[];
  readonly token?: true;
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
  // Load the system now, so that a broken module fails at startup instead of at the first replay.
  const userSystem = module === undefined ? null : { module, system: await loadSystem(io, module) };
  const root = realpathSync(resolve(io.cwd, dir));
  const displayDir = displayPath(io, resolve(io.cwd, dir));
  const token = generateToken();
  const requiresToken = !isLoopback(host) || flags.token === true;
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
        requiresToken,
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
    const urlWithToken = `${urlOf(host, server.port)}?token=${token}`;
    const url = requiresToken ? urlWithToken : urlOf(host, server.port);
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
    if (flags.json === true) printJson(io, output);
    else {
      print(io, `${displayDir} at ${url} (press Ctrl-C to stop)`);
      if (!requiresToken) print(io, `with the files that only you may read: ${urlWithToken}`);
    }
    if (!signal.aborted) await once(signal, 'abort');
    await server.close();
  } finally {
    await replays.stop();
  }
  setExitCode(EXIT.interrupted);
}
