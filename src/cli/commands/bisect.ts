// `linlab bisect` finds the first commit of the current repository on which a scenario fails.

import { relative, resolve, sep } from 'node:path';
import { realpathSync } from 'node:fs';
import { pluralize } from '../../base/numbers.ts';
import { formatScenario } from '../../builtin/formats.ts';
import { CliError } from '../../runner/errors.ts';
import type { BisectOutput } from '../../schemas/output.ts';
import { defaultHost } from '../../lab/run/system.ts';
import { findSystem, loadBuiltInSystem } from '../../builtin/systems.ts';
import { isMaelstromCommand } from '../../systems/maelstrom/load.ts';
import { bisect } from '../bisect/bisect.ts';
import { isLinlabRepository, probeCommit } from '../bisect/probe.ts';
import { Worktree } from '../bisect/worktree.ts';
import type { Context } from '../io/context.ts';
import { EXIT } from '../../runner/exit-codes.ts';
import type { Io } from '../io/io.ts';
import { colorsFor, print, printJson, printStderr } from '../io/io.ts';
import { checkScenarioNames, loadScenario } from '../../runner/load/load-file.ts';
import { loadSystem } from '../../runner/load/load-system.ts';

export interface BisectFlags {
  readonly good: string;
  readonly bad: string;
  readonly system?: string;
  readonly run?: string;
  readonly json?: true;
}

/**
 * Converts a `--system` value for use in the checkout: a module path becomes relative to the
 * repository root. Throws CliError if the system cannot be bisected.
 */
function systemForCheckout(io: Io, root: string, specifier: string): string {
  if (isMaelstromCommand(specifier)) {
    if (realpathSync(io.cwd) === realpathSync(root)) return specifier;
    const text = `bisect starts nodes from the repository root. Run this command in ${root}`;
    throw new CliError('system', text, '--system');
  }
  if (findSystem(specifier) !== undefined || !/\.[cm]?[jt]s$/.test(specifier)) {
    if (isLinlabRepository(root)) return specifier;
    const text = `${specifier} is built into linlab, so it is the same on every commit of ${root}. Use --system FILE.ts to name a module in this repository`;
    throw new CliError('system', text, '--system');
  }
  const path = relative(realpathSync(root), resolve(realpathSync(io.cwd), specifier));
  if (path.split(sep)[0] !== '..') return `./${path.split(sep).join('/')}`;
  throw new CliError('system', `${specifier} is not in the repository ${root}`, '--system');
}

async function runBisect(
  io: Io,
  file: string,
  flags: BisectFlags,
  signal: AbortSignal,
): Promise<BisectOutput> {
  const scenario = await loadScenario(io, file);
  const worktree = await Worktree.open(io.cwd, io.env, signal);
  try {
    const specifier = flags.system ?? scenario.expected?.system ?? 'kvpaxos';
    const builtIn = await loadBuiltInSystem(specifier);
    if (builtIn !== undefined) checkScenarioNames(io, scenario, builtIn);
    const system = systemForCheckout(io, worktree.root, specifier);
    // A system that fails to load from the working tree may still load on other commits.
    const loadedSystem = builtIn ?? (await loadSystem(io, specifier).catch(() => null));
    const host = loadedSystem === null ? 'sim' : defaultHost(loadedSystem);
    const copy = worktree.writeTempFile('scenario.json', formatScenario(scenario));
    const probeOptions = { system, host, scenario: copy, prepare: flags.run ?? null };
    const good = await worktree.commit(flags.good, '--good');
    const bad = await worktree.commit(flags.bad, '--bad');
    const result = await bisect({
      worktree,
      good,
      bad,
      signal,
      signature: scenario.expected?.signature ?? null,
      probe: () => probeCommit(worktree, probeOptions),
      log: (text) => {
        if (flags.json !== true) printStderr(io, text);
      },
    });
    return { format: 'linlab/bisect@1', scenario: file, system: specifier, good, bad, ...result };
  } finally {
    worktree.remove();
  }
}

function printBisect(io: Io, { first, candidates, signature, tried }: BisectOutput): void {
  const colors = colorsFor(io, io.stdout);
  const skipped = tried.filter(({ outcome }) => outcome === 'skipped').length;
  const summary = `${pluralize(tried.length, 'commit')} tested, ${String(skipped)} skipped`;
  if (first !== null) {
    print(io, colors.red(`✗ ${first.commit} is the first failing commit: ${signature}`));
    print(io, `  ${first.subject}\n  ${first.author}, ${first.date}\n  ${summary}`);
    return;
  }
  const candidateCount = pluralize(candidates.length, 'commit');
  print(
    io,
    colors.yellow(
      `? the first failing commit (${signature}) is one of ${candidateCount}; ${summary}`,
    ),
  );
  for (const { commit, subject } of candidates) print(io, `  ${commit} ${subject}`);
}

export async function bisectCommand(
  { io, setExitCode }: Context,
  file: string,
  flags: BisectFlags,
): Promise<void> {
  const signal = io.listenForInterrupt();
  const output = await runBisect(io, file, flags, signal);
  if (flags.json === true) printJson(io, output);
  else printBisect(io, output);
  setExitCode(output.first === null ? EXIT.unknown : EXIT.linearizable);
}
