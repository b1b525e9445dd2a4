/** Tests CSV and JSON tables, and the `rename` option. */

import { describe, expect, it } from 'vitest';
import { checkable, readHistory } from '../../src/formats/index.ts';
import { parseRename } from '../../src/formats/operations/rename.ts';
import type { ReadOptions } from '../../src/formats/index.ts';
import { checkOperations } from '../../src/index.ts';

function check(text: string, options?: ReadOptions): string {
  const history = readHistory(text, 'h', options);
  const { model, operations } = checkable(history);
  return `${history.model} ${checkOperations(model, operations).verdict}`;
}

/** Each table is linearizable with the first value in place of `@`, but not with the second. */
const TABLES: readonly (readonly [
  name: string,
  model: string,
  good: string,
  bad: string,
  text: string,
])[] = [
  ['no header', 'kv', 'x', 'y', '7,put,a,x,1,2\n8,get,a,@,3,4\n'],
  ['no header and no key', 'register', '1', '', '0,write,1,1,2\n1,read,@,3,4'],
  [
    'a spreadsheet export',
    'kv',
    '"a;""b""\r\nc"',
    'a',
    '\ufeffEnd Time;Value;Client ID;KEY;Operation;start_ms\r\n\r\n2;"a;""b""\r\nc";c1;k;PUT;1\r\n;;;;;\r\n4;@;c2;k;GET;3\r\n',
  ],
  [
    'tabs and an unknown outcome',
    'kv',
    'x',
    'y',
    'op\tkey\tvalue\tcall\treturn\nput\tk\tx\t1\t\nget\tk\t\t2\t3\nget\tk\t@\t4\t5',
  ],
  [
    'ISO nanoseconds',
    'register',
    '1',
    '2',
    'op,value,start,end\nwrite,1,2024-05-01T12:00:00Z,2024-05-01T14:00:00.000000001+02:00\nread,,2024-05-01 12:00:00.00000000@Z,2024-05-01T12:00:01Z',
  ],
  [
    'nanoseconds since 1970',
    'register',
    '1',
    '2',
    'op,value,start,end\nwrite,1,1700000000000000000,1700000000000000001\nread,,170000000000000000@,1700000000000000009',
  ],
  [
    'long decimal times',
    'register',
    '1',
    '2',
    'op,value,start,end\nwrite,1,1700000000.5,1700000000.500000001\nread,,1700000000.50000000@,1700000001',
  ],
  [
    'a status column',
    'register',
    'timeout',
    'fail',
    'op,value,status,start,end\nwrite,1,@,1,2\nread,1,ok,3,4',
  ],
  [
    'an outcome as the result',
    'kv',
    'timeout',
    'OK',
    'op,key,input,result,start,end\nput,k,x,@,1,2\nget,k,,NULL,3,4',
  ],
  [
    'cas columns',
    'kv',
    'false',
    'true',
    'op,key,old,new,output,start,end\ncas,k,,1,true,1,2\ncas,k,2,3,@,3,4',
  ],
  [
    'named registers',
    'kv',
    '1',
    '2',
    'op,register,value,t_start,t_end\nwrite,a,1,1,2\nwrite,b,2,3,4\nread,a,@,5,6',
  ],
  ['messages as values', 'queue', 'a', 'b', 'op,message,start,end\nenq,a,1,2\ndeq,@,3,4'],
  [
    'messages beside values',
    'register',
    'timeout',
    'not found',
    'op,message,value,status,t_start,start,end\nwrite,hi,1,ok,9,1,2\nread,@,,error,9,3,4',
  ],
  ['keyed queues', 'queue', 'q', 'r', 'op,key,value,start,end\nenq,q,1,1,2\ndeq,@,1,3,4'],
  ['a counter', 'counter', '2', '3', 'op,value,output,start,end\nadd,2,ok,1,2\nread,,@,3,4'],
  [
    'a bank',
    'bank',
    '5',
    '4',
    'op,from,to,amount,output,start,end\ntransfer,,a,5,,1,2\nread,,,,"{""a"":@}",3,4',
  ],
  [
    "Porcupine's names",
    'kv',
    'x',
    '',
    '[{"ClientId":0,"Input":{"op":"get","key":"k"},"Call":0,"Output":{"value":""},"Return":0},{"ClientId":0,"Input":{"op":"put","key":"k","value":"x"},"Call":1,"Output":{},"Return":2},\n{"ClientId":1,"Input":{"op":"get","key":"k"},"Call":3,"Output":{"value":"@"},"Return":4}]',
  ],
  [
    "Porcupine's names in JSON Lines",
    'kv',
    '1',
    '2',
    '{"ClientId":0,"Input":{"Type":"put","Key":1,"Value":1},"Call":1,"Return":2}\n{"ClientId":1,"Input":{"Type":"get","Key":1},"Call":3,"Output":@,"Return":4}',
  ],
  [
    'flat JSON Lines',
    'register',
    'null',
    '2',
    '\ufeff{"process":0,"type":"write","value":1,"start":1,"end":@}\n\n{"process":1,"type":"read","value":null,"start":3,"end":4}',
  ],
  [
    'transactions',
    'multi-register',
    '1',
    '2',
    '{"op":"txn","input":[["w","x",1]],"start":1,"end":2}\n{"op":"txn","input":[["r","x",null]],"output":[["r","x",@]],"start":3,"end":4}',
  ],
];

