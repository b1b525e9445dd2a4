/**
 * Certificate rules for one key of the key-value model. They share no code with the monitor.
 *
 * If a value can be produced in only one way, counting pending operations, it identifies a write
 * sequence: the writes that produced it, with no other write in between. A successful cas extends
 * the sequence of the value that it matched.
 *
 * Lines that use the chain rules ('stage', 'block', 'initial') cite one list of operations per
 * chain, separated by `START`. A list begins with a completed operation. Each further entry is the
 * cas at the head of the sequence so far, and prepends the sequence that this cas matched. There
 * are two additional rules:
 *
 * - 'never-written': the writes cannot produce the value that the operation saw.
 * - 'torn': the two cited sequences give the same write different neighbors.
 *
 * Source: Gibbons & Korach, "Testing shared memories" (1997), for the order of chains. Write
 * sequences are original to this project.
 */

import type { Operation } from '../../history.ts';
import { item } from '../../base/ints.ts';
import type { KvInput, KvOutput } from '../../models/kv-operations.ts';
import { START } from '../certificate.ts';
import type { Claim, CertificateStepVerifier, CertificateStep } from '../certificate.ts';
import { INITIAL_CHAIN, chainRules } from './chains.ts';
import type { ChainPosition } from './chains.ts';

type KvClaim = Claim<KvInput, KvOutput>;

/**
 * Sentinel writer IDs for no possible writer and for several possible writers. `START` represents
 * the initial state.
 */
const NONE = -2;
const MANY = -3;

/** IDs of writes in the order in which they took effect, with no other write in between. */
type WriteSequence = readonly number[];

export function kvRules(claim: KvClaim, initial: string | null): CertificateStepVerifier {
  const facts = factsOf(claim, initial);
  return (line, premises) => {
    switch (line.by) {
      case 'never-written':
        return verifyNeverWritten(facts, line);
      case 'torn':
        return verifyTorn(facts, line);
      default:
        return verifyChainLine(facts, line, premises);
    }
  };
}

function verifyChainLine(
  facts: Facts,
  line: CertificateStep,
  premises: readonly CertificateStep[],
): string | undefined {
  const sequences = citedSequences(facts, line);
  if (sequences === undefined) return 'the cited operations do not identify a write sequence';
  const [first = [], second = []] = sequences;
  const inFirst = new Set(first);
  if (second.some((writer) => inFirst.has(writer)))
    return 'the two cited write sequences share an operation';
  const writerIndices = sequences.map(
    (sequence) => new Map(sequence.map((writer, index) => [writer, index] as const)),
  );
  const positionAfter = (writer: number, step: number): ChainPosition | undefined => {
    const index = writerIndices.findIndex((indices) => indices.has(writer));
    const stage = 2 * (writerIndices[index]?.get(writer) ?? 0) + step;
    if (index < 0) return undefined;
    return { chain: sequences[index]?.[0] === START ? INITIAL_CHAIN : index + 1, stage };
  };
  const readPositionOf = (id: number): ChainPosition | undefined =>
    positionAfter(observedSequence(facts, id)?.at(-1) ?? NONE, 1);
  const isGet = (id: number): boolean => facts.operations[id]?.input.kind === 'get';
  const positionOf = (id: number): ChainPosition | undefined =>
    isGet(id) ? readPositionOf(id) : positionAfter(id, 0);
  const expectedPositionOf = (id: number): ChainPosition | undefined =>
    isFailedCas(facts, id) ? readPositionOf(id) : undefined;
  return chainRules(positionOf, expectedPositionOf)({ ...line, cites: [] }, premises);
}

/** Returns true if the operation is a compare-and-set that returned false. */
function isFailedCas({ operations }: Facts, id: number): boolean {
  const operation = operations[id];
  if (operation === undefined || operation.return === null) return false;
  return operation.input.kind === 'cas' && operation.output === false;
}

/**
 * Returns the one or two write sequences that a line cites, or undefined if the citations are
 * invalid.
 */
function citedSequences(
  facts: Facts,
  { cites }: CertificateStep,
): readonly WriteSequence[] | undefined {
  const separator = cites.indexOf(START);
  const lists = separator < 0 ? [cites] : [cites.slice(0, separator), cites.slice(separator + 1)];
  const sequences: WriteSequence[] = [];
  for (const list of lists) {
    const sequence = buildSequence(facts, list);
    if (sequence === undefined) return undefined;
    sequences.push(sequence);
  }
  return sequences;
}

function buildSequence(facts: Facts, cites: readonly number[]): WriteSequence | undefined {
  const [first, ...others] = cites;
  if (first === undefined) return undefined;
  let sequence = sequenceUpTo(facts, first);
  // Collect the segments and join them once, so that a long chain of compare-and-sets takes linear
  // time.
  const segments: WriteSequence[] = [];
  for (const cas of others) {
    if (cas === START || sequence?.[0] !== cas) return undefined;
    if (inputOf(facts, cas).kind !== 'cas') return undefined;
    segments.push(sequence);
    sequence = observedSequence(facts, cas);
  }
  return sequence === undefined ? undefined : [sequence, ...segments.toReversed()].flat();
}

