// The gate does not run the guides that start campaigns, so it checks that their commands still exist.

import { afterAll, expect, it } from 'vitest';
import { TEMPLATES } from '../../src/cli/arguments/templates.ts';
import { createCliHarness } from '../cli/cli-harness.ts';
import { commandsOf } from '../stored/manual.ts';
import { MANUAL, readPage } from '../support/markdown.ts';

const cli = createCliHarness();
afterAll(cli.clear);

const commands = MANUAL.flatMap((page) => commandsOf(readPage(page))).filter(
  ({ program }) => program === 'linlab',
);

const usesOf = (name: string) => commands.filter(({ words }) => words[0] === name);

it.each(['run', 'replay', 'maelstrom', 'mutants', 'merge', 'compare', 'report', 'tables', 'serve'])(
  'linlab %s has every flag that the manual passes to it',
  async (name) => {
    const { stdout } = await cli.run(name, '--help');
    const known: string[] = stdout.match(/(?<![\w-])--?[a-z][\w-]*/g) ?? [];
    const shown = usesOf(name).flatMap(({ flags }) => flags);
    expect(shown).not.toEqual([]);
    expect(shown.filter((flag) => !known.includes(flag))).toEqual([]);
  },
);

it('linlab init has every template that the manual names', () => {
  const shown = usesOf('init').flatMap(({ words }) => words[1]?.match(/^[a-z].*/) ?? []);
  expect(shown).not.toEqual([]);
  expect(shown.filter((name) => !(name in TEMPLATES))).toEqual([]);
});
