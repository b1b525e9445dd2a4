/** Tests that no word inside a value or a remark decides a verdict. */

// @module-tag sampled

import { expect, it } from 'vitest';
import { createRandomInt } from '../generate/random.ts';
import type { RandomInt } from '../generate/random.ts';
import { runs } from '../../../test/support/runs.ts';
import { call, rows, table, verdictOf } from '../../../test/support/history-text.ts';

interface Step {
  readonly isWrite: boolean;
  readonly value: string;
  readonly type: 'ok' | 'info' | 'fail';
}

const PLAIN = ['v0', 'v1', 'v2', 'v3'];
const WORDS =
  'failed timeout ok done not-found missing empty error unknown mismatch ENOENT no'.split(' ');
const REMARKS = [...WORDS, '', '', '503', 'false', 'leader change', 'retried after a timeout'];
const SEEDS = Array.from({ length: runs(400) }, (_, seed) => seed);

/** Most reads return the last written value. The others return any, which may never be written. */
function generateSteps(seed: number, values: readonly string[]): Step[] {
  const random = createRandomInt(seed);
  let last = 0;
  return Array.from({ length: 5 }, (_, index): Step => {
    const isWrite = index === 0 || random(3) === 0;
    if (isWrite) last = random(3);
    const type = index === 0 ? 'ok' : ((['info', 'fail'] as const)[random(8)] ?? 'ok');
    const value = values[isWrite || random(3) > 0 ? last : random(4)] ?? '';
    return { isWrite, type, value: isWrite || type === 'ok' ? value : '' };
  });
}

function drawWords(random: RandomInt): string[] {
  const rest = [...WORDS];
  return PLAIN.flatMap(() => rest.splice(random(rest.length), 1));
}

type Writer = (steps: readonly Step[]) => string;
const nameOf = ({ isWrite }: Step): string => (isWrite ? 'write' : 'read');
const keyword = (value: string): string => (value === '' ? 'nil' : `:${value}`);

const csv =
  (column: string, cells: Record<Step['type'], string>, name = nameOf): Writer =>
  (steps) =>
    table(column, ...steps.map((step) => `${name(step)},x,${step.value},${cells[step.type]}`));

const events =
  (format: (process: number, type: string, f: string, value: string) => string): Writer =>
  (steps) =>
    steps
      .flatMap((step, process) => [
        format(process, 'invoke', nameOf(step), step.isWrite ? step.value : ''),
        format(process, step.type, nameOf(step), step.value),
      ])
      .join('\n');

const STATUSES = { ok: 'ok', info: 'unknown', fail: 'fail' };
const TABLES: Record<string, Writer> = {
  'a table with statuses': csv('status', STATUSES),
  'a table of a stack': csv('status', STATUSES, ({ isWrite }) => (isWrite ? 'push' : 'pop')),
  'a table with flags': csv('ok,err', { ok: 'true,', info: 'false,EOF', fail: 'false,EOF' }),
  'a table with errors': csv('err', { ok: '<nil>', info: 'timeout', fail: 'EOF' }),
};
const STATED: Record<string, Writer> = {
  ...TABLES,
  'a table whose writes return values': (steps) =>
    rows(
      ...steps.map((step) => ({
        op: nameOf(step),
        input: step.isWrite ? step.value : null,
        output: step.isWrite && step.type === 'ok' ? steps.at(-1)?.value : step.value,
        status: step.type,
      })),
    ),
  'lin-hist': (steps) =>
    [
      { format: 'lin-hist/1', model: 'register' },
      ...steps.map((step, i) => [
        i,
        nameOf(step),
        '',
        step.value,
        step.value,
        i,
        step.type === 'ok' ? i : null,
      ]),
    ]
      .map((line) => JSON.stringify(line))
      .join('\n'),
  'jepsen-edn': events(
    (p, type, f, value) => `{:process ${p} :type :${type} :f :${f} :value ${keyword(value)}}`,
  ),
  'jepsen-text': events((p, type, f, value) => `${p} :${type} :${f} ${keyword(value)}`),
  'etcd-log': events(
    (p, type, f, value) => `INFO jepsen.util - ${p} :${type} :${f} ${keyword(value)}`,
  ),
  'jepsen-json': events((process, type, f, value) => JSON.stringify({ process, type, f, value })),
  'jepsen-json with results': events((process, type, f, value) =>
    JSON.stringify({ process, type, f, [f === 'read' ? 'result' : 'value']: value }),
  ),
};

it.each(Object.entries(STATED))('renaming the values of %s keeps its verdict', (_, write) => {
  const seen = new Set<string>();
  for (const seed of SEEDS) {
    const expected = verdictOf(write(generateSteps(seed, PLAIN)));
    const renamed = write(generateSteps(seed, drawWords(createRandomInt(seed + 1))));
    expect(verdictOf(renamed), renamed).toBe(expected);
    seen.add(expected);
  }
  seen.delete('inconclusive');
  expect(seen).toEqual(new Set(['linearizable', 'violation']));
});