/**
 * Returns the writes that a completed operation observed, followed by the operation itself if it
 * changed the value.
 */
function sequenceUpTo(facts: Facts, id: number): WriteSequence | undefined {
  const operation = facts.operations[id];
  if (operation === undefined || operation.return === null) return undefined;
  const { input } = operation;
  switch (input.kind) {
    case 'get':
      return observedSequence(facts, id);
    case 'put':
    case 'delete':
      return [id];
    case 'append':
      return input.value === '' ? undefined : [id];
    case 'cas': {
      if (operation.output !== true) return undefined;
      const observedWrites = observedSequence(facts, id);
      return [...(observedWrites ?? []), id];
    }
  }
}

/**
 * Returns the write sequence that produces the value a get returned or a cas expected. Returns
 * undefined unless there is exactly one such sequence.
 */
function observedSequence(facts: Facts, id: number): WriteSequence | undefined {
  const value = observedValue(facts, id);
  if (value === undefined) return undefined;
  if (value === null) {
    const absenceCause = findAbsenceCause(facts, id);
    return absenceCause >= START ? [absenceCause] : undefined;
  }
  const { writers } = splitIntoWrites(facts, value);
  if (writerAt(writers, value.length) < START) return undefined;
  const sequence: number[] = [];
  let end = value.length;
  for (;;) {
    const writer = writerAt(writers, end);
    sequence.push(writer === NONE ? findAbsenceCause(facts, sequence.at(-1) ?? START) : writer);
    if (writer === NONE || writer === START) break;
    const input = inputOf(facts, writer);
    if (input.kind !== 'append') break;
    end -= input.value.length;
  }
  return sequence.toReversed();
}

function inputOf({ operations }: Facts, id: number): KvInput {
  return item(operations, id).input;
}

/**
 * Returns the ID of the delete that explains why operation `id` found the key absent, or `START` if
 * the initial state does. Returns `NONE` if nothing explains it, or `MANY` if the cause is
 * ambiguous. Of several candidates, those called too late or overwritten before the operation are
 * ruled out.
 */
function findAbsenceCause({ operations, ids, initial, absenceCause }: Facts, id: number): number {
  const operation = operations[id];
  if (absenceCause !== MANY || operation === undefined) return absenceCause;
  let lastWriteCall = -Infinity;
  for (let i = 0; i < ids.length; i++) {
    const other = item(operations, item(ids, i));
    if (isDefiniteWrite(other) && (other.return ?? Infinity) < operation.call) {
      lastWriteCall = Math.max(lastWriteCall, other.call);
    }
  }
  const candidates = initial === null && lastWriteCall === -Infinity ? [START] : [];
  for (let i = 0; i < ids.length; i++) {
    const other = item(operations, item(ids, i));
    if (other.input.kind !== 'delete' || other.call > (operation.return ?? Infinity)) continue;
    if ((other.return ?? Infinity) >= lastWriteCall) candidates.push(item(ids, i));
  }
  return candidates.length > 1 ? MANY : (candidates[0] ?? NONE);
}

/** Returns true if the operation definitely changed the value. */
function isDefiniteWrite({ input, ...rest }: Operation<KvInput, KvOutput>): boolean {
  if (rest.return === null) return false;
  switch (input.kind) {
    case 'get':
      return false;
    case 'put':
    case 'delete':
      return true;
    case 'append':
      return input.value !== '';
    case 'cas':
      return rest.output === true;
  }
}

/**
 * Returns the result of a get or the expected value of a cas, and undefined for other operations.
 */
function observedValue({ operations }: Facts, id: number): string | null | undefined {
  const operation = operations[id];
  if (operation?.input.kind === 'cas') return operation.input.from;
  if (operation?.input.kind !== 'get' || operation.return === null) return undefined;
  return typeof operation.output === 'boolean' ? undefined : operation.output;
}

function verifyNeverWritten(
  facts: Facts,
  { before, after, from, cites }: CertificateStep,
): string | undefined {
  if (before !== after || from.length > 0 || cites.length > 0)
    return 'the line must refer to a single operation, without premises or citations';
  const operation = facts.operations[before];
  if (operation === undefined || operation.return === null) return 'the operation did not complete';
  const { input, output } = operation;
  if (input.kind !== 'get' && !(input.kind === 'cas' && output === true))
    return 'the operation did not observe a value';
  const value = observedValue(facts, before);
  if (value === undefined) return undefined;
  if (value === null) {
    return findAbsenceCause(facts, before) === NONE ? undefined : 'the key could have been absent';
  }
  const writer = writerAt(splitIntoWrites(facts, value).writers, value.length);
  return writer === NONE ? undefined : 'the value could have been written';
}

