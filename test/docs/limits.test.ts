import { expect, test } from 'vitest';
import { withSmallLimits } from './limits.ts';
import { CODE_BLOCK, MANUAL, readPage } from '../support/markdown.ts';

test('a marker replaces whole limits in every command of its block', () => {
  const block = 'a --cases 100\nb --cases 1000\nc --cases 100 --time 5m\n';
  expect(withSmallLimits(block, 'test: --cases 100 => --cases 2; --time 5m => --time 1')).toBe(
    'a --cases 2\nb --cases 1000\nc --cases 2 --time 1\n',
  );
});

test.each([
  ['test: --cases 7 => --cases 2', 'does not occur'],
  ['test: --seed 1 => --cases 2', 'must replace limits'],
  ['test: --cases 100 => --cases 2 --faults none', 'must replace limits'],
])('the marker "%s" is refused', (marker, message) => {
  expect(() => withSmallLimits('run --seed 1 --cases 100', marker)).toThrow(message);
});

test('no documented command limits a search to fewer than 100 cases or 10 variations', () => {
  const tiny = /(?:--cases |plateau:)\d\d?(?![\d%])|--budget \d(?!\w)/;
  const commands = MANUAL.flatMap((page) =>
    [...readPage(page).matchAll(CODE_BLOCK)].flatMap(([, , language = '', text = '']) =>
      language.startsWith('sh') ? text.split('\n').map((line) => `${page}: ${line}`) : [],
    ),
  );
  expect(commands.length).toBeGreaterThan(100);
  expect(commands.filter((command) => tiny.test(command))).toEqual([]);
});
