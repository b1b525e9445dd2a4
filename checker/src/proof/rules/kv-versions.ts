/**
 * Certificate rules for a versioned key, whose version numbers define the order of its writes. They
 * share no code with the monitor. Every rule except 'version' proves a contradiction for a single
 * operation (`before` equals `after`).
 *
 * - 'impossible': the result is malformed, such as a version that is not a nonnegative integer, or
 *   version 0 for a write.
 * - 'twice': the cited operation created the same version.
 * - 'too-many': the version exceeds the number of writes that could have occurred by then.
 * - 'value': the result contradicts the value of a version. The line cites an operation that
 *   reveals an earlier version's value (omitted for version 0), then the appends that created each
 *   later version.
 * - 'version': `before` has the lower version, or created the version that `after` read.
 */

import type { CompletedOperation } from '../../history.ts';
import { item } from '../../base/ints.ts';
import type { KvInput, Versioned, VersionedOutput } from '../../models/kv-operations.ts';
import type { Claim, CertificateStepVerifier, CertificateStep } from '../certificate.ts';

type VersionsClaim = Claim<KvInput, VersionedOutput>;
type Completed = CompletedOperation<KvInput, VersionedOutput>;

export function versionRules(
  claim: VersionsClaim,
  initial: string | null,
): CertificateStepVerifier {
  return (line) => {
    if (line.from.length > 0) return 'the rule takes no premises';
    const before = completedAt(claim, line.before);
    const after = completedAt(claim, line.after);
    if (before === undefined || after === undefined)
      return 'the line refers to a pending operation';
    if (line.by === 'version') return verifyVersionOrder(before, after, line);
    if (before !== after) return 'the line must refer to a single operation';
    switch (line.by) {
      case 'impossible':
        return isImpossible(after) ? undefined : 'the result of the operation is well formed';
      case 'twice':
        return verifyDuplicateVersion(claim, line, after);
      case 'too-many':
        return verifyVersionTooHigh(claim, after);
      case 'value':
        return verifyWrongValue(claim, line, after, initial);
      default:
        return 'there is no such rule';
    }
  };
}

function completedAt({ operations }: VersionsClaim, id: number): Completed | undefined {
  const operation = operations[id];
  return operation === undefined || operation.return === null ? undefined : operation;
}

/** Returns true if the operation changed the key. */
function isWrite({ input, output }: Completed): boolean {
  return input.kind === 'cas' ? output.value === true : input.kind !== 'get';
}

function isImpossible(operation: Completed): boolean {
  const { input, output } = operation;
  if (!Number.isSafeInteger(output.version) || output.version < 0) return true;
  if (isWrite(operation)) return output.version === 0;
  return typeof output.value !== 'boolean' ? input.kind === 'cas' : input.kind === 'get';
}

function verifyVersionOrder(
  before: Completed,
  after: Completed,
  { cites }: CertificateStep,
): string | undefined {
  if (cites.length > 0) return 'the rule takes no cited operations';
  const first = before.output.version;
  const second = after.output.version;
  if (first < second) return undefined;
  const isWriteThenRead = isWrite(before) && !isWrite(after);
  return first === second && isWriteThenRead ? undefined : 'the versions do not imply this order';
}

function verifyDuplicateVersion(
  claim: VersionsClaim,
  { after, cites }: CertificateStep,
  target: Completed,
): string | undefined {
  const [cited] = cites;
  const other = cited === undefined ? undefined : completedAt(claim, cited);
  if (other === undefined || cited === after)
    return 'the line must cite another completed operation';
  if (!isWrite(target) || !isWrite(other)) return 'both operations must be successful writes';
  return target.output.version === other.output.version
    ? undefined
    : 'the two writes created different versions';
}

/**
 * Verifies that there are too few writes to reach the version that `target` returned. Each version
 * requires a separate write.
 */
function verifyVersionTooHigh(
  { operations, ids }: VersionsClaim,
  target: Completed,
): string | undefined {
  let possibleWrites = 0;
  for (let i = 0; i < ids.length; i++) {
    const operation = item(operations, item(ids, i));
    if (operation.return === null) possibleWrites += operation.input.kind === 'get' ? 0 : 1;
    else if (isWrite(operation) && operation.output.version <= target.output.version)
      possibleWrites++;
  }
  return possibleWrites < target.output.version
    ? undefined
    : 'there are enough writes to reach this version';
}

function verifyWrongValue(
  claim: VersionsClaim,
  { cites }: CertificateStep,
  operation: Completed,
  initial: string | null,
): string | undefined {
  const [first, ...others] = cites.map((id) => completedAt(claim, id));
  const baseState = first === undefined ? undefined : revealedState(first);
  const appends = baseState === undefined ? cites.map((id) => completedAt(claim, id)) : others;
  let { value, version }: Versioned = baseState ?? { value: initial, version: 0 };
  for (const append of appends) {
    if (append?.input.kind !== 'append') return 'a cited operation is not a completed append';
    if (append.output.version !== version + 1)
      return 'the versions of the cited appends are not consecutive';
    value = (value ?? '') + append.input.value;
    version++;
  }
  const { input, output } = operation;
  if (input.kind === 'get' && output.version === version) {
    return output.value === value ? 'the get returned the correct value' : undefined;
  }
  if (input.kind !== 'cas') return 'the operation did not observe the cited version';
  const observedVersion = output.value === true ? output.version - 1 : output.version;
  if (observedVersion !== version) return 'the operation did not observe the cited version';
  return (input.from === value) === output.value
    ? 'the cas returned the correct result'
    : undefined;
}

/** Returns the value and version that an operation reveals by itself, if any. */
function revealedState({ input, output }: Completed): Versioned | undefined {
  const { version } = output;
  switch (input.kind) {
    case 'get':
      return typeof output.value === 'boolean' ? undefined : { value: output.value, version };
    case 'put':
      return { value: input.value, version };
    case 'delete':
      return { value: null, version };
    case 'cas':
      return output.value === true ? { value: input.to, version } : undefined;
    case 'append':
      return undefined;
  }
}