it.each(
  Object.entries({
    ...TABLES,
    'a table with empty errors': csv('err', { ok: '', info: 'timeout', fail: 'not found' }),
    'a table without outcomes': csv('node', { ok: 'n1', info: 'n1', fail: 'n1' }),
  }),
)('a column of remarks never turns a violation in %s into a pass', (_, write) => {
  const texts = SEEDS.map((seed) => write(generateSteps(seed, PLAIN)));
  const violations = texts.filter((text) => verdictOf(text) === 'violation');
  expect(violations).not.toEqual([]);
  const random = createRandomInt(1);
  for (const text of violations) {
    for (const column of ['note', 'reason', 'message']) {
      const remarked = text
        .split('\n')
        .map((line, index) => `${line},${index === 0 ? column : REMARKS[random(REMARKS.length)]}`)
        .join('\n');
      expect(['violation', 'ambiguous'], remarked).toContain(verdictOf(remarked));
    }
  }
});

it.each([
  ['node', 'aaaa,', 'bbbb,', 'bbaa,', 'violation'],
  ['node', 'queued,', 'done,', 'failed,', 'ambiguous'],
  ['error', 'queued,', 'done,', 'failed,', 'violation'],
  ['result', 'a,OK', 'b,OK', ',timeout', 'inconclusive'],
  ['result', 'a,OK', 'b,E7', ',E7', 'ambiguous'],
  ['result', 'a,OK', 'b,OK', 'failed,OK', 'violation'],
  ['applied', 'a,1', 'b,2', 'a,0', 'violation'],
  ['reason', 'a,', 'b,', 'a,leader change', 'ambiguous'],
  ['note', 'a,', 'b,', 'a,retried after a timeout', 'violation'],
  ['error', 'a,', 'b,', ',no record with this primary key', 'ambiguous'],
  ['error', 'a,', 'b,', ',ENOENT', 'ambiguous'],
  ['error', 'a,', 'b,the disk is full', 'a,', 'linearizable'],
  ['status', 'a,fulfilled', 'b,rejected', 'b,fulfilled', 'linearizable'],
  ['status', 'a,ok', 'b,rejected', 'b,ok', 'violation'],
  ['status,error', 'a,ok,', 'b,ok,', 'a,ok,timeout', 'violation'],
  ['status,error', 'a,ok,', 'b,ok,timeout', 'a,ok,', 'ambiguous'],
  ['status,result', 'a,ok,', 'b,fail,lost the leader', 'b,ok,', 'ambiguous'],
  ['status,reason', 'a,ok,', 'b,ok,timeout', 'a,ok,', 'violation'],
  ['status,reason', 'a,ok,', 'b,ok,', ',error,not found', 'violation'],
])(
  'with the columns %s, the puts %j and %j and the get %j are %s',
  (columns, first, second, get, verdict) => {
    expect(verdictOf(table(columns, `put,x,${first}`, `put,x,${second}`, `get,x,${get}`))).toBe(
      verdict,
    );
  },
);

it.each([
  ['status', 'not found,ok', 'violation'],
  ['error', 'not found,', 'ambiguous'],
  ['node', 'not found,', 'linearizable'],
  ['status', '-1,ok', 'violation'],
  ['node', '-1,', 'ambiguous'],
])(
  'with the column %s, the get %j of an absent key is %s until it is declared',
  (column, get, verdict) => {
    const text = table(column, `get,x,${get}`);
    expect(verdictOf(text)).toBe(verdict);
    expect(verdictOf(text, { outcomes: { 'not found': 'missing', '-1': 'missing' } })).toBe(
      'linearizable',
    );
    expect(verdictOf(text, { outcomes: { 'not found': 'ok', '-1': 'ok' } })).toBe('violation');
  },
);

it.each([
  call(0, 'write', '1') + call(1, 'read', 'nil', 'nil :error "404 Not Found"', 'info'),
  table('status,error', 'put,x,a,ok,', 'get,x,,unknown,404 Not Found'),
])('the error of the indeterminate read in %j is an observation only on request', (text) => {
  expect(verdictOf(text)).toBe('inconclusive');
  expect(verdictOf(text, { outcomes: { '404*': 'missing' } })).toBe('violation');
});

it('a successful cas without a result is ambiguous if its reason is a mismatch', () => {
  expect(verdictOf(table('old,status,reason', 'put,x,a,,ok,', 'cas,x,b,z,ok,mismatch'))).toBe(
    'ambiguous',
  );
});

it('a result that looks optional is data among plain results', () => {
  expect(verdictOf(table('status', 'put,x,a,ok', 'get,x,a,ok', 'get,x,Some(a),ok'))).toBe(
    'violation',
  );
});