describe('a table', () => {
  it.each(TABLES)('with %s gets the right verdicts', (_name, model, good, bad, text) => {
    expect(check(text.replace('@', good))).toBe(`${model} linearizable`);
    expect(check(text.replace('@', bad))).toBe(`${model} violation`);
  });

  it.each(['2024-02-28', '2024-02-29', '2023-02-28', '2023-12-31', '2024-07-31'])(
    'measures the time from %s to the next day as Date does',
    (day) => {
      const start = `${day}T23:59:59.5-05:30`;
      const end = new Date(Date.parse(start) + 1234).toISOString();
      const { operations } = readHistory(`0,write,1,${start},${end}`, 'h');
      expect(operations).toMatchObject([{ call: 0, return: 1_234_000_000 }]);
    },
  );

  it.each([
    ['op,value,start,end\nwrite,1,1,2\nread,1,3', /h:3:1: a row with 3 fields; expected 4/],
    ['op,value,start,end\nwrite,"1,1,2', /h:2:7: a malformed quoted field/],
    [
      'op,value,start,end\nwrite,1,noon,2',
      /h:2:1: the start time "noon"; expected a number, or an ISO/,
    ],
    ['op,value,start,end\nwrite,1,,2', /h:2:1: the start time ""/],
    ['op,value,start,end\nwrite,1,5,0', /h:2:1: an end time before the start time; .* empty one/],
    ['op,value,start,end\nwrite,1,5,2024-05-01T12:00:00Z', /h:2:1: .* like the first time/],
    ['op,value,start,duration\nwrite,1,1,2', /without the column "end"/],
    ['op,payload,start,end\nread,1,1,2', /without the column "output"/],
    ['op,value,val,start,end\nread,1,1,1,2', /h:2:1: a second column for the value/],
    [
      'op,value,start_s,end_millis\nwrite,1,1,2000',
      /different units, "start_s" and "end_millis"; expected one/,
    ],
    ['{"op":"write","value":1,"callMs":1,"return_µs":2000}', /different units/],
    [
      '{"op":"write","value":1,"call":1,"return":9223372036854775807}',
      /time "9223372036854775807".*empty end time/,
    ],
    ['op,value,start,end\nfetch,1,1,2', /h:2:1: .*--rename/],
  ])('is rejected with a line and a remedy: %j', (text, message) => {
    expect(() => readHistory(text, 'h')).toThrow(message);
  });
});

it('a table with deeply nested JSON in a cell is rejected with its line', () => {
  const text = `op,value,start,end\nwrite,${'['.repeat(20_000)}${']'.repeat(20_000)},0,1`;
  expect(() => readHistory(text, 'h')).toThrow(/h:2:1: .*1000 levels/);
});

describe('the clients of a table', () => {
  const read = (rows: string) => readHistory(`client,op,value,start_ms,end_millis\n${rows}`, 'h');

  it('are listed with their process numbers if they have names', () => {
    const { notes, operations } = read('web,write,1,5,6\n0,read,,1,2');
    expect(operations.map(({ process }) => process)).toEqual([1, 0]);
    expect(notes).toEqual([{ count: 1, text: 'assumption: process 0 is "web", 1 is "0"' }]);
  });

  it('raise a question if one overlaps its own completed operation', () => {
    expect(read('7,write,1,1,2000\n7,read,,3,4000').questions?.[0]?.subject).toMatch(
      /overlap, as at lines 2 and 3/,
    );
    expect(read('7,write,1,1,\n7,read,,3,4\n7,read,,3,3\n7,read,,4,5').questions).toBeUndefined();
  });
});

describe('the rename option', () => {
  it.each([
    '0,STORE,1,1,2\n1,fetch,2,3,4',
    '{"format":"lin-hist/1","model":"register"}\n[0,"store","",1,null,1,2]\n[0,"fetch","",null,2,3,4]',
    '{:process 0 :type :invoke :f :fetch} {:process 0 :type :ok :f :fetch :value 2}',
    '[{"process":0,"type":"invoke","f":"fetch"},{"process":0,"type":"ok","f":"fetch","value":2}]',
    '0 :invoke :fetch nil\n0 :ok :fetch 2',
  ])('maps the names in %j', (text) => {
    const rename = parseRename('fetch=get, :store=put');
    expect(check(text, { rename })).toBe('register violation');
  });

  it.each(['', 'a', 'a=', 'a=b=c', 'a=b,a=c'])('rejects the flag value %j', (text) => {
    expect(() => parseRename(text)).toThrow(RangeError);
  });
});
