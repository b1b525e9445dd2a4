// Makes concurrent transactions send their statements one at a time, in a planned order. A transaction
// takes one turn to begin, one for each step, and one to commit. While a statement waits for a lock,
// the other transactions continue.

import type { TransactionStep } from './steps.ts';
import { isRead, isRowStep } from './steps.ts';

export interface PlannedTransaction {
  readonly steps: readonly TransactionStep[];
  /** The position of each turn among those of all transactions, in ascending order. */
  readonly turns: readonly number[];
}

export interface Turn {
  readonly statements: readonly string[];
  /** Numbers the starts and ends of all turns of the schedule. */
  readonly sent: number;
  done: number;
  result?: unknown;
  error?: string;
}

/** Resolves when `response` has, or when the statement counts as blocked. */
export type Patience = (
  response: Promise<void>,
  session: Session,
  hasConflict: boolean,
) => Promise<unknown>;

/** If a transaction is this late for its turn, the order is abandoned. It may have no connection. */
const ARRIVAL_MS = 500;

/** Links steps to their session. The adapter may import a different copy of linlab. */
const SESSION = Symbol.for('linlab/session');

export const sessionOf = (steps: object): Session | undefined =>
  Reflect.get(steps, SESSION) as Session | undefined;

/** Returns whether `promise` resolves in time. Input that has already arrived is handled first. */
export function resolvesWithin(promise: Promise<unknown>, ms: number): Promise<boolean> {
  return new Promise((resolve) => {
    const timer = setTimeout(() => setImmediate(resolve, false), ms);
    void promise.then(() => {
      clearTimeout(timer);
      resolve(true);
    });
  });
}

/** The progress of one transaction. */
export class Session {
  readonly schedule: Schedule;
  /** `runSqlTransaction` follows the schedule if it receives these steps. */
  readonly steps: readonly TransactionStep[];
  readonly turns: readonly number[];
  readonly log: Turn[] = [];
  state: 'absent' | 'ready' | 'running' | 'ended' = 'absent';

  constructor(schedule: Schedule, { steps, turns }: PlannedTransaction) {
    this.schedule = schedule;
    this.steps = Object.defineProperty([...steps], SESSION, { value: this });
    this.turns = turns;
  }
}

/** A predicate may lock every row that it scans. */
const conflicts = (a: TransactionStep, b: TransactionStep): boolean =>
  !(isRead(a) && isRead(b)) && isRowStep(a) === isRowStep(b) && (isRowStep(a) || a[1] === b[1]);

export class Schedule {
  readonly sessions: readonly Session[];
  /** While this is false, turns are only recorded. */
  isEnforced = false;
  /** Whether a transaction ran with a dialect that asks for an order. */
  isWanted = false;
  readonly #waiters = new Map<() => void, () => boolean>();
  #eventCount = 0;

  constructor(transactions: readonly PlannedTransaction[]) {
    this.sessions = transactions.map((transaction) => new Session(this, transaction));
  }