function verifyTorn(facts: Facts, line: CertificateStep): string | undefined {
  if (line.before !== line.after || line.from.length > 0)
    return 'the line must refer to a single operation, without premises';
  const sequences = citedSequences(facts, line);
  if (sequences === undefined) return 'the cited operations do not identify a write sequence';
  const next = new Map<number, number>();
  const previous = new Map<number, number>();
  for (const sequence of sequences) {
    for (let i = 1; i < sequence.length; i++) {
      const first = item(sequence, i - 1);
      const second = item(sequence, i);
      if ((next.get(first) ?? second) !== second) return undefined;
      if ((previous.get(second) ?? first) !== first) return undefined;
      next.set(first, second);
      previous.set(second, first);
    }
  }
  return 'the cited write sequences are consistent with each other';
}

/**
 * Records which writes produced each part of a string: "ab" may come from put("a") and append("b").
 * `writers` maps an offset to the ID of the write whose text ends there, or to `START` (the initial
 * value) or `MANY` (ambiguous). It omits the offsets at which no write ends.
 */
interface Split {
  readonly text: string;
  readonly writers: ReadonlyMap<number, number>;
}

const writerAt = (writers: Split['writers'], offset: number): number => writers.get(offset) ?? NONE;

interface Facts {
  readonly operations: readonly Operation<KvInput, KvOutput>[];
  readonly ids: ArrayLike<number>;
  readonly initial: string | null;
  /**
   * Why the key can be absent: the ID of its only delete, `START` (it was initially absent), `NONE`
   * (it is never absent) or `MANY` (several possible causes).
   */
  readonly absenceCause: number;
  /** Writes that replace the whole value, as opposed to appending to it. */
  readonly overwrites: WriteIndex;
  readonly appends: WriteIndex;
  readonly splits: Split[];
}

interface WriteIndex {
  readonly writerByText: Map<string, number>;
  /**
   * Lengths of the written strings, keyed by first character. The empty string has the key `''`.
   */
  readonly lengths: Map<string, Set<number>>;
}

function factsOf({ operations, ids }: KvClaim, initial: string | null): Facts {
  const overwrites: WriteIndex = { writerByText: new Map(), lengths: new Map() };
  const appends: WriteIndex = { writerByText: new Map(), lengths: new Map() };
  let absenceCause = initial === null ? START : NONE;
  let hasEmptyAppend = false;
  if (initial !== null) indexWrite(overwrites, initial, START);
  for (let i = 0; i < ids.length; i++) {
    const id = item(ids, i);
    const operation = item(operations, id);
    const { input } = operation;
    if (input.kind === 'put') indexWrite(overwrites, input.value, id);
    if (input.kind === 'cas' && (operation.return === null || operation.output === true)) {
      indexWrite(overwrites, input.to, id);
    }
    if (input.kind === 'delete') absenceCause = absenceCause === NONE ? id : MANY;
    if (input.kind === 'append' && input.value === '') hasEmptyAppend = true;
    else if (input.kind === 'append') indexWrite(appends, input.value, id);
  }
  // Appending an empty string to an absent key may produce the value "".
  if (hasEmptyAppend && absenceCause !== NONE) indexWrite(overwrites, '', MANY);
  return { operations, ids, initial, absenceCause, overwrites, appends, splits: [] };
}

function indexWrite({ writerByText, lengths }: WriteIndex, text: string, id: number): void {
  writerByText.set(text, writerByText.has(text) ? MANY : id);
  const first = text.slice(0, 1);
  const existing = lengths.get(first);
  if (existing === undefined) lengths.set(first, new Set([text.length]));
  else existing.add(text.length);
}

function splitIntoWrites(facts: Facts, text: string): Split {
  const cached = facts.splits.find((entry) => entry.text.startsWith(text));
  if (cached !== undefined) return cached;
  const { absenceCause, overwrites, appends, splits } = facts;
  const writers = new Map<number, number>();
  let furthest = 0;
  const matchWrites = (
    index: WriteIndex,
    from: number,
    predecessorOf: (writer: number) => number,
  ): void => {
    for (const length of index.lengths.get(text.charAt(from)) ?? []) {
      const writer = index.writerByText.get(text.slice(from, from + length)) ?? NONE;
      if (writer === NONE || from + length > text.length) continue;
      const predecessor = predecessorOf(writer);
      if (predecessor === NONE) continue;
      const isUnique = !writers.has(from + length) && predecessor !== MANY;
      writers.set(from + length, isUnique ? writer : MANY);
      furthest = Math.max(furthest, from + length);
    }
  };
  matchWrites(overwrites, 0, () => START);
  const empty = text === '' ? undefined : overwrites.writerByText.get('');
  if (empty !== undefined) writers.set(0, empty);
  if (absenceCause !== NONE) matchWrites(appends, 0, (writer) => findAbsenceCause(facts, writer));
  for (let from = 0; from <= furthest && from < text.length; from++) {
    if (writers.has(from)) matchWrites(appends, from, () => writerAt(writers, from));
  }
  const result = { text, writers };
  splits.push(result);
  // Cache only the most recent splits, which is enough for repeated lookups.
  if (splits.length > 16) splits.shift();
  return result;
}
