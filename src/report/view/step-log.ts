// Defines the data of the step-by-step view. Each step has a description and its changes to the
// state of replicas and client sessions. Applying the changes in order reconstructs the state at
// any step. This module also runs in the browser.

/**
 * Maps state paths to their new values. Null marks a removed entry. See `parsePath` for the path
 * format.
 */
export type StateChanges = Readonly<Record<string, string | null>>;

/**
 * A protocol rule whose result in the mutant (`mine`) differs from its result in unmodified kvpaxos
 * (`expected`).
 */
export interface RuleDifferenceView {
  readonly rule: string;
  readonly mine: string;
  readonly expected: string;
}

export interface StepView {
  readonly atMs: number;
  /**
   * A replica or client such as `r1` or `c0`. Events in the environment use `faults` or `network`.
   */
  readonly lane: string;
  readonly sentence: string;
  /** The content of the message handled in this step. May be empty. */
  readonly detail: string;
  readonly effects: readonly string[];
  /** The name of the related timeline item, such as `op=3`, or null. */
  readonly item: string | null;
  /** The ID of the message that was delivered or lost in this step, or null. */
  readonly frame: number | null;
  /** The IDs of the messages sent in this step. */
  readonly sent: readonly number[];
  /** A description of the failure detected in this step, or null. */
  readonly broken: string | null;
  /** The mutant's rules whose results in this step differ from those of unmodified kvpaxos. */
  readonly rules: readonly RuleDifferenceView[];
  /** The state changes, keyed by the lane of the replica or session. */
  readonly changes: Readonly<Record<string, StateChanges>>;
}

export interface StepLog {
  /** The number of steps in the run that precede `steps[0]`. */
  readonly from: number;
  /** The total number of steps in the run. */
  readonly count: number;
  /**
   * The number of leading steps that are omitted because they are identical to those of the
   * previous run on the page.
   */
  readonly shared: number;
  /** The state of each lane before `steps[0]`. */
  readonly base: Readonly<Record<string, StateChanges>>;
  readonly steps: readonly StepView[];
  /** The one-based number of the first step that differs from unmodified kvpaxos, or null. */
  readonly parts: number | null;
  /**
   * The one-based number of the step at which the mutant's rule caused the failure, or null if
   * unknown.
   */
  readonly decided: number | null;
  /**
   * The one-based step at which the first invariant was violated or the last conflicting operation
   * ended.
   */
  readonly turn: { readonly step: number; readonly kind: 'broken' | 'conflict' } | null;
}

/** The groups of state rows, in display order. */
export const STATE_GROUPS = [
  'Replica',
  'Acceptor',
  'Disk',
  'Term',
  'Reads',
  'Leases',
  'Log',
  'Store',
  'Sessions',
  'Session',
  'Requests',
  'Timers',
] as const;

/** The state of every replica and session, keyed by lane and then by path. */
export type States = ReadonlyMap<string, ReadonlyMap<string, string>>;

function apply(states: Map<string, Map<string, string>>, changes: StepView['changes']): void {
  for (const [lane, changed] of Object.entries(changes)) {
    const rows = states.get(lane) ?? new Map<string, string>();
    states.set(lane, rows);
    for (const [path, value] of Object.entries(changed)) {
      if (value === null) rows.delete(path);
      else rows.set(path, value);
    }
    if (rows.size === 0) states.delete(lane);
  }
}

/**
 * Reconstructs the states after the given step. `number` is one-based and counts from the start of
 * the run.
 */
export function statesAt({ from, base, steps }: StepLog, number: number): States {
  const states = new Map<string, Map<string, string>>();
  apply(states, base);
  for (const { changes } of steps.slice(0, Math.max(0, number - from))) apply(states, changes);
  return states;
}

/** One entry of a replica's state, with its values in memory and on disk. */
export interface RowView {
  readonly group: string;
  readonly label: string;
  readonly memory: string | null;
  readonly disk: string | null;
  /** The value before this step, or undefined if the step did not change it. */
  readonly memoryBefore: string | null | undefined;
  readonly diskBefore: string | null | undefined;
}

interface ParsedPath {
  readonly isDisk: boolean;
  readonly group: string;
  readonly label: string;
}

/**
 * Parses a path of the form `storage|group|label`, where `storage` is one letter (`d` for disk).
 * The label may contain any character, including `|`, because it can come from a user's key.
 */
export function parsePath(path: string): ParsedPath {
  const end = path.indexOf('|', 2);
  return { isDisk: path.startsWith('d'), group: path.slice(2, end), label: path.slice(end + 1) };
}

const groupRank = (group: string): number => (STATE_GROUPS as readonly string[]).indexOf(group);

/** The labels of the rows that are listed first within their group, in this order. */
const LEADING_LABELS = [
  'status',
  'owner',
  'registered',
  'role',
  'follows',
  'last leader contact',
  'promised',
  'heartbeat round',
  'proposed',
  'accepted',
  'executed below',
  'decided below',
  'decided',
  'in flight',
];

/** Returns the sort rank of a label, ignoring a numeric suffix such as ` #3`. */
function rank(label: string): number {
  const index = LEADING_LABELS.indexOf(label.replace(/ #\d+$/, ''));
  return index < 0 ? LEADING_LABELS.length : index;
}

/** Creating it loads locale data, which a command without a report does not need. */
let collator: Intl.Collator | undefined;

function compareRows(left: RowView, right: RowView): number {
  collator ??= new Intl.Collator('en', { numeric: true });
  return (
    groupRank(left.group) - groupRank(right.group) ||
    rank(left.label) - rank(right.label) ||
    collator.compare(left.label, right.label)
  );
}

const BLANK = { memory: null, disk: null, memoryBefore: undefined, diskBefore: undefined };

/**
 * Returns the sorted state rows of one replica, with the previous values of rows that the last step
 * changed. Includes rows that the step removed and rows that exist only in the baseline run.
 */
export function buildStateRows(
  rows: ReadonlyMap<string, string>,
  before: ReadonlyMap<string, string>,
  changed: StateChanges,
  baselineRows: ReadonlyMap<string, string>,
): RowView[] {
  const rowsByKey = new Map<string, RowView>();
  for (const path of [...rows.keys(), ...Object.keys(changed)]) {
    const { isDisk, group, label } = parsePath(path);
    const key = `${group}|${label}`;
    const value = rows.get(path) ?? null;
    const previousValue = path in changed ? (before.get(path) ?? null) : undefined;
    const existing = rowsByKey.get(key) ?? { group, label, ...BLANK };
    const row = isDisk
      ? { ...existing, disk: value, diskBefore: previousValue }
      : { ...existing, memory: value, memoryBefore: previousValue };
    rowsByKey.set(key, row);
  }
  for (const path of baselineRows.keys()) {
    const { group, label } = parsePath(path);
    const key = `${group}|${label}`;
    if (!rowsByKey.has(key)) rowsByKey.set(key, { group, label, ...BLANK });
  }
  return [...rowsByKey.values()].sort(compareRows);
}
