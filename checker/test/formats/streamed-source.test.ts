/** Tests that chunk boundaries change neither a history nor an error. */

import { expect, it } from 'vitest';
import type { Source } from '../../src/formats/index.ts';
import { openSource, readSources } from '../../src/formats/index.ts';
import { positionAt } from '../../src/formats/format-error.ts';
import { readJson } from '../../src/text/json-parser.ts';

const VALUE = String.raw`"a \"}] long enough to span chunks \u00e9"`;
const events = (format: (type: string) => string): string[] => ['invoke', 'ok'].map(format);
const EDN = events(
  (type) => `{:process 0 :type :${type} :f :write :value ${VALUE}} ; {\n#_[1]`,
).join('');
const JSONS = events((type) => `{"process":0,"type":"${type}","f":"write","value":${VALUE}}`);

function outcomeOf(source: Source): unknown {
  try {
    return readSources([source]);
  } catch (error) {
    return String(error);
  }
}

it.each([
  ['EDN', EDN],
  ['an EDN vector', `[${EDN}]`],
  ['JSON Lines', JSONS.join('\n')],
  ['a JSON array', `[${JSONS.join(' ,\n')}]`],
  ['a JSON wrapper', `{"nodes":["a",1], "history" : [${JSONS.join(' ,\n')}],"seed":12}`],
  [
    'a linlab history',
    `{"events":[${events((type) => `{"process":0,"type":"${type}","time":1,"input":{"kind":"write","value":${VALUE}},"output":null}`).join()}],\n"format":"linlab/history@1"}`,
  ],
  ['history.txt', events((type) => `0 :${type} :write ${VALUE}\r\n`).join('')],
  ['an etcd log', events((type) => `INFO jepsen.util - 0 :${type} :write 1\n`).join('')],
  [
    'lin-hist',
    `{"format":"lin-hist/1","model":"register"}\n\n[0,"write","",9007199254740993,null,0,1]`,
  ],
  ['CSV', 'Run 7\r\nop,value,start,end\r\nwrite,"a ""quoted"" cell that has\ntwo lines",0,1\r\n'],
])('reads every prefix of %s in chunks as it does in one piece', (_, whole) => {
  expect(outcomeOf({ name: 'h', text: whole })).toMatchObject({ operations: [{ call: 0 }] });
  for (let length = 0; length <= whole.length; length++) {
    const text = whole.slice(0, length);
    const streamed = {
      name: 'h',
      text: '',
      head: text,
      chunks: () => text.match(new RegExp(`[^]{1,${1 + (length % 7)}}`, 'g')) ?? [],
      locate: (offset: number) => positionAt(text, offset),
    };
    expect(outcomeOf(streamed)).toEqual(outcomeOf({ name: 'h', text }));
  }
});

it('parses every prefix of a JSON text in chunks as it does in one piece', () => {
  const whole = ` {"a" : [-1.25e+10,false,${VALUE},{},[ ]],"b":12345678901234567890} x`;
  const parse = (text: Iterable<string>): unknown => {
    const result = readJson(text, { tracksOffsets: true });
    return 'offsets' in result ? { ...result, offsets: [...result.offsets.values()] } : result;
  };
  for (let length = 0; length <= whole.length; length++)
    expect(parse(whole.slice(0, length).split(''))).toEqual(parse(whole.slice(0, length)));
});

it('reads a first event of several megabytes as an event, and refuses a second list of events', () => {
  const notes = JSON.stringify([{ text: 'x'.repeat(2 ** 21) }]);
  const read = (text: string): unknown => outcomeOf({ name: 'h', text });
  expect(read(JSONS.join('').replace('"f"', `"notes":${notes},"f"`))).toMatchObject({
    operations: [{ return: 1 }],
  });
  expect(read(`{"a":[${JSONS.join()}],\n"b":${notes}}`)).toContain(
    'h:2:6: a second list of records',
  );
});

it('closes a large file after an error, and locates an event of an earlier chunk', () => {
  for (const [first, message] of [
    ['{:process 0 :type :ok :f :read}', 'h:2:3: ok event of process 0 without'],
    ['{:process 0 :type}', 'h:2:3: a map with a key'],
  ]) {
    let openFiles = 0;
    function* open(): Generator<string> {
      openFiles++;
      try {
        yield* [`\n  ${first}`, '\n'.repeat(2 ** 20), EDN];
      } finally {
        openFiles--;
      }
    }
    expect(outcomeOf(openSource('h', open))).toContain(message);
    expect(openFiles).toBe(0);
  }
});

it('blames a comment above JSON rows, and does not read them as CSV', () => {
  const text = '// run 7\n{"process":0,"op":"write","value":1,"start":0,"end":1}\n';
  expect(outcomeOf({ name: 'h', text })).toContain('h:1:1: "// run 7');
});
