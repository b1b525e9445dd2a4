/**
 * Tests that violations in third-party histories have a minimal core, which a separate check
 * confirms. The short test run covers every fifth file.
 */

// @module-tag sampled

import { describe, expect, it } from 'vitest';
import { checkable } from '../../src/formats/index.ts';
import { checkOperations, explain } from '../../src/index.ts';
import { expectedVerdicts, filesIn, recordedDir, recordedHistory } from '../recorded.ts';
import { runs } from '../../../test/support/runs.ts';
import { relax } from './verify-explanations.ts';

/** The number of non-linearizable histories in each directory. */
const VIOLATION_COUNTS = {
  'porcupine/etcd': 79,
  'porcupine/kv': 3,
  'knossos/cas-register/bad': 7,
  'knossos/mutex/bad': 1,
  synthetic: 45,
};

/**
 * A violation without a specific anomaly name is readable only if it has at most this many
 * operations.
 */
const MAX_UNNAMED_OPERATIONS = 6;

function verifyCore(dir: string, file: string): string {
  const { model, operations } = checkable(recordedHistory(dir, file));
  const explanation = explain(model, operations);
  if (explanation.verdict !== 'violation') return explanation.verdict;
  const { core, closeUp, minimal, anomaly } = explanation;
  const coreIds = new Set(core);
  const kept = operations.map((operation, id) => (coreIds.has(id) ? operation : relax(operation)));
  if (checkOperations(model, kept).verdict !== 'violation') return 'the core is not a violation';
  if (!minimal) return 'the core is not minimal';
  const isReadable =
    anomaly !== 'non-linearizable' || (closeUp ?? core).length <= MAX_UNNAMED_OPERATIONS;
  return isReadable ? 'explained' : `${core.length} operations without a named anomaly`;
}

if (recordedDir === null) {
  describe('recorded histories', () => {
    it.skip('skipped: no recorded histories', () => undefined);
  });
} else {
  const dir = recordedDir;
  const etcd = new Set(
    [...expectedVerdicts(dir, 'porcupine/expected.tsv', 'verdict')].flatMap(([name, verdict]) =>
      verdict === 'illegal' ? [`porcupine/etcd/${name}`] : [],
    ),
  );
  describe.each(Object.entries(VIOLATION_COUNTS))(
    'cores of recorded histories: %s',
    (directory, count) => {
      const files = filesIn(dir, directory).filter(
        (file) => etcd.has(file) || /[/-]bad[/.]/.test(file),
      );
      it('the directory has the expected number of violations', () =>
        expect(files).toHaveLength(count));
      const sample = files.filter((_, nth) => nth % 5 < runs(5));
      it.each(sample)('finds a minimal, readable core for %s', (file) =>
        expect(verifyCore(dir, file)).toBe('explained'),
      );
    },
  );
}
