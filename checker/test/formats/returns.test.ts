/** Tests how the results of updates are read and checked. */

import { describe, expect, it } from 'vitest';
import { checkFile, explainFile, readSources } from '../../src/formats/index.ts';
import { writeHistory } from '../../src/formats/write.ts';
import type { ReadOptions } from '../../src/formats/index.ts';

/** Builds a table of sequential operations from rows of `op,key,input,output`. */
const table = (...rows: readonly string[]): string =>
  [
    'op,key,input,output,start,end',
    ...rows.map((row, at) => `${row},${2 * at},${2 * at + 1}`),
  ].join('\n');

/** Builds a Jepsen history of sequential operations from `f argument response`. */
const edn = (...operations: readonly string[]): string =>
  operations
    .map((operation) => {
      const [f, argument, ...response] = operation.split(' ');
      const event = (type: string, value = ''): string =>
        `{:process 0, :type :${type}, :f :${f}, :value ${value}}\n`;
      return event('invoke', argument) + event('ok', response.join(' '));
    })
    .join('');

function check(text: string, readOptions: ReadOptions = {}): ReturnType<typeof checkFile> {
  const history = readSources([{ name: 'history', text }], readOptions);
  return explainFile(history, checkFile(history, {}));
}

describe('the results of updates', () => {
  it.each([
    ['new totals', edn('inc nil 1', 'add 4 5', 'dec nil 4', 'read nil 4')],
    ['old totals', edn('inc nil 0', 'add 4 1', 'dec nil 5', 'read nil 4')],
    ['old totals in a table', table('add,,2,0', 'add,,3,2', 'read,,,5')],
    ["Jepsen's echo of an amount", edn('add 1 1', 'add 1 1', 'read nil 2')],
    ['previous values', table('put,x,a,', 'put,x,b,a', 'delete,x,,b', 'put,x,c,', 'get,x,,c')],
    ['previous values of a register', edn('write 1 nil', 'write 2 1', 'write 2 2', 'read nil 2')],
    ['values after an append', table('append,x,a,a', 'append,x,b,ab', 'get,x,,ab')],
    ['echoes of appends', table('append,x,a,a', 'append,x,b,b', 'get,x,,ab')],
    ['zero values of an unused field', table('put,x,a,0', 'put,x,0,0', 'put,x,b,0', 'get,x,,b')],
    ['row counts', table('put,x,1,1', 'put,x,2,1', 'put,x,3,1', 'get,x,,3')],
    ['versions', table('put,x,a,17', 'put,x,b,17', 'get,x,,b')],
    ['acknowledgements', table('put,x,a,OK', 'delete,x,,OK', 'delete,x,,OK', 'get,x,,')],
    ['counts of deleted keys', table('put,x,a,OK', 'delete,x,,1', 'delete,x,,0', 'get,x,,')],
    ['flags of a set', table('add,,a,true', 'add,,a,false', 'read,,,"[""a""]"')],
    ['lengths', table('enq,,a,1', 'enq,,b,2', 'deq,,,a', 'enq,,c,2', 'deq,,,b')],
    ['offsets', table('enq,,a,1', 'deq,,,a', 'enq,,b,2', 'deq,,,b')],
  ])('pass without an option if they are correct %s', (_, text) => {
    expect(check(text).result.verdict).toBe('linearizable');
  });

  it.each([
    ['a repeated total', 'new', edn('inc nil 1', 'inc nil 2', 'inc nil 2', 'read nil 3')],
    ['a total that may be the amount', 'new', edn('inc nil 1', 'inc nil 1', 'read nil 2')],
    ['a repeated old total', 'old', edn('inc nil 0', 'inc nil 0', 'read nil 2')],
    ['an output that repeats the amount', 'new', table('add,,2,2', 'add,,3,3', 'read,,,5')],
    ['a stale previous value', 'old', table('put,x,a,', 'put,x,b,a', 'put,x,c,a', 'get,x,,c')],
    [
      'a stale value of a register',
      'old',
      edn('write 1 nil', 'write 2 1', 'write 3 1', 'read nil 3'),
    ],
    ['a lost append', 'new', table('append,x,a,a', 'append,x,b,ab', 'append,x,c,ac', 'get,x,,abc')],
    ['a key deleted twice', 'old', table('put,x,a,OK', 'delete,x,,1', 'delete,x,,1', 'get,x,,')],
    ['a delete that misses its key', 'old', table('put,x,a,OK', 'delete,x,,0', 'get,x,,')],
    [
      'a delete that reports a missing key',
      'old',
      table('put,x,a,', 'delete,x,,not found', 'get,x,,'),
    ],
    ['an element added twice', 'old', table('add,,a,1', 'add,,a,1', 'read,,,"[""a""]"')],
    ['a wrong length of a queue', 'new', table('enq,,a,1', 'enq,,b,1', 'deq,,,a')],
    ['a wrong length of a stack', 'new', table('push,,a,1', 'push,,b,1', 'pop,,,b')],
    ['a wrong size of a priority queue', 'new', table('insert,,7,1', 'insert,,8,1', 'poll,,,7')],
    ['swaps that repeat their argument', 'old', edn('swap 1 1', 'swap 2 2', 'read nil 2')],
  ] as const)('leave %s undecided until --returns %s makes it a violation', (_, returns, text) => {
    const { result, sentences } = check(text);
    expect(result).toMatchObject({ verdict: 'unknown', cause: 'ambiguous' });
    expect(sentences.join()).toContain(`--returns ${returns}`);
    expect(check(text, { returns }).result.verdict).toBe('violation');
    expect(check(text, { returns: 'ignored' }).result.verdict).toBe('linearizable');
  });

  it.each([
    ['a table', table('inc,,,1', 'inc,,,2', 'inc,,,2')],
    ['a Jepsen history', edn('inc 1 [1 1]', 'inc 1 [1 1]')],
  ])('are a violation without an option if %s states a repeated total', (_, text) => {
    expect(check(text).result.verdict).toBe('violation');
  });

  it('may be old totals, although an update with an unknown outcome makes both meanings fit', () => {
    const text = 'op,output,start,end\ninc,,0,\ninc,1,1,2\nread,2,3,4\ninc,2,5,6';
    expect(check(text).result.verdict).toBe('linearizable');
  });

  it('stay unchecked with --returns if they are acknowledgements', () => {
    const text = table('put,x,a,OK', 'get,x,,a');
    expect(check(text, { returns: 'old' }).result.verdict).toBe('linearizable');
  });

  it('are checked atomically with the update', () => {
    const text = 'op,key,input,output,start,end\nput,x,a,,0,1\nput,x,b,a,2,5\nput,x,c,a,3,6';
    const { sentences, conflict } = check(text, { returns: 'old' });
    expect(conflict).toEqual([1, 2]);
    expect(sentences.join()).toContain('put x "c" -> "a"');
  });

  it('survive a conversion to lin-hist, and stop one to a format that would drop them', () => {
    const text = table('put,x,a,', 'put,x,b,a', 'put,x,c,a');
    const history = readSources([{ name: 'history', text }], { returns: 'old' });
    expect(check(writeHistory(history, 'lin-hist'), { returns: 'old' }).result.verdict).toBe(
      'violation',
    );
    expect(() => writeHistory(history, 'linlab')).toThrow('results of updates');
  });
});
