import { expect, it } from 'vitest';
import * as formats from '../src/formats/index.ts';
import * as api from '../src/index.ts';
import { renderPage } from '../src/page/index.ts';
import { record } from '../src/record/index.ts';
import '../src/vitest/index.ts';

const { kvModel } = api;
const text = 'op,value,start,end\nwrite,1,0,1\n';
const sources = [{ name: 'h.csv', text }];
const history = formats.readSources(sources);
const checked = formats.checkFile(history, { sources });

/** Each row has a function, one of its options, and a call that passes the options to it. */
const CALLS: [string, string, (options: never) => unknown][] = [
  ['checkOperations', 'maxStates', (o) => api.checkOperations(kvModel, [], o)],
  ['checkOperationsAsync', 'maxMs', (o) => api.checkOperationsAsync(kvModel, [], o)],
  ['checkEvents', 'signal', (o) => api.checkEvents(kvModel, [], o)],
  ['partialLinearizations', 'maxStates', (o) => api.partialLinearizations(kvModel, [], o)],
  ['explain', 'formatTime', (o) => api.explain(kvModel, [], o)],
  ['checkSequential', 'sessionOf', (o) => api.checkSequential(kvModel, [], o)],
  ['checkSessionGuarantees', 'guarantees', (o) => api.checkSessionGuarantees([], o)],
  ['checkEventualSet', 'isFinal', (o) => api.checkEventualSet([], o)],
  ['checkEventualCounter', 'initial', (o) => api.checkEventualCounter([], o)],
  ['checkTransactions', 'isolation', (o) => api.checkTransactions([], o)],
  ['bank', 'initial', api.bank],
  ['casRegister', 'initial', api.casRegister],
  ['kv', 'initial', api.kv],
  ['multiRegister', 'initial', api.multiRegister],
  ['register', 'initial', api.register],
  ['swapRegister', 'initial', api.swapRegister],
  ['versionedKv', 'initial', api.versionedKv],
  ['semaphore', 'permits', api.semaphore],
  ['readHistory', 'initial', (o) => formats.readHistory(text, 'h.csv', o)],
  ['readSources', 'outcomes', (o) => formats.readSources(sources, o)],
  ['readTransactions', 'onNote', (o) => formats.readTransactions('', 'h.edn', o)],
  ['checkFile', 'limits', (o) => formats.checkFile(history, o)],
  ['checkFile: limits', 'maxMs', (limits) => formats.checkFile(history, { sources, limits })],
  ['readOptions', 'model', (readOptions) => formats.checkFile(history, { sources, readOptions })],
  ['explainFile', 'maxMs', (o) => formats.explainFile(history, checked, o)],
  ['reviewVerdict', 'check', (o) => formats.reviewVerdict(history, 'unknown', o)],
  ['record', 'hadNoEffect', (o) => record({}, o)],
  ['renderPage', 'warnings', renderPage],
  ['toBeLinearizable', 'strict', (o) => expect([]).toBeLinearizable(kvModel, o)],
];

it.each(CALLS)('%s rejects a misspelling of `%s`', async (owner, option, call) => {
  const typo = option.slice(0, -1);
  await expect(async () => call({ [typo]: 1 } as never)).rejects.toThrow(
    new TypeError(`${owner}: unknown option \`${typo}\`. Did you mean \`${option}\`?`),
  );
});

it('lists the valid options if none resembles the unknown one', () => {
  expect(() => api.explain(kvModel, [], { when: String } as object)).toThrow(
    /unknown option `when`. Valid options: .*\bformatTime\b/,
  );
});
