/** The public API of the isolation checker. */

export { checkTransactions } from './check.ts';
export { ISOLATION_LEVELS } from './levels.ts';
export type { IsolationLevel } from './levels.ts';
export {
  formatStep as formatMicroOperation,
  formatTransactionAnomaly,
  formatTransactionName,
} from './text.ts';
export type {
  Dependency,
  DependencyKind,
  IsolationOptions,
  IsolationResult,
  IsolationVerdict,
  MicroOperation,
  Transaction,
  TransactionAnomaly,
  TransactionEvent,
} from './types.ts';
