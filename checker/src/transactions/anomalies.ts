/** Names anomalies, as in Adya's "Weak consistency" (1999), and describes an example of each. */

import { item } from '../base/ints.ts';
import type { Scalar } from '../models/scalar.ts';
import type { DirectName, Inference } from './inference.ts';
import type { IsolationLevel } from './levels.ts';
import type { TransactionLog } from './log.ts';
import { NONE } from './log.ts';
import { formatStep, formatValue } from './text.ts';
import type { Dependency, MicroOperation, Transaction, TransactionAnomaly } from './types.ts';
import type { Claim, Records } from './verify.ts';
import { Verifier } from './verify.ts';
import type { VisibilityLevel } from './visibility.ts';

const STEPS_SHOWN = 20;

/** Collects the transactions that the sentences of one example mention. */
class Example implements Records {
  readonly isList: boolean;
  readonly initial: Scalar | null;
  /** The key that the latest sentence was about. */
  lastKey: Scalar | undefined;
  readonly #log: TransactionLog;
  readonly #indices = new Map<number, number>();
  readonly #keys = new Set<Scalar | undefined>();

  constructor(log: TransactionLog) {
    this.#log = log;
    this.isList = log.isList === true;
    this.initial = log.initial;
  }

  readonly transaction = (id: number): Transaction => this.#log.transaction(id);
  readonly accessorsOf = (key: Scalar): number[] => this.#log.accessorsOf(key);

  readonly name = (id: number, key?: Scalar): string => {
    this.#keys.add((this.lastKey = key));
    return `T${this.indexOf(id) + 1}`;
  };

