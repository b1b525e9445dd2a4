// Collects the lengths that PostgreSQL's timeouts may have in one run. A session notices a timeout only
// when it is woken, which costs more than a statement. A surplus length only causes a useless wake-up,
// so the lengths of all sessions are pooled, and none is ever removed.

const BUSY_TIMEOUTS = ['deadlock_timeout', 'lock_timeout', 'statement_timeout'];
export const IDLE_IN_TRANSACTION = 'idle_in_transaction_session_timeout';
export const IDLE_TIMEOUTS = [IDLE_IN_TRANSACTION, 'idle_session_timeout', 'transaction_timeout'];
export const TIMEOUTS = [...BUSY_TIMEOUTS, ...IDLE_TIMEOUTS];

/** The value in `SET`, `set_config` or a stored setting, if it is a whole decimal number with a unit or none. */
const VALUE = /(?:\s*=|\s+to\b|'\s*,)\s*'?(0|[1-9]\d*) ?(ms|s|min|h|d)?(?=\s*(?:['";,}\0]|$))/;
const MENTION = new RegExp(
  `(${TIMEOUTS.join('|')})(?:${VALUE.source})?|pg_(?:cancel|terminate)_backend`,
  'gi',
);

const UNIT_MS: Readonly<Record<string, number>> = {
  ms: 1,
  s: 1000,
  min: 60_000,
  h: 3_600_000,
  d: 86_400_000,
};

export class TimeoutSettings {
  /** The timeouts that start with a statement or with a wait for a lock. */
  readonly busyMs = new Set<number>();
  /** Whether a session may be interrupted at a time that the lengths do not predict. */
  isUnpredictable = false;
  #idleMs = Infinity;

  /** No session is ended before it has been idle this long. Timeouts are whole milliseconds. */
  get idleMs(): number {
    return this.isUnpredictable ? 1 : this.#idleMs;
  }

  /** Adds the timeouts that `sql` may set. */
  read(sql: string): void {
    if (!/_timeout|_backend/i.test(sql)) return;
    for (const [, mention = '', count, unit = 'ms'] of sql.matchAll(MENTION)) {
      const name = mention.toLowerCase();
      const ms = Number(count) * (UNIT_MS[unit] ?? NaN);
      // Zero disables a timeout.
      if (ms === 0) continue;
      // `transaction_timeout` spans several requests.
      if (Number.isNaN(ms) || name === 'transaction_timeout') this.isUnpredictable = true;
      else if (BUSY_TIMEOUTS.includes(name)) this.busyMs.add(ms);
      else this.#idleMs = Math.min(this.#idleMs, ms);
    }
  }
}