  /** Waits for the session's turn and calls `send`. A rejection ends the transaction. */
  async take<T>(
    session: Session,
    statements: readonly string[],
    send: () => Promise<T>,
  ): Promise<T> {
    // The plan has no turns for a retry.
    if (session.state === 'ended') this.#abandon();
    this.#setState(session, 'ready');
    await this.#until(() => session.state === 'running');
    const turn: Turn = { statements, sent: this.#eventCount++, done: Infinity };
    const step = session.steps[session.log.push(turn) - 2];
    try {
      return (turn.result = await send());
    } catch (error) {
      turn.error = error instanceof Error ? error.message : String(error);
      throw error;
    } finally {
      turn.done = this.#eventCount++;
      const isLast = session.log.length > session.steps.length + 1 || step?.[0] === 'rollback';
      this.#setState(session, isLast || turn.error !== undefined ? 'ended' : 'absent');
    }
  }

  /** Enforces the order while `run` executes the transactions. Also returns whether it held throughout. */
  async enforce<T>(
    patience: Patience,
    run: () => Promise<T>,
  ): Promise<[result: T, isExact: boolean]> {
    this.isEnforced = true;
    try {
      const result = run();
      await Promise.race([result, this.#drive(patience)]);
      return [await result, this.isEnforced && this.#open().length === 0];
    } finally {
      this.#abandon();
    }
  }

  async #drive(patience: Patience): Promise<void> {
    const responseOf = (session: Session): Promise<void> =>
      this.#until(() => session.state !== 'running');
    await this.#until(() => this.sessions.some(({ state }) => state === 'ready'));
    let openCount = this.sessions.length;
    while (this.isEnforced && openCount > 0) {
      const running = this.sessions.filter(({ state }) => state === 'running');
      const next = this.#next();
      if (this.#open().length < openCount) {
        // The end of a transaction releases its locks.
        openCount = this.#open().length;
        await Promise.all(running.map((session) => patience(responseOf(session), session, true)));
      } else if (next === undefined) await Promise.race(running.map(responseOf));
      else if (
        await resolvesWithin(
          this.#until(() => next.state === 'ready'),
          ARRIVAL_MS,
        )
      ) {
        const hasConflict = this.#hasConflict(next);
        const isAlone = this.#open().every((other) => other === next || other.log.length === 0);
        this.#setState(next, 'running');
        await (isAlone ? responseOf(next) : patience(responseOf(next), next, hasConflict));
      } else this.#abandon();
    }
  }

  #open(): Session[] {
    return this.sessions.filter(({ state }) => state !== 'ended');
  }

  /** A transaction begins only after all those that are planned to end before it. */
  #next(): Session | undefined {
    const open = this.#open();
    const firstEnd = Math.min(...open.map(({ turns }) => turns.at(-1) ?? 0));
    const positionOf = ({ turns, log }: Session): number => turns[log.length] ?? 0;
    return open
      .filter(({ state, turns: [first = 0] }) => state !== 'running' && first <= firstEnd)
      .toSorted((a, b) => positionOf(a) - positionOf(b))[0];
  }

  #hasConflict(session: Session): boolean {
    const step = session.steps[session.log.length - 1];
    const others = this.#open().filter((other) => other !== session && other.log.length > 0);
    const held = others.flatMap(({ steps, log }) => steps.slice(0, log.length - 1));
    return step !== undefined && held.some((other) => conflicts(step, other));
  }

  #until(condition: () => boolean): Promise<void> {
    return new Promise((resume) => {
      this.#waiters.set(resume, condition);
      this.#wake();
    });
  }

  #setState(session: Session, state: Session['state']): void {
    session.state = state;
    this.#wake();
  }

  #abandon(): void {
    this.isEnforced = false;
    this.#wake();
  }

  #wake(): void {
    for (const [resume, condition] of this.#waiters)
      if ((!this.isEnforced || condition()) && this.#waiters.delete(resume)) resume();
  }
}

/** Returns the statements of a finished schedule in order, each with its connection and its result. */
export function formatStatements(
  { sessions }: Schedule,
  nameOf = (index: number): string => `T${index + 1}`,
): string[] {
  const turns = sessions
    .flatMap(({ log }, index) => log.map((turn) => ({ ...turn, name: nameOf(index) })))
    .toSorted((a, b) => a.sent - b.sent);
  return turns.flatMap(({ name, statements, done, result, error }, index) => {
    const notes = [
      (turns[index + 1]?.sent ?? Infinity) < done && 'may wait for a lock',
      Array.isArray(result) && `returns [${result.join(' ')}]`,
      typeof result === 'number' && `deletes ${result} ${result === 1 ? 'row' : 'rows'}`,
      error !== undefined && `fails: ${error.split('\n')[0]}`,
    ].filter(Boolean);
    const comment = notes.length === 0 ? '' : ` -- ${notes.join(', then ')}`;
    const lines = statements.map((sql) => `/* ${name} */ ${sql};${comment}`);
    return error === undefined ? lines : [...lines, `/* ${name} */ rollback;`];
  });
}
