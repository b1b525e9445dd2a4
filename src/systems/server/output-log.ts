// Collects a program's output as lines, each with the time at which linlab received it.

import { stripVTControlCharacters } from 'node:util';

interface OutputLine {
  /** The arrival time, from `performance.now()`. */
  readonly atMs: number;
  readonly text: string;
}

const LINE_MAX = 500;

/** Coverage patterns see more of a line than the log shows, even if it arrives in several parts. */
const PARTIAL_LINE_MAX = 2 ** 16;

/** The number of recent lines that are kept when the log is truncated. */
const LINES_MAX = 5000;

/** The whole log keeps this many of the latest characters. */
const WHOLE_MAX = 2 ** 23;

export class OutputLog {
  #whole = '';
  lines: OutputLine[] = [];
  isTruncated = false;
  /** Receives the output in place of the log, once linlab has asked for a thread dump. */
  divert: ((text: string) => void) | null = null;
  /** The thread dumps of the program's processes. */
  threads = '';
  /** The incomplete last line of each stream. */
  readonly #partialLines = new WeakMap<object, string>();

  readonly #onLine: ((line: string) => void) | undefined;

  /** Returns the time in linlab's own process, even if a simulated node is running. */
  readonly now: () => number;

  constructor(onLine?: (line: string) => void, now = (): number => performance.now()) {
    this.now = now;
    this.#onLine = onLine;
  }

  append(stream: object, text: string): void {
    if (this.divert !== null) return this.divert(text);
    this.#whole += text;
    if (this.#whole.length > 2 * WHOLE_MAX) this.#whole = this.whole;
    const [last = '', ...completeLines] = ((this.#partialLines.get(stream) ?? '') + text)
      .split(/\r?\n/)
      .reverse();
    this.#partialLines.set(stream, last.slice(0, PARTIAL_LINE_MAX));
    const atMs = this.now();
    for (const line of completeLines.reverse()) {
      const plain = stripVTControlCharacters(line).trimEnd();
      this.#onLine?.(plain);
      const excerpt = plain.length > LINE_MAX ? `${plain.slice(0, LINE_MAX)}…` : plain;
      if (excerpt !== '') this.lines.push({ atMs, text: excerpt });
    }
    if (this.lines.length < 2 * LINES_MAX) return;
    this.lines = this.lines.slice(-LINES_MAX);
    this.isTruncated = true;
  }

  /** The unchanged output of all starts and runs. */
  get whole(): string {
    if (this.#whole.length <= WHOLE_MAX) return this.#whole;
    return `linlab: earlier output is left out\n${this.#whole.slice(-WHOLE_MAX)}`;
  }

  /** Discards the lines of earlier runs. */
  clear(): void {
    this.lines = [];
    this.isTruncated = false;
  }
}
