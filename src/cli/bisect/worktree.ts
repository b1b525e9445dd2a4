// A temporary git worktree for checking out other commits without touching the user's working tree.
// The directory and its git metadata are removed afterwards.

import { spawnSync } from 'node:child_process';
import {
  existsSync,
  lstatSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative, sep } from 'node:path';
import { CliError } from '../../runner/errors.ts';
import { EXIT } from '../../runner/exit-codes.ts';
import type { ProgramResult } from '../../runner/run-program.ts';
import { runProgram } from '../../runner/run-program.ts';

const NODE_MODULES = 'node_modules';

/** Disables hooks and the detached-HEAD advice, which are meant for interactive checkouts. */
const GIT_OPTIONS = ['-c', 'core.hooksPath=/dev/null', '-c', 'advice.detachedHead=false'];

/** Throws CliError if `signal` has been aborted. */
export function throwIfInterrupted(signal: AbortSignal): void {
  if (!signal.aborted) return;
  const text = 'interrupted before the first failing commit was found';
  throw new CliError('interrupted', text, null, EXIT.interrupted);
}

type Environment = Readonly<Record<string, string | undefined>>;

/**
 * Removes the `GIT_*` variables, which would point git at another checkout (for example, inside a
 * hook). Selects the C locale so that git's messages can be parsed.
 */
function gitEnvironment(env: Environment): Environment {
  const rest = Object.entries(env).filter(([name]) => !name.startsWith('GIT_'));
  return { ...Object.fromEntries(rest), LC_ALL: 'C' };
}

export class Worktree {
  /** The user's working tree, which is never modified. */
  readonly root: string;
  readonly path: string;
  readonly #tempDir: string;
  readonly #env: Environment;
  readonly #signal: AbortSignal;
  readonly #onExit = (): void => this.remove();

  private constructor(root: string, env: Environment, signal: AbortSignal) {
    this.root = root;
    this.#env = gitEnvironment(env);
    this.#signal = signal;
    // Resolve symlinks, because Node uses the real paths of modules and compares them with the
    // paths that it receives.
    this.#tempDir = realpathSync(mkdtempSync(join(tmpdir(), 'linlab-bisect-')));
    this.path = join(this.#tempDir, 'checkout');
    process.once('exit', this.#onExit);
  }

  /**
   * Creates a worktree of the repository that contains `cwd`. Throws CliError if `cwd` is not in a
   * repository.
   */
  static async open(cwd: string, env: Environment, signal: AbortSignal): Promise<Worktree> {
    const argv = ['rev-parse', '--show-toplevel'];
    const result = await runProgram(
      { file: 'git', argv, cwd, env: gitEnvironment(env) },
      signal,
    ).catch((error: unknown) => {
      const reason = error instanceof Error ? error.message : String(error);
      throw new CliError('git', `cannot start git: ${reason}`);
    });
    throwIfInterrupted(signal);
    if (result.code !== 0) {
      const text = `${cwd} is not in a git repository. Run bisect inside the repository that you want to search`;
      throw new CliError('git', text, cwd);
    }
    const worktree = new Worktree(result.stdout.trim(), env, signal);
    try {
      await worktree.#gitOutput(
        worktree.root,
        'worktree',
        'add',
        '--detach',
        worktree.path,
        'HEAD',
      );
    } catch (error) {
      worktree.remove();
      throw error;
    }
    return worktree;
  }

  /** Runs a program in the checkout, with the worktree's environment and abort signal. */
  exec(file: string, ...argv: string[]): Promise<ProgramResult> {
    return runProgram({ file, argv, cwd: this.path, env: this.#env }, this.#signal);
  }

  /** Writes a temporary file outside the checkout and returns its path. */
  writeTempFile(name: string, text: string): string {
    const path = join(this.#tempDir, name);
    writeFileSync(path, text);
    return path;
  }

  async #gitOutput(cwd: string, ...argv: string[]): Promise<string> {
    const result = await this.#run(cwd, argv);
    throwIfInterrupted(this.#signal);
    if (result.code === 0) return result.stdout;
    throw new CliError('git', `git ${argv.join(' ')} failed: ${result.stderr.trim()}`);
  }

  #run(cwd: string, argv: readonly string[]): Promise<ProgramResult> {
    return runProgram(
      { file: 'git', argv: [...GIT_OPTIONS, ...argv], cwd, env: this.#env },
      this.#signal,
    );
  }

  /** Runs git in the checkout and returns its standard output. Throws CliError if git fails. */
  git(...argv: string[]): Promise<string> {
    return this.#gitOutput(this.path, ...argv);
  }

  /** Runs git in the checkout and returns its exit code and output, even if git fails. */
  tryGit(...argv: string[]): Promise<ProgramResult> {
    return this.#run(this.path, argv);
  }

  /** Resolves a revision to a commit hash. Throws CliError if there is no such commit. */
  async commit(revision: string, flag: string): Promise<string> {
    const result = await this.tryGit('rev-parse', '--verify', '--quiet', `${revision}^{commit}`);
    if (result.code === 0) return result.stdout.trim();
    throw new CliError('arguments', `there is no commit ${revision} in ${this.root}`, flag);
  }

  /** Discards all modifications and untracked files in the checkout. */
  async clean(): Promise<void> {
    await this.git('reset', '--hard', '--quiet');
    await this.git('clean', '-ffdxq');
  }

  /** Links the packages installed in the working tree into the checkout. */
  async linkPackages(): Promise<void> {
    const untracked = await this.#gitOutput(this.root, 'ls-files', '--others', '--directory', '-z');
    for (const name of untracked.split('\0').map((entry) => entry.replace(/\/$/, ''))) {
      if (name === NODE_MODULES || name.endsWith(`/${NODE_MODULES}`)) this.#linkFolder(name);
    }
  }

  /**
   * Links each package separately, so that workspace packages resolve to the checkout's own copy.
   */
  #linkFolder(name: string): void {
    const from = join(this.root, name);
    const to = join(this.path, name);
    if (existsSync(to) || !existsSync(join(to, '..'))) return;
    mkdirSync(to);
    for (const entry of readdirSync(from)) {
      if (entry.startsWith('@')) this.#linkFolder(join(name, entry));
      else symlinkSync(this.#linkTarget(join(from, entry)), join(to, entry), 'junction');
    }
  }

  #linkTarget(path: string): string {
    if (!lstatSync(path).isSymbolicLink() || !existsSync(path)) return path;
    const relativePath = relative(realpathSync(this.root), realpathSync(path));
    const isWorkspacePackage =
      relativePath.split(sep)[0] !== '..' && !relativePath.split(sep).includes(NODE_MODULES);
    return isWorkspacePackage ? join(this.path, relativePath) : path;
  }

  /**
   * Removes the checkout. This method is idempotent, and synchronous so that an exit handler can
   * call it.
   */
  remove(): void {
    process.removeListener('exit', this.#onExit);
    const argv = ['worktree', 'remove', '--force', '--force', this.path];
    spawnSync('git', argv, { cwd: this.root, env: { ...this.#env } });
    rmSync(this.#tempDir, { recursive: true, force: true });
  }
}
