// Generates the reference of the outcome codes of `race` from the messages that it prints.

import type { Effect } from '../../checker/src/race/outcome/unchecked.ts';
import { CODES } from '../../checker/src/race/outcome/unchecked.ts';
import { MESSAGES } from '../../checker/src/race/report/unchecked.ts';
import { code, paragraphs, section, table } from './markdown.ts';

const EFFECTS: Record<Effect, string> = {
  fatal: 'The test is inconclusive, even with `allowInconclusive: true`.',
  gap: 'The test is inconclusive. `allowInconclusive: true` lets it pass.',
  question:
    'The test is inconclusive until it sets one of the options that the message gives, or `allowInconclusive: true`.',
  partial: 'The test passes with the verdict `partial`.',
  limit:
    'The verdict does not change, and `result.limits` lists the reason. With `compareData: true`, `unseen-writes` is a gap.',
  remark: 'The verdict does not change.',
};

const PLACEHOLDERS: Record<string, string> = {
  names: 'NAMES',
  first: 'METHOD',
  count: 'N',
  detail: 'DETAIL',
  ignore: '`ignore: [NAMES]`',
  writes: 'the service as `{ url, writes: [NAMES] }`',
};

const toSentence = (template: string): string =>
  template
    .replace(/\[(.+)\]/, '$1')
    .replaceAll(/\{(\w+)\}/g, (_, field: string) => PLACEHOLDERS[field] ?? field)
    .replace(/^[a-z]/, (letter) => letter.toUpperCase())
    .replace(/\.?$/, '.');

export const raceCodesPage = (): string =>
  paragraphs(
    '# Outcome codes of `race`',
    'A result and an `InconclusiveError` list the omitted checks in `unchecked`. Each entry has a `code`, a `message` and an `effect`. This page groups the codes by effect. See also the [race reference](race-reference.md).',
    ...(Object.keys(CODES) as Effect[]).map((effect) =>
      section(
        `## ${code(effect)}`,
        EFFECTS[effect],
        table(
          ['Code', 'Meaning', 'Remedy'],
          CODES[effect].map((name) => [code(name), ...MESSAGES[name].map(toSentence)]),
        ),
      ),
    ),
  );
