/**
 * Compares verdicts on random histories with Porcupine, an independent checker written in Go. Set
 * `PORCUPINE` to the command that runs it. For Porcupine, a pending operation gets the latest
 * possible return time and a wildcard result.
 */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { linHistText } from '../../bench/peer-files.ts';
import { startPorcupine } from '../../bench/peers.ts';
import type { Peer } from '../../bench/peers.ts';
import { checkOperations } from '../../src/index.ts';
import type { Operation } from '../../src/index.ts';
import type { InputGenerator } from '../inputs.ts';
import { corruptHistory, generateHistory, simulateClients } from './random.ts';
import { seededRandom } from '../../../test/support/seeded-random.ts';
import { subjects } from './subjects.ts';
import type { HasKind, Subject } from './subjects.ts';
import { missing } from '../../../test/support/prerequisites.ts';

const command = process.env['PORCUPINE'] ?? '';

/** Porcupine's time limit per history. Histories that exceed it are not compared. */
const LIMIT_MS = 2000;
const SMALL_HISTORY_COUNT = 500;
const MEDIUM_HISTORY_COUNT = 100;

interface Comparison {
  readonly subject: string;
  /** The model name to write to the history file. */
  readonly model: string;
  readonly valueModes: readonly ('few' | 'unique')[];
  /** The operation kinds that the Go model supports. Default: all kinds. */
  readonly kinds?: readonly string[];
}

const comparisons: readonly Comparison[] = [
  { subject: 'register', model: 'register', valueModes: ['few', 'unique'] },
  { subject: 'cas-register', model: 'cas-register', valueModes: ['few', 'unique'] },
  {
    subject: 'kv with empty initial values',
    model: 'kv',
    valueModes: ['few', 'unique'],
    kinds: ['get', 'put', 'append'],
  },
  { subject: 'queue', model: 'queue', valueModes: ['few', 'unique'] },
  { subject: 'stack', model: 'stack', valueModes: ['few', 'unique'] },
  { subject: 'setall', model: 'setall', valueModes: ['few', 'unique'] },
  // These Go models treat "1" and 1 as equal and use -1 for an empty result, so only `unique`
  // inputs work.
  { subject: 'set', model: 'set', valueModes: ['unique'] },
  { subject: 'pqueue', model: 'pqueue', valueModes: ['unique'] },
];

function restrictToKinds<S, I extends HasKind>(
  input: InputGenerator<S, I>,
  kinds: readonly string[] | undefined,
): InputGenerator<S, I> {
  return (randomInt, serial, state) => {
    for (;;) {
      const generated = input(randomInt, serial, state);
      if (kinds === undefined || kinds.includes(generated.kind)) return generated;
    }
  };
}

/** Generates small histories and histories of 20 to 60 operations, both valid and corrupted. */
function generateHistories<S, T, I extends HasKind, O>(
  { spec, inputs }: Subject<S, T, I, O>,
  { valueModes: flavours, kinds }: Comparison,
): (readonly Operation<I, O>[])[] {
  return flavours.flatMap((valueMode, index) => {
    const randomInt = seededRandom(300 + index);
    const input = restrictToKinds<T, I>(inputs[valueMode], kinds);
    const small = Array.from({ length: SMALL_HISTORY_COUNT / flavours.length }, () =>
      generateHistory(spec, input, randomInt, 12),
    );
    const medium = Array.from({ length: MEDIUM_HISTORY_COUNT / flavours.length }, (_, n) => {
      const clients = 2 + (n % 4);
      const shape = { length: 20 + randomInt(40), clients, unanswered: (n % 2) * 15 };
      const run = simulateClients(spec, input, randomInt, shape);
      return n % 3 === 0 ? run : corruptHistory(run, randomInt, 2 * clients);
    });
    return [...small, ...medium];
  });
}

const PORCUPINE_VERDICTS = {
  linearizable: 'ok',
  violation: 'illegal',
  unknown: 'unknown',
} as const;

interface Tally {
  ok: number;
  illegal: number;
  pending: number;
  unknown: number;
}

async function compare<S, T, I extends HasKind, O>(
  subject: Subject<S, T, I, O>,
  comparison: Comparison,
  porcupine: Peer,
  file: string,
): Promise<Tally> {
  const tally: Tally = { ok: 0, illegal: 0, pending: 0, unknown: 0 };
  for (const operations of generateHistories(subject, comparison)) {
    writeFileSync(file, linHistText(comparison.model, operations));
    await porcupine.load(file);
    const { verdict } = await porcupine.check(LIMIT_MS);
    tally[verdict]++;
    if (verdict === 'unknown') continue;
    if (operations.some((operation) => operation.return === null)) tally.pending++;
    const actual = PORCUPINE_VERDICTS[checkOperations(subject.model, operations).verdict];
    if (actual !== verdict) {
      throw new Error(
        `Porcupine returned ${verdict}, but porcupine-ts returned ${actual}: ${JSON.stringify(operations)}`,
      );
    }
  }
  return tally;
}

describe.skipIf(missing('porcupine'))('comparison with Porcupine', () => {
  const directory = mkdtempSync(join(tmpdir(), 'porcupine-verdicts-'));
  let porcupine: Peer | undefined;
  beforeAll(() => {
    porcupine = startPorcupine(command);
  });
  afterAll(() => {
    porcupine?.end();
    rmSync(directory, { recursive: true, force: true });
  });

  it.each(comparisons)(
    'returns the same verdicts as Porcupine for $subject histories',
    async (comparison) => {
      const subject = subjects.find(({ name }) => name === comparison.subject);
      if (subject === undefined || porcupine === undefined)
        throw new Error('the model is unknown or Porcupine did not start');
      const peer = porcupine;
      const file = join(directory, 'history.jsonl');
      const tally = await subject.visit((typedSubject) =>
        compare(typedSubject, comparison, peer, file),
      );
      console.log(`${comparison.subject}: ${JSON.stringify(tally)}`);
      expect(tally.ok).toBeGreaterThan(SMALL_HISTORY_COUNT * 0.2);
      expect(tally.illegal).toBeGreaterThan(SMALL_HISTORY_COUNT * 0.1);
      expect(tally.pending).toBeGreaterThan(SMALL_HISTORY_COUNT * 0.3);
      expect(tally.unknown).toBeLessThan(MEDIUM_HISTORY_COUNT * 0.2);
    },
  );
});
