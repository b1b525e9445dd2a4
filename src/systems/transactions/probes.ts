// The interleavings that provoke each anomaly of Hermitage (https://github.com/ept/hermitage). They
// contain no expected results, because the isolation checker decides what a run shows.

import type { PlannedTransaction } from './schedule.ts';
import type { TransactionStep } from './steps.ts';

export interface Column {
  readonly anomaly: string;
  readonly meaning: string;
  /** The checker's name for the anomaly, if it differs. */
  readonly checkerName?: string;
  /**
   * Each word is an action, a transaction and a key: `r1x` means that T1 reads x. The actions are read,
   * write (an append), select, insert, delete, commit and abort.
   */
  readonly probes: readonly string[];
  /** Further probes, in which the observing transaction also writes. */
  readonly writingProbes?: readonly string[];
}

export const COLUMNS: readonly Column[] = [
  { anomaly: 'G0', meaning: 'write cycle', probes: ['w1x w2x w2y w1y c1 c2 r3x r3y c3'] },
  {
    anomaly: 'G1a',
    meaning: 'aborted read',
    probes: ['w1x r2x a1 c2', 'i1 s2 a1 c2', 'd1 s2 a1 c2'],
  },
  { anomaly: 'G1b', meaning: 'intermediate read', probes: ['w1x r2x w1x c1 c2'] },
  { anomaly: 'G1c', meaning: 'circular information flow', probes: ['w1x w2y r1y r2x c1 c2'] },
  {
    anomaly: 'OTV',
    meaning: 'observed transaction vanishes',
    probes: ['w1x r2x r2y w1y c1 c2', 'w1x w1y w2x c1 r3x w2y r3y c2 r3y r3x c3'],
    writingProbes: ['r1y w2x w2y c2 w1x r1x r1y c1'],
  },
  {
    anomaly: 'PMP',
    meaning: 'predicate-many-preceders',
    probes: ['s1 i2 c2 s1 c1', 's1 d2 c2 s1 c1'],
    writingProbes: ['s1 d2 c2 d1 c1', 'd1 s2 d2 c1 s2 c2'],
  },
  {
    anomaly: 'P4',
    meaning: 'lost update',
    checkerName: 'lost-update',
    probes: ['r1x r2x w1x c1 w2x c2', 'r1x r2x w1x w2x c1 c2'],
  },
  {
    anomaly: 'G-single',
    meaning: 'read skew',
    probes: ['r1x w2x w2y c2 r1y c1', 's1 i2 w2x c2 r1x c1'],
    writingProbes: ['r1x w2x d2 c2 d1 c1', 'r1x w2x w2y c2 w1y r1y c1'],
  },
  {
    anomaly: 'G2-item',
    meaning: 'write skew',
    probes: ['r1x r2y w1y w2x c1 c2', 'r1x r1y w2y c2 r3x r3y c3 w1x c1'],
  },
  {
    anomaly: 'G2',
    meaning: 'write skew on a predicate',
    probes: ['s1 s2 i1 i2 c1 c2', 's1 i2 c2 s3 c3 i1 c1'],
  },
];

/** Each transaction begins just before its first step. */
export function parseProbe(probe: string): PlannedTransaction[] {
  const transactions: { steps: TransactionStep[]; turns: number[] }[] = [];
  for (const [index, [action = '', number, name]] of probe.split(' ').entries()) {
    const { steps, turns } = (transactions[Number(number) - 1] ??= { steps: [], turns: [index] });
    const key = Number(name === 'y');
    const value = index + 1;
    const byAction: Readonly<Record<string, TransactionStep>> = {
      r: ['r', key, null],
      w: ['append', key, value],
      s: ['select', key, null],
      i: ['insert', key, value],
      d: ['delete', key, null],
      a: ['rollback'],
    };
    const step = byAction[action];
    if (step !== undefined) steps.push(step);
    turns.push(index);
  }
  return transactions;
}
