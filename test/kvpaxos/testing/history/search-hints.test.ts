// Tests that the search hints of the client model never decide a verdict.

// @module-tag slow
// @module-tag sampled

import fc from 'fast-check';
import { checkOperations, operationsOf, verifyWitness } from 'linlab/porcupine';
import { expect, test } from 'vitest';
import { SEARCH_MODES, searchHistory } from '../../../support/run-search.ts';
import { runs } from '../../../support/runs.ts';
import { ANOMALIES, constrain } from '../../../../src/kvpaxos/testing/history/check.ts';
import { clientModel } from '../../../../src/kvpaxos/testing/history/model.ts';
import type { ModelOperation } from '../../../../src/kvpaxos/testing/history/watches.ts';
import { joinWatches } from '../../../../src/kvpaxos/testing/history/watches.ts';
import { clientChecksFor } from '../../../../src/kvpaxos/testing/model-override.ts';
import { checkRun } from '../../../../src/lab/run/check-run.ts';
import type { RunOutcome } from '../../../../src/lab/run/outcome.ts';
import type { Draft } from './random-histories.ts';
import { CONTEXT, drafts, historyOf } from './random-histories.ts';
import type { StoreOutcome } from '../../../../src/kvpaxos/testing/store-scenario.ts';

/** Returns the verdict of a search without hints, and expects it from every search with them. */
function agreedVerdict(history: RunOutcome['history']): string {
  const recorded: ModelOperation[] = operationsOf(history as StoreOutcome['history']).map(
    (operation, origin) => ({
      ...operation,
      origin,
    }),
  );
  const joined = joinWatches(recorded);
  if ('problem' in joined) throw new Error(joined.problem);
  const operations = [...recorded, ...joined.operations].map((operation, process) => ({
    ...constrain(operation, history, CONTEXT, ANOMALIES),
    process,
  }));
  const model = clientModel(history, joined.watches);
  const { name, init, step } = model;
  const { verdict } = checkOperations({ name, init, step }, operations);
  for (const mode of SEARCH_MODES) {
    const result = searchHistory(model, operations, mode);
    expect(result.verdict, mode).toBe(verdict);
    if (result.verdict === 'linearizable')
      expect(verifyWitness(model, operations, result.witness), mode).toBeUndefined();
  }
  const checked = checkRun({ history, failures: [], ...clientChecksFor(history, CONTEXT) });
  expect(checked.verdict).toBe(verdict);
  return verdict;
}

const withoutMistake = (draft: Draft): Draft => ({ ...draft, mistake: 'none' });

test(
  'searches with and without hints accept every history of a correct store',
  { tags: 'search' },
  () => {
    const property = fc.property(drafts, (all) => {
      expect(agreedVerdict(historyOf(all.map(withoutMistake)))).toBe('linearizable');
    });
    fc.assert(property, { numRuns: runs(10_000) });
  },
);

test('a watch of a correct store omits a write that is called in the millisecond of its response', () => {
  const draft = {
    client: 0,
    beforeMs: 0,
    expiring: [],
    outcome: 'answered',
    mistake: 'none',
  } as const;
  const history = historyOf([
    { ...draft, input: { kind: 'watch-keys', prefix: '', forMs: 1 }, gapMs: 10, afterMs: 35 },
    { ...draft, input: { kind: 'put', key: 'x', value: 'a' }, gapMs: 35, afterMs: 0 },
  ]);
  expect(agreedVerdict(history)).toBe('linearizable');
});

test('searches with and without hints agree on the histories of a store that makes mistakes', () => {
  const numRuns = runs(10_000);
  let violations = 0;
  const property = fc.property(drafts, (all) => {
    if (agreedVerdict(historyOf(all)) === 'violation') violations++;
  });
  fc.assert(property, { numRuns });
  expect(violations).toBeGreaterThan(numRuns / 20);
});
