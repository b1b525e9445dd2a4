/** Tests CSV files as spreadsheets save them. */

import { expect, it } from 'vitest';
import { readHistory } from '../../src/formats/index.ts';

const TABLE = 'client;op;value;start;end\n1;add;1.5;0.5;999\n2;read;1.5;1000.25;1200\n';
const read = (text: string) => readHistory(text, 'h.csv');

it.each([
  ['a padded title', `Export of run 7;;;;\n;;;;\n${TABLE}`],
  ['a title with column names and a quote', `Start, end, and "more\n${TABLE}`],
  ['comments', `# recorded on Monday\n${TABLE}# the end;;;;\n`],
  ['a sep line', `\ufeffsep=|\r\n${TABLE.replaceAll(';', '|')}`],
  ['decimal commas', TABLE.replaceAll('.', ',')],
  ['quoted decimal commas', TABLE.replaceAll(';', ',').replace(/(\d+)\.(\d+)/g, '"$1,$2"')],
  ['points between thousands', TABLE.replaceAll('.', ',').replace(/1(\d{3})/g, '1.$1')],
  ['commas between thousands', TABLE.replace(/1(\d{3})/g, '1,$1')],
])('reads a table with %s', (_, text) => {
  expect(read(text).operations).toEqual(read(TABLE).operations);
});

it('counts the skipped rows, and keeps a client whose name looks like a comment', () => {
  const { notes, operations } = read(`Run 7\n# draft\n${TABLE}#a;read;9;1300;1400`);
  expect(notes).toContainEqual({ count: 2, text: 'rows with a title or a comment, skipped' });
  expect(operations).toHaveLength(3);
});

it.each([
  ['0,write,a|b|c|d|e|f,1,2', 1],
  ['0,write,a;b;c;d;e,1,2', 1],
  ['#a,write,7,1,2', 1],
  ['op;value;start;end\nwrite;7;1.125;2', 1.125],
])('does not mistake %j for spreadsheet notation', (text, call) => {
  expect(read(text).operations).toMatchObject([{ call, return: 2 }]);
});

it('keeps the commas in the values of a register or a set', () => {
  expect(
    read('op;value;output;start;end\nadd;1,10;true;0;1\ncontains;1,1;true;2;3').operations[0]
      ?.input,
  ).toMatchObject({ element: '1,10' });
  expect(read('op;value;start;end\nwrite;1,10;0,5;1').operations).toMatchObject([
    { input: { value: '1,10' }, call: 0.5 },
  ]);
});

it.each([
  [`3;read;9;0;1\n${TABLE}`, 'h.csv:1:1: a row above the header'],
  ['Run 7\nop;value;start;end\nwrite;1;1;1,200', 'h.csv:3:1: the number "1,200", which may have'],
  [`read;9;0;1\n${TABLE}`, 'h.csv:1:1: a row above the header'],
  [`${TABLE}# a;"b\n3;read;9;0;1\n# c"`, 'h.csv:4:1: a row with 2 fields'],
  ['op;value;start;end\nwrite;1;1;1.200', 'the number "1.200", which may have'],
  [TABLE.replace('0.5', '0,5'), 'both decimal commas and decimal points'],
])('refuses %j', (text, message) => {
  expect(() => read(text)).toThrow(message);
});
