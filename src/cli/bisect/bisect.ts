// Finds the first commit on which a scenario fails by running `git bisect` in a temporary worktree.
// Git handles merges and skipped commits, and a probe function tests each commit.

import { CliError } from '../../runner/errors.ts';
import type { BisectOutput } from '../../schemas/output.ts';
import type { ProgramResult } from '../../runner/run-program.ts';
import type { ProbeResult } from './probe.ts';
import type { Worktree } from './worktree.ts';
import { throwIfInterrupted } from './worktree.ts';
import { isSameSignature } from '../../lab/run/signature.ts';

type Commit = BisectOutput['candidates'][number];

export interface BisectOptions {
  readonly worktree: Worktree;
  /** `good` and `bad` are full commit hashes. */
  readonly good: string;
  readonly bad: string;
  /**
   * The failure signature to search for, or null to use the signature of the bad commit's failure.
   */
  readonly signature: string | null;
  readonly probe: () => Promise<ProbeResult>;
  readonly signal: AbortSignal;
  /** Prints a progress line. */
  readonly log: (text: string) => void;
}

export type BisectResult = Pick<BisectOutput, 'signature' | 'first' | 'candidates' | 'tried'>;

async function readCommit(worktree: Worktree, name: string): Promise<Commit> {
  const output = await worktree.git('show', '--no-patch', '--format=%H%x00%s%x00%an%x00%cI', name);
  const [commit = name, subject = '', author = '', date = ''] = output.trim().split('\0');
  return { commit, subject, author, date };
}

function formatCommit({ commit, subject }: Commit): string {
  return `${commit.slice(0, 10)} ${subject}`;
}

class Bisection {
  readonly #options: BisectOptions;
  readonly #tried: BisectOutput['tried'] = [];

  constructor(options: BisectOptions) {
    this.#options = options;
  }

  async #probe(label: string): Promise<ProbeResult> {
    const { worktree, log, probe } = this.#options;
    log(`${label}: ${formatCommit(await readCommit(worktree, 'HEAD'))}`);
    const result = await probe();
    throwIfInterrupted(this.#options.signal);
    switch (result.kind) {
      case 'passes':
        log(result.warning === undefined ? '  passes' : `  passes, but ${result.warning}`);
        break;
      case 'fails':
        log(`  fails: ${result.signature}`);
        break;
      case 'unclear':
        log(`  inconclusive: ${result.reason}`);
        break;
    }
    return result;
  }

  async #probeEnd(end: 'good' | 'bad'): Promise<ProbeResult> {
    const { worktree } = this.#options;
    const commit = this.#options[end];
    await worktree.git('checkout', '--quiet', '--force', '--detach', commit);
    const result = await this.#probe(`the ${end} commit`);
    if (result.kind !== 'unclear') {
      this.#tried.push({ commit, outcome: result.kind, reason: null });
      await worktree.clean();
      return result;
    }
    const text = `cannot test the ${end} commit ${commit.slice(0, 10)}: ${result.reason}`;
    throw new CliError('bisect', text, `--${end}`);
  }

  /**
   * Tests both ends of the range and returns the signature to search for. Throws CliError unless
   * the good commit passes and the bad commit fails with that signature.
   */
  async #checkEnds(): Promise<string> {
    const bad = await this.#probeEnd('bad');
    const good = await this.#probeEnd('good');
    const reject = (text: string, where: string): never => {
      throw new CliError('bisect', text, where);
    };
    if (bad.kind !== 'fails') {
      return good.kind === 'fails'
        ? reject(
            'the scenario fails on the good commit and passes on the bad commit. Swap --good and --bad',
            '--good',
          )
        : reject(
            'the scenario passes on both commits. Set --bad to a commit on which it fails',
            '--bad',
          );
    }
    const signature = this.#options.signature ?? bad.signature;
    const expectation = `but the failure being bisected is ${signature}`;
    if (!isSameSignature(bad.signature, signature)) {
      return reject(`the bad commit fails with ${bad.signature}, ${expectation}`, '--bad');
    }
    if (good.kind !== 'fails') return signature;
    return isSameSignature(good.signature, signature)
      ? reject('the scenario fails on both commits. Set --good to an older commit', '--good')
      : reject(
          `the good commit fails with ${good.signature}, ${expectation}. Set --good to a commit that passes`,
          '--good',
        );
  }

  /**
   * Tests the checked-out commit and returns the `git bisect` subcommand that records the result.
   */
  async #classifyCommit(signature: string, label: string): Promise<'good' | 'bad' | 'skip'> {
    const commit = (await this.#options.worktree.git('rev-parse', 'HEAD')).trim();
    const result = await this.#probe(label);
    const skip = (reason: string): 'skip' => {
      this.#tried.push({ commit, outcome: 'skipped', reason });
      return 'skip';
    };
    if (result.kind === 'unclear') return skip(result.reason);
    // Skip the commit, because a different failure may mask the failure being bisected.
    if (result.kind === 'fails' && !isSameSignature(result.signature, signature)) {
      return skip(`the scenario fails with a different signature: ${result.signature}`);
    }
    this.#tried.push({ commit, outcome: result.kind, reason: null });
    return result.kind === 'fails' ? 'bad' : 'good';
  }

  async #parseResult(
    signature: string,
    { code, stdout, stderr }: ProgramResult,
  ): Promise<BisectResult | null> {
    const { worktree } = this.#options;
    const tried = this.#tried;
    const first = /^([0-9a-f]{40,}) is the first bad commit$/m.exec(stdout)?.[1];
    if (first !== undefined) {
      return { signature, first: await readCommit(worktree, first), candidates: [], tried };
    }
    if (/only 'skip'ped commits left/.test(stdout)) {
      const names = stdout.match(/^[0-9a-f]{40,}$/gm) ?? [];
      const candidates: Commit[] = [];
      for (const name of names) candidates.push(await readCommit(worktree, name));
      return { signature, first: null, candidates, tried };
    }
    if (code === 0) return null;
    const base = /The merge base ([0-9a-f]{10})[0-9a-f]* is bad/.exec(stdout + stderr)?.[1];
    const text =
      base === undefined
        ? `git bisect: ${(stderr === '' ? stdout : stderr).trim()}`
        : `the scenario already fails on the merge base ${base}. Set --good to a commit from before the bug`;
    throw new CliError('bisect', text, '--good');
  }

  async run(): Promise<BisectResult> {
    const { worktree, good, bad } = this.#options;
    const signature = await this.#checkEnds();
    let output = await worktree.tryGit('bisect', 'start', bad, good);
    for (;;) {
      throwIfInterrupted(this.#options.signal);
      const result = await this.#parseResult(signature, output);
      if (result !== null) return result;
      const [, remaining = ''] =
        /^Bisecting: (.* left) to test after this/m.exec(output.stdout) ?? [];
      const subcommand = await this.#classifyCommit(
        signature,
        remaining === '' ? 'merge base' : remaining,
      );
      await worktree.clean();
      output = await worktree.tryGit('bisect', subcommand);
    }
  }
}

/**
 * Finds the first failing commit. Throws CliError if the bug was not introduced between the good
 * and bad commits, or if the user interrupts the search.
 */
export function bisect(options: BisectOptions): Promise<BisectResult> {
  return new Bisection(options).run();
}
