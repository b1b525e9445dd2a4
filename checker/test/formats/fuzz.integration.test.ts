/**
 * Fuzzes the history readers. Any input must produce a verdict or a validation error, and a
 * `FormatError` must point inside the input.
 */

// @module-tag sampled

import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { AmbiguityError, checkable, FormatError } from '../../src/formats/index.ts';
import { FORMATS } from '../../src/formats/history-file.ts';
import { InitialValueError } from '../../src/formats/verdict/checkable.ts';
import { MODEL_NAMES } from '../../src/formats/history-file.ts';
import { readHistory } from '../../src/formats/index.ts';
import type { FormatName } from '../../src/formats/history-file.ts';
import type { ReadOptions } from '../../src/formats/index.ts';
import { checkOperations, HistoryError } from '../../src/index.ts';
import { recordedDir, recordedText } from '../recorded.ts';
import { sampleOf } from '../../../test/support/runs.ts';

const SAMPLES: Readonly<Record<FormatName, string>> = {
  'jepsen-edn': `; two writes
[{:process 0, :type :invoke, :f :write, :value 1, :time 10}
 {:process :nemesis, :type :info, :f :start, :value #{:n1 "n\\"2"}}
 #jepsen.history.Op{:process 1, :type :invoke, :f :cas, :value [1 2]}
 {:process 0, :type :ok, :f :write, :value 1} {:process 1, :type :fail, :f :cas, :value [1 2] :error [22 "no"]}
 {:process 2, :type :invoke, :f :read, :value nil} {:process 2, :type :ok, :f :read, :value 1.5}]`,
  maelstrom: `{:index 0, :process 0, :type :invoke, :f :write, :value [3 1]}
{:index 1, :process 0, :type :ok, :f :write, :value [3 1]}
{:index 2, :process 1, :type :invoke, :f :read, :value [3 nil]}
{:index 3, :process 1, :type :ok, :f :read, :value [3 1]}
{:index 4, :process 1, :type :invoke, :f :cas, :value [3 [1 4]]}
{:index 5, :process 1, :type :info, :f :cas, :value [3 [1 4]], :error :net-timeout}
`,
  'etcd-log': `INFO  jepsen.util - 0	:invoke	:write	4
INFO  jepsen.util - 1	:invoke	:cas	[4 3]
INFO  jepsen.core - nothing
INFO  jepsen.util - 0	:info	:write	:timed-out
INFO  jepsen.util - 1	:fail	:cas	[4 3]
`,
  'kv-text': `{:process 0, :type :invoke, :f :append, :key "4", :value "x 0 1 y"}
{:process 1, :type :invoke, :f :get, :key "4", :value nil}
{:process 0, :type :ok, :f :append, :key "4", :value "x 0 1 y"}
{:process 1, :type :ok, :f :get, :key "4", :value ""}
`,
  'lin-hist': `{"format":"lin-hist/1","model":"kv","clients":2}
[0,"put","k0","a",null,0,3]
[1,"get","k0",null,"a",1,2]
[1,"append","k0","b",null,4,null]
`,
  table: `client,op,key,value,start,end
1,put,x,a,0,3
2,get,x,a,1,2
2,put,x,b,4,
`,
  'etcd-report': `{"ClientId":0,"Input":{"Type":"txn","Txn":{"Conditions":[{"Key":"a","ExpectedRevision":0}],"OperationsOnSuccess":[{"Type":"put-operation","Put":{"Key":"a","Value":{"Value":"1","Hash":0},"LeaseID":0}}],"OperationsOnFailure":[]}},"Call":1,"Output":{"Txn":{"Failure":false,"Results":[{"KVs":null,"Count":0,"Deleted":0}]},"Revision":2,"Error":""},"Return":3}
{"ClientId":1,"Input":{"Type":"range","Range":{"Start":"a","End":"","Limit":0,"Revision":0}},"Call":2,"Output":{"Range":{"KVs":[{"Key":"a","Value":{"Value":"1","Hash":0},"ModRevision":2}],"Count":1},"Revision":2,"Error":""},"Return":5}
`,
  linlab: `{"format": "linlab/history@1", "events": [
  {"process":0,"type":"invoke","time":0,"input":{"kind":"put","key":"a","value":"1"}},
  {"process":1,"type":"invoke","time":1,"input":{"kind":"cas","key":"a","from":null,"to":"2"}},
  {"process":0,"type":"ok","time":2,"output":null}, {"process":1,"type":"info","time":3,"note":"timeout"}]}`,
  'jepsen-text': `0	:invoke	:txn	[[:r 1 nil] [:w 1 2]]
:nemesis	:info	:start	nil
0	:ok	:txn	[[:r 1 nil] [:w 1 2]]
1	:invoke	:txn	[[:r 1 nil] [:r 1 nil]]
1	:info	:txn	[[:r 1 nil] [:r 1 nil]]	[:timeout "no
answer"]
`,
  'jepsen-json': `{"history": [{"process":0,"type":"invoke","f":"enqueue","value":["a",1]},
{"process":"nemesis","type":"info","f":"start"}, {"process":0,"type":"ok","f":"enqueue","value":["a",1]},
{"process":1,"type":"invoke","f":"drain","value":["a",null]}, {"process":1,"type":"ok","f":"drain","value":["a",[1]]}]}`,
};

type Mutation = (text: string) => string;

const offsetAt = (text: string, fraction: number): number =>
  Math.floor(fraction * (text.length + 1));
