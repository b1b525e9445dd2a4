// Resolves the `--system` argument to a built-in system, a Maelstrom node, or a system exported by
// a user's module.

import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { findClosestName } from 'linlab/porcupine/internal/text';
import type { RunningSystem, SystemUnderTest } from '../../lab/run/system.ts';
import { HostError, isSystem, withStart } from '../../lab/run/system.ts';
import { isMaelstromCommand, maelstromSystem } from '../../systems/maelstrom/load.ts';
import { CliError } from '../errors.ts';
import type { Workspace } from '../workspace.ts';
import type { Exports } from './import-module.ts';
import { importModule } from './import-module.ts';
import { expectUncaughtErrors, withUncaughtError } from './uncaught.ts';
import { adoptVariant, BUILT_IN_SYSTEMS, loadBuiltInSystem } from '../../builtin/systems.ts';

const MODULE_EXTENSION = /\.[cm]?[jt]s$/;

/**
 * Converts a HostError from another copy of linlab, which a user's module may have loaded, so that
 * `instanceof` recognizes the error.
 */
function normalizeHostError(error: unknown): unknown {
  if (error instanceof HostError || !(error instanceof Error)) return error;
  const code: unknown = 'code' in error ? error.code : null;
  if (error.name !== 'HostError' || typeof code !== 'string') return error;
  return Object.assign(new HostError(code, error.message, error), {
    isOutside: Reflect.get(error, 'isOutside') === true,
  });
}

/** A user's server that exits or hangs in its start is bad input. Other errors may be the machine's. */
function rejectStart(given: unknown): never {
  const error = normalizeHostError(given);
  if (error instanceof HostError && ['process-died', 'timeout'].includes(error.code))
    throw new HostError('start', error.message, error);
  throw error;
}

function wrapUserSystem(system: SystemUnderTest): SystemUnderTest {
  expectUncaughtErrors();
  const normalizeErrors = <T>(work: Promise<T>): Promise<T> =>
    work.catch((error: unknown) => {
      throw normalizeHostError(error);
    });
  const wrapRunning = async (running: Promise<RunningSystem>): Promise<RunningSystem> => {
    const inner = await running.catch(rejectStart);
    return {
      concurrency: inner.concurrency ?? 1,
      execute: (scenario, options) =>
        normalizeErrors(inner.execute(scenario, options)).then(withUncaughtError),
      stop: () => inner.stop(),
    };
  };
  const { impossible } = system;
  return {
    ...withStart(system, (...args) => wrapRunning(system.start(...args))),
    ...(impossible && { impossible: (...args) => impossible(...args).catch(rejectStart) }),
  };
}

async function importSystem(io: Pick<Workspace, 'cwd'>, file: string): Promise<SystemUnderTest> {
  const path = resolve(io.cwd, file);
  if (!existsSync(path))
    throw new CliError('system', `the system module ${file} does not exist`, file);
  const url = pathToFileURL(path).href;
  let exported: Exports;
  try {
    exported = await importModule(url);
  } catch (error) {
    const reason = error instanceof Error ? error.message : String(error);
    throw new CliError('system', `cannot load ${file}: ${reason}`, file);
  }
  const { system } = exported;
  if (system === undefined) {
    const names = Object.keys(exported);
    const exportList = names.length === 0 ? '' : ` (found: ${names.join(', ')})`;
    const text = `${file} has no export named \`system\`${exportList}; add: export const system = defineSystem({ … })`;
    throw new CliError('system', text, file);
  }
  if (!isSystem(system))
    throw new CliError(
      'system',
      `the \`system\` export of ${file} is not a system of this version of linlab; create it with defineSystem({ … }) from 'linlab'`,
      file,
    );
  return adoptVariant(system, url) ?? wrapUserSystem(system);
}

/** Builds the error for an unknown system name and suggests the closest match. */
export function unknownSystemError(name: string): CliError {
  const names = BUILT_IN_SYSTEMS.map((system) => system.name);
  const shortNames = names.map((builtIn) => builtIn.replace(/^\w+:/, ''));
  const suggestion =
    findClosestName(name, names) ??
    names[shortNames.indexOf(findClosestName(name, shortNames) ?? '')] ??
    names.find((builtIn) => builtIn.includes(name.toLowerCase()));
  const hint = suggestion === undefined ? '.' : `; did you mean ${suggestion}?`;
  const text = `unknown system '${name}'${hint} Run "linlab systems" for a list, or pass the path of your own module.`;
  return new CliError('system', text, '--system');
}

async function loadMaelstromSystem(
  { cwd }: Pick<Workspace, 'cwd'>,
  name: string,
): Promise<SystemUnderTest> {
  try {
    return await maelstromSystem(name, cwd);
  } catch (error) {
    if (error instanceof TypeError) throw new CliError('system', error.message, '--system');
    throw error;
  }
}

/** Loads a system by built-in name, Maelstrom command line or module path. Throws CliError. */
export async function loadSystem(
  io: Pick<Workspace, 'cwd'>,
  name: string,
): Promise<SystemUnderTest> {
  const builtIn = await loadBuiltInSystem(name);
  if (builtIn !== undefined) return builtIn;
  if (isMaelstromCommand(name)) return loadMaelstromSystem(io, name);
  if (MODULE_EXTENSION.test(name)) return importSystem(io, name);
  throw unknownSystemError(name);
}
