// Compares campaign verdicts with those of Porcupine, an independent checker written in Go. Set
// PORCUPINE to the command that runs it. Its key-value model supports only get, put and append, so
// histories with other operations are skipped.

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { checkOperations, kvModel } from 'porcupine-ts';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { linHistText } from '../../../checker/bench/peer-files.ts';
import type { Peer } from '../../../checker/bench/peers.ts';
import { startPorcupine } from '../../../checker/bench/peers.ts';
import type { KvHistory } from './sampled-histories.ts';
import { historiesOf, CLIENT_VISIBLE_MUTANTS } from './sampled-histories.ts';
import { missing } from '../../support/prerequisites.ts';

const command = process.env['PORCUPINE'] ?? '';
const LIMIT_MS = 2000;
const CASES = 2000;
const PORCUPINE_VERDICTS = {
  linearizable: 'ok',
  violation: 'illegal',
  unknown: 'unknown',
} as const;

const SUPPORTED_KINDS: ReadonlySet<string> = new Set(['get', 'put', 'append']);

/**
 * Converts a history to Porcupine's model, in which an absent key reads as "". Returns null if an
 * operation is unsupported.
 */
function toPorcupineHistory(operations: KvHistory): KvHistory | null {
  if (operations.some(({ input: { kind } }) => !SUPPORTED_KINDS.has(kind))) return null;
  return operations.map((operation) =>
    operation.input.kind === 'get' && operation.return !== null && operation.output === null
      ? { ...operation, output: '' }
      : operation,
  );
}

describe.skipIf(missing('porcupine'))('comparison with Porcupine', () => {
  const folder = mkdtempSync(join(tmpdir(), 'campaigns-porcupine-'));
  const file = join(folder, 'history.jsonl');
  let porcupine: Peer | undefined;
  beforeAll(() => {
    porcupine = startPorcupine(command);
  });
  afterAll(() => {
    porcupine?.end();
    rmSync(folder, { recursive: true, force: true });
  });

  it.each(['kvpaxos', ...CLIENT_VISIBLE_MUTANTS])(
    'gives the same verdicts as Porcupine for histories of %s',
    async (name) => {
      const tally = { ok: 0, illegal: 0, unknown: 0 };
      for (const operations of historiesOf(name, CASES, 73)) {
        const history = toPorcupineHistory(operations);
        if (history === null) continue;
        writeFileSync(file, linHistText('kv', history));
        await porcupine?.load(file);
        const result = await porcupine?.check(LIMIT_MS);
        const verdict = result?.verdict ?? 'unknown';
        tally[verdict]++;
        if (verdict === 'unknown') continue;
        expect(PORCUPINE_VERDICTS[checkOperations(kvModel, operations).verdict]).toBe(verdict);
      }
      console.log(`${name}: ${JSON.stringify(tally)}`);
      expect(tally.ok).toBeGreaterThan(CASES / 100);
      if (name === 'kvpaxos') expect(tally.illegal).toBe(0);
    },
  );
});