const fragment = fc.oneof(
  fc.string({ unit: 'binary', maxLength: 4 }),
  fc.constantFrom(...'[](){}"\\:,#; \n\t0-', 'null', 'nil', '1e999', '99999999999999999999', ':ok'),
  fc.constantFrom('[['.repeat(600), '{"a":'.repeat(2000), '-1', '"__proto__"', ':info', '#_'),
);
const fraction = fc.double({ min: 0, max: 1, noNaN: true });
const mutation: fc.Arbitrary<Mutation> = fc.oneof(
  fraction.map(
    (end): Mutation =>
      (text) =>
        text.slice(0, offsetAt(text, end)),
  ),
  fc.tuple(fraction, fragment).map(
    ([from, insertion]): Mutation =>
      (text) =>
        text.slice(0, offsetAt(text, from)) + insertion + text.slice(offsetAt(text, from)),
  ),
  fc.tuple(fraction, fc.nat(8), fragment).map(
    ([from, length, insertion]): Mutation =>
      (text) =>
        text.slice(0, offsetAt(text, from)) + insertion + text.slice(offsetAt(text, from) + length),
  ),
  fc.tuple(fraction, fraction).map(([from, to]): Mutation => (text) => {
    const [a, b] = [Math.min(from, to), Math.max(from, to)];
    return text + text.slice(offsetAt(text, a), offsetAt(text, b));
  }),
);
const options: fc.Arbitrary<ReadOptions> = fc.record(
  {
    model: fc.constantFrom(...MODEL_NAMES),
    independent: fc.boolean(),
    nil: fc.constantFrom('absent', 'anything'),
    failures: fc.constantFrom('observed', 'ignored'),
    initial: fc.constantFrom(null, 1, 'a', [1], { x: 1 }),
  },
  { requiredKeys: [] },
);

/** Reads and checks `text`, and returns whether it was accepted. Rethrows unexpected errors. */
function tryCheck(text: string, readOptions: ReadOptions): 'read' | 'refused' {
  try {
    const { model, operations } = checkable(readHistory(text, 'x.txt', readOptions));
    checkOperations(model, operations, { maxStates: 500 });
    return 'read';
  } catch (error) {
    if (error instanceof AmbiguityError) return 'read';
    if (error instanceof FormatError) {
      const line = text.split('\n')[error.line - 1];
      expect(line).toBeDefined();
      expect(error.column).toBeGreaterThan(0);
      expect(error.column).toBeLessThanOrEqual((line ?? '').length + 1);
      expect(error.message.length).toBeLessThan(500);
    } else if (!(error instanceof HistoryError) && !(error instanceof InitialValueError))
      throw error;
    return 'refused';
  }
}

function fuzzSample(sample: string, base: ReadOptions, numRuns: number): Record<string, number> {
  const counts = { read: 0, refused: 0 };
  const mutationLists = fc.array(mutation, { minLength: 1, maxLength: 3 });
  fc.assert(
    fc.property(mutationLists, fc.option(options, { nil: {} }), (mutations, readOptions) => {
      const text = mutations.reduce((before, mutate) => mutate(before), sample);
      counts[tryCheck(text, { ...readOptions, ...base })]++;
    }),
    { numRuns },
  );
  return counts;
}

describe('fuzzed input', () => {
  it.each(sampleOf(FORMATS))('the %s reader does not crash on mutated samples', (format) => {
    expect(tryCheck(SAMPLES[format], {})).toBe('read');
    const { read = 0, refused = 0 } = fuzzSample(SAMPLES[format], { format }, 700);
    expect(read).toBeGreaterThan(10);
    expect(refused).toBeGreaterThan(100);
    fuzzSample(SAMPLES[format], {}, 100);
  });

  it.each(FORMATS)('the %s reader does not crash on random text', (format) => {
    fc.assert(
      fc.property(fc.string({ unit: 'binary', maxLength: 60 }), options, (text, readOptions) => {
        tryCheck(text, { ...readOptions, format });
      }),
    );
  });

  it.each([
    ['jepsen-edn', '{:process 0 :type :invoke :f :read :value nil} '],
    ['jepsen-edn', '"'],
    ['jepsen-edn', '#_'],
    ['etcd-log', 'INFO jepsen.util - 0 :'],
    ['lin-hist', '{"format":"lin-hist/1","model":"kv"}\n'],
    ['etcd-report', '{"'],
    ['linlab', '[{'],
  ] as const)('the %s reader does not crash on a megabyte of %j', (format, unit) => {
    tryCheck(unit.repeat(Math.ceil(1e6 / unit.length)), { format });
  });
});

const RECORDED_FILES = [
  'porcupine/etcd/etcd_040.log',
  'porcupine/kv/c01-bad.txt',
  'knossos/cas-register/bad/cas-failure.edn',
  'knossos/multi-register/good/multi-register.edn',
  'knossos/mutex/bad/etcd.edn',
  'synthetic/set-c10-10k-ok.jsonl.gz',
];

if (recordedDir === null) {
  describe('fuzzed third-party histories', () => {
    it.skip('skipped: no recorded histories', () => undefined);
  });
} else {
  const dir = recordedDir;
  describe('fuzzed third-party histories', () => {
    it.each(RECORDED_FILES)('the reader does not crash on mutations of %s', (file) => {
      fuzzSample(recordedText(dir, file).slice(0, 6000), {}, 200);
    });
  });
}