  indexOf(id: number): number {
    if (!this.#indices.has(id)) this.#indices.set(id, this.#indices.size);
    return this.#indices.get(id) ?? 0;
  }

  get transactions(): Transaction[] {
    return [...this.#indices.keys()]
      .map(this.transaction)
      .map((each) =>
        each.steps.length > STEPS_SHOWN
          ? { ...each, steps: each.steps.filter(([, key]) => this.#keys.has(key)) }
          : each,
      );
  }
}

const DIRECT: Readonly<Record<DirectName, readonly [title: string, level: IsolationLevel]>> = {
  'never-written': ['read of a value that was never written', 'read-uncommitted'],
  'duplicate-element': ['duplicate element', 'read-uncommitted'],
  G1a: ['G1a (aborted read)', 'read-committed'],
  G1b: ['G1b (intermediate read)', 'read-committed'],
  'future-read': ['future read', 'read-committed'],
  'incompatible-order': ['incompatible order', 'read-committed'],
  'reordered-appends': ['reordered appends', 'read-committed'],
  internal: ['internal inconsistency', 'read-atomic'],
  'lost-update': ['lost update', 'snapshot-isolation'],
};

function summarize(
  name: DirectName,
  [reader, other]: readonly string[],
  read: MicroOperation,
  step: MicroOperation,
  element: unknown,
): string {
  const fact = `${reader} ${formatStep(read)}`;
  const value = formatValue(step[2]);
  switch (name) {
    case 'never-written':
      return `${fact}, but no transaction wrote ${formatValue(element as Scalar)} to that key.`;
    case 'duplicate-element':
      return `${fact}, which contains ${value} twice, although ${other} appended it once.`;
    case 'G1a':
      return `${fact}, but ${other}, which wrote ${value}, aborted.`;
    case 'G1b':
      return `${fact}, but ${other} changed that key again after writing ${value}.`;
    case 'future-read':
      return `${fact} before it wrote ${value} itself.`;
    case 'incompatible-order':
      return `${fact}, and ${other} read ${value}. Neither list is a prefix of the other.`;
    case 'reordered-appends':
      return `${fact}, in which ${value} does not follow the earlier append of ${other}.`;
    case 'internal':
      return `${fact}, which contradicts its own earlier step: ${formatStep(step)}.`;
    case 'lost-update':
      return `${reader} and ${other} both ${formatStep(read)} and then changed it, so neither saw the other's update.`;
  }
}

/** Describes the first example of each anomaly that needs no cycle. */
export function describeFindings({ log, findings }: Inference): TransactionAnomaly[] {
  return [...findings].map(([name, [step, other, element]]) => {
    const example = new Example(log);
    const read = log.step(step);
    const steps = other === NONE ? [step] : [step, other];
    const names = steps.map((each) => example.name(log.stepOwner.get(each), read[1]));
    const summary = summarize(name, names, read, log.step(other === NONE ? step : other), element);
    const [reader = 0, writer = 0] = steps.map((each) => log.stepOwner.get(each));
    const dependencies: Dependency[] = [];
    if (name === 'G1a' || name === 'G1b')
      dependencies.push({
        from: 1,
        to: 0,
        kind: 'wr',
        key: read[1],
        sentence: `T1 read the ${formatValue(log.step(other)[2])} that T2 wrote to key ${read[1]}.`,
      });
    if (name === 'lost-update')
      dependencies.push(
        ...verifyCycle(
          example,
          [reader, writer].map((id) => ({ id, kind: 'rw' })),
        ),
      );
    const [title, level] = DIRECT[name];
    return { name, title, level, summary, transactions: example.transactions, dependencies };
  });
}

function verifyCycle(example: Example, claims: readonly Claim[]): Dependency[] {
  // A run of process or real-time edges is one edge, because both orders are transitive.
  const cycle = claims.filter(
    ({ kind }, index) =>
      !(kind === claims.at(index - 1)?.kind && (kind === 'process' || kind === 'realtime')),
  );
  const verifier = new Verifier(example);
  for (const { id } of cycle) example.indexOf(id);
  return cycle.map((claim, from) => {
    const to = (from + 1) % cycle.length;
    const [kind, sentence] = verifier.verify(claim, item(cycle, to).id);
    return { from, to, kind, key: example.lastKey ?? null, sentence };
  });
}

const CYCLE_SUMMARY =
  'Each of these transactions must precede the next, which is impossible in a cycle.';

/** For each class of cycle: its meaning, and the weakest level that forbids it with each kind of order. */
const CYCLES = {
  G0: [
    'write cycle',
    'read-uncommitted',
    'strong-session-read-uncommitted',
    'strong-snapshot-isolation',
  ],
  G1c: [
    'circular information flow',
    'read-committed',
    'strong-session-read-committed',
    'strong-snapshot-isolation',
  ],
  'G-single': [
    'cycle with one anti-dependency',
    'snapshot-isolation',
    'strong-session-snapshot-isolation',
    'strong-snapshot-isolation',
  ],
  'G-nonadjacent': [
    'cycle with separate anti-dependencies',
    'snapshot-isolation',
    'strong-session-snapshot-isolation',
    'strong-snapshot-isolation',
  ],
  'G2-item': [
    'write skew',
    'repeatable-read',
    'strong-session-serializable',
    'strict-serializable',
  ],
} as const;

function classify(dependencies: readonly Dependency[]): keyof typeof CYCLES {
  const rw = dependencies.filter(({ kind }) => kind === 'rw');
  if (rw.length === 0) return dependencies.some(({ kind }) => kind === 'wr') ? 'G1c' : 'G0';
  if (rw.length === 1) return 'G-single';
  return rw.some(({ to }) => dependencies[to]?.kind === 'rw') ? 'G2-item' : 'G-nonadjacent';
}

/** A transaction overwrote a write to a key although it had read that key without it. */
const isLostUpdate = (dependencies: readonly Dependency[]): boolean =>
  dependencies.every(({ kind, key }) => kind !== 'wr' && key === dependencies[0]?.key);

/** Verifies a cycle of the dependency graph, and names it by its verified edges. */
export function describeCycle(log: TransactionLog, claims: readonly Claim[]): TransactionAnomaly {
  const example = new Example(log);
  const dependencies = verifyCycle(example, claims);
  const uses = (order: string): boolean =>
    claims.some((claim) => claim.kind === order || claim.order === order);
  const order = uses('realtime') ? 3 : uses('process') ? 2 : 1;
  const base = classify(dependencies);
  const name = base + item(['', '-process', '-realtime'], order - 1);
  let meaning: string = CYCLES[base][0];
  if (base === 'G-single' && order > 1) meaning = 'stale read';
  else if (base === 'G-single' && isLostUpdate(dependencies)) meaning = 'lost update';
  else if (base === 'G-single' && dependencies.some(({ kind }) => kind === 'wr'))
    meaning = 'read skew';
  const { transactions } = example;
  return {
    name,
    title: `${name} (${meaning})`,
    level: CYCLES[base][order],
    summary: CYCLE_SUMMARY,
    transactions,
    dependencies,
  };
}

const VISIBILITY_NAMES = {
  'monotonic-atomic-view': 'OTV',
  'read-atomic': 'fractured-read',
  'strong-session-read-atomic': 'fractured-read-process',
  causal: 'causality-violation',
} as const;

export function describeVisibilityCycle(
  log: TransactionLog,
  level: VisibilityLevel,
  claims: readonly Claim[],
): TransactionAnomaly {
  const example = new Example(log);
  const dependencies = verifyCycle(example, claims);
  const name = VISIBILITY_NAMES[level];
  const title =
    name === 'OTV'
      ? 'OTV (observed transaction vanishes)'
      : name.replace('-process', ' within a process').replace('-', ' ');
  return {
    name,
    title,
    level,
    summary: CYCLE_SUMMARY,
    transactions: example.transactions,
    dependencies,
  };
}
