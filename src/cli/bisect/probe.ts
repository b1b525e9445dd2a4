// Runs a scenario on the checked-out commit. Each run uses a child process, because this process
// cannot reload a module that it has already imported.

import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { HostName } from '../../lab/run/system.ts';
import { shellCommand } from '../../platform/child.ts';
import { EXIT } from '../../runner/exit-codes.ts';
import { ownProgram } from '../../runner/workers/own-program.ts';
import type { ProgramResult } from '../../runner/run-program.ts';
import { sourceFlags } from '../../runner/workers/source-flags.ts';
import type { Worktree } from './worktree.ts';
import type { NearbyOutput } from '../../schemas/output.ts';
import { describeNearby } from '../output/nearby.ts';

export type ProbeResult =
  | { readonly kind: 'passes'; readonly warning?: string | undefined }
  | { readonly kind: 'fails'; readonly signature: string }
  /** The commit could not be tested, or the verdict was unknown. */
  | { readonly kind: 'unclear'; readonly reason: string };

export interface ProbeOptions {
  /** The name of a system, or a module path relative to the repository root. */
  readonly system: string;
  readonly host: HostName;
  /** Absolute path of the scenario. */
  readonly scenario: string;
  /**
   * A shell command that prepares a checkout, or null to link the working tree's packages instead.
   */
  readonly prepare: string | null;
}

/** The `live` host is nondeterministic, so a commit must pass this many runs. */
const LIVE_RUNS = 10;

/** The number of random variations on a commit to which the saved faults do not apply. */
const VARIATIONS = { live: 3, sim: 100, zeromq: 100 } as const;

const LINLAB_ENTRY = 'src/cli/linlab.ts';

/**
 * Returns whether `root` is linlab's own repository, where each commit is tested with its own
 * version of linlab.
 */
export function isLinlabRepository(root: string): boolean {
  const manifest = join(root, 'package.json');
  if (!existsSync(manifest) || !existsSync(join(root, LINLAB_ENTRY))) return false;
  return /"name":\s*"linlab"/.test(readFileSync(manifest, 'utf8'));
}

/**
 * Returns the Node arguments that start linlab: the checked-out version in linlab's own repository,
 * and the running version elsewhere.
 */
function linlabEntryArgs(worktree: Worktree): string[] {
  if (isLinlabRepository(worktree.root))
    return [...sourceFlags(), join(worktree.path, LINLAB_ENTRY)];
  const { flags, file } = ownProgram('linlab');
  return [...flags, file];
}

function lastLine(text: string): string {
  return text.trim().split('\n').at(-1) ?? '';
}

function parseJsonOutput(stdout: string): Readonly<Record<string, unknown>> {
  try {
    return JSON.parse(stdout) as Readonly<Record<string, unknown>>;
  } catch {
    return {};
  }
}

function parseProbeResult({ code, stdout, stderr }: ProgramResult): ProbeResult {
  const { anomaly, signature = anomaly, verdict, message, nearby } = parseJsonOutput(stdout);
  // After the saved schedule passes, `linlab replay` may try similar schedules, which also affect
  // its exit code. Bisection needs only the saved schedule's verdict, so ignore the exit code in
  // that case.
  const isConclusive = code === EXIT.linearizable || nearby !== undefined;
  if (isConclusive && (verdict === 'linearizable' || verdict === 'holds'))
    return { kind: 'passes', warning: (nearby as NearbyOutput | undefined)?.warning };
  if (code === EXIT.violation && typeof signature === 'string') {
    return { kind: 'fails', signature };
  }
  if (verdict === 'unknown') return { kind: 'unclear', reason: 'the verdict is unknown' };
  const detail = typeof message === 'string' ? message : lastLine(stderr);
  return {
    kind: 'unclear',
    reason: detail === '' ? `the replay exited with code ${String(code)}` : detail,
  };
}

/** Executes the scenario on the commit that is checked out. */
export async function probeCommit(worktree: Worktree, options: ProbeOptions): Promise<ProbeResult> {
  const { system, host, scenario, prepare } = options;
  if (prepare === null) await worktree.linkPackages();
  else {
    const [file = '', ...argv] = shellCommand(prepare);
    const { code, stdout, stderr } = await worktree.exec(file, ...argv);
    if (code !== 0) {
      const detail = lastLine(stderr === '' ? stdout : stderr);
      return { kind: 'unclear', reason: `${prepare} exited with code ${String(code)}: ${detail}` };
    }
  }
  const timesArgs = host === 'live' ? ['--times', String(LIVE_RUNS)] : [];
  // In linlab's own repository, the checked-out version runs the replay and may be too old to
  // support --exact.
  const exactArgs = isLinlabRepository(worktree.root) ? [] : ['--exact'];
  const args = ['replay', scenario, '--system', system, '--host', host, ...timesArgs, '--json'];
  const replay = (...flags: string[]): Promise<ProgramResult> =>
    worktree.exec(process.execPath, ...linlabEntryArgs(worktree), ...args, ...flags);
  const exact = await replay(...exactArgs);
  if (!('unapplied' in parseJsonOutput(exact.stdout))) return parseProbeResult(exact);
  const searched = await replay('--budget', String(VARIATIONS[host]));
  const nearby = parseJsonOutput(searched.stdout)['nearby'] as NearbyOutput | undefined;
  if (nearby === undefined || nearby.verdict === 'holds') return parseProbeResult(searched);
  return nearby.signature === null
    ? { kind: 'unclear', reason: describeNearby(nearby) }
    : { kind: 'fails', signature: nearby.signature };
}
