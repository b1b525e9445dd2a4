// Runs linlab on a pseudo-terminal, using `script` from util-linux, and emulates the screen so that
// tests can assert on what a user would see.

import { spawn } from 'node:child_process';
import { StringDecoder } from 'node:string_decoder';
import { quoteArgument } from '../../src/runner/replay-command.ts';
import { linlabArgv } from './child-processes.ts';

export const CTRL_C = '\u0003';

export interface ScreenSnapshot {
  /** The rows from top to bottom, without trailing spaces. */
  readonly rows: readonly string[];
  readonly showsCursor: boolean;
}

export interface Screen {
  readonly write: (text: string) => void;
  readonly snapshot: () => ScreenSnapshot;
}

const ESCAPE = '\u001b';
// Matches a complete escape sequence, an incomplete one, a line break or plain text.
const TOKEN = new RegExp(
  `${ESCAPE}\\[([?\\d;]*)([A-Za-z])|(${ESCAPE}.*$)|([\\r\\n])|([^${ESCAPE}\\r\\n]+)`,
  'gsu',
);

/** Creates an emulated screen of unlimited height that wraps lines at `columns`. */
export function newScreen(columns: number): Screen {
  const rows: string[] = [''];
  let [row, column, showsCursor, pending] = [0, 0, true, ''];
  const put = (character: string): void => {
    if (column === columns) [row, column] = [row + 1, 0];
    const before = (rows[row] ?? '').padEnd(column);
    rows[row] = before.slice(0, column) + character + before.slice(column + 1);
    column++;
  };
  const applyEscapeSequence = (parameters: string, letter: string): void => {
    const sequence = `${parameters}${letter}`;
    if (letter === 'A') row = Math.max(0, row - Number(parameters || 1));
    else if (letter === 'G') column = Number(parameters || 1) - 1;
    else if (letter === 'B') row += Number(parameters || 1);
    else if (sequence === '2K') rows[row] = '';
    else if (sequence === 'K') rows[row] = (rows[row] ?? '').slice(0, column);
    else if (sequence === '?25l' || sequence === '?25h') showsCursor = letter === 'h';
    else if (letter !== 'm' && !sequence.startsWith('?2026')) {
      throw new Error(`unsupported escape sequence ${JSON.stringify(sequence)}`);
    }
  };
  const write = (text: string): void => {
    const input = pending + text;
    pending = '';
    for (const [, parameters = '', letter, incomplete, control, plain] of input.matchAll(TOKEN)) {
      if (letter !== undefined) applyEscapeSequence(parameters, letter);
      else if (incomplete !== undefined) pending = incomplete;
      else if (control === '\n') row++;
      else if (control === '\r') column = 0;
      else for (const character of plain ?? '') put(character);
    }
  };
  const snapshot = (): ScreenSnapshot => {
    return { rows: Array.from(rows, (text = '') => text.trimEnd()), showsCursor };
  };
  return { write, snapshot };
}

export interface TerminalProcess {
  readonly snapshot: () => ScreenSnapshot;
  /** A snapshot of the screen after each chunk of output, oldest first. */
  readonly history: readonly ScreenSnapshot[];
  readonly isRunning: () => boolean;
  readonly type: (keys: string) => void;
  readonly kill: () => void;
  /** Resolves to the program's exit code. */
  readonly ended: Promise<number | null>;
}

/** Starts linlab in `cwd` on a pseudo-terminal of the given width. */
export function linlabOnTerminal(cwd: string, columns: number, ...argv: string[]): TerminalProcess {
  const program = [process.execPath, ...linlabArgv(...argv)].map(quoteArgument).join(' ');
  const command = `stty cols ${String(columns)} rows 40; exec ${program}`;
  const { NO_COLOR: _, FORCE_COLOR: __, ...inheritedEnv } = process.env;
  const env = { ...inheritedEnv, SHELL: '/bin/sh', TERM: 'xterm' };
  const child = spawn('script', ['-qefc', command, '/dev/null'], { cwd, env });
  const screen = newScreen(columns);
  const decoder = new StringDecoder('utf8');
  const history: ScreenSnapshot[] = [];
  child.stdout.on('data', (chunk: Buffer) => {
    screen.write(decoder.write(chunk));
    history.push(screen.snapshot());
  });
  return {
    snapshot: screen.snapshot,
    history,
    isRunning: () => child.exitCode === null && child.signalCode === null,
    type: (keys) => void child.stdin.write(keys),
    kill: () => void child.kill('SIGKILL'),
    ended: new Promise((done) => child.once('close', done)),
  };
}
