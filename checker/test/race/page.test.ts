/** Tests rendering a saved race failure as an HTML page. */

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { CachedStore, raceOf } from '../../examples/races/cache.ts';
import { parseRaceFile } from '../../src/page/race-file.ts';
import { runInProcess } from '../../../test/support/checker-cli.ts';
import { messageOf } from './message-of.ts';

const directory = mkdtempSync(join(tmpdir(), 'race-page-'));
const file = join(directory, 'a-b.json');
let message = '';

beforeAll(async () => {
  message = await messageOf(
    raceOf(CachedStore, { keep: directory, name: 'a < b', seed: 1, runs: 100 }),
  );
});
afterAll(() => rmSync(directory, { recursive: true }));

it('the `page` command printed in a failure message renders that failure as HTML', async () => {
  const [, command = ''] = /npx porcupine-ts (page .*)$/m.exec(message) ?? [];
  expect(await runInProcess(command.split(' '))).toMatchObject({ code: 0 });
  const html = readFileSync(join(directory, 'a-b.html'), 'utf8');
  expect(html).toContain('<h1>a &lt; b</h1>');
  expect(html).toMatch(/class="way answer" d="M[\d .]+L[\d .]+"/);
  expect(html).not.toContain('NaN');
});

it('links each response in the diagram to its request', () => {
  const { scene } = parseRaceFile(readFileSync(file, 'utf8'), file);
  const rows = scene?.rows ?? [];
  const responseIndex = rows.findIndex(({ text }) => /^db.get\(.*⇒ null$/.test(text));
  const request = rows[rows[responseIndex]?.since ?? -1];
  expect(request).toMatchObject({
    kind: 'question',
    client: rows[responseIndex]?.client,
    of: 'db',
  });
});

it('renders a failure file without a diagram as plain text', async () => {
  const { name, message, replay } = parseRaceFile(readFileSync(file, 'utf8'), file);
  const older = { format: 'porcupine-ts/race@1', name, again: replay, message };
  const path = join(directory, 'older.json');
  writeFileSync(path, JSON.stringify(older, null, 2));
  expect(await runInProcess(['page', path])).toMatchObject({ code: 0 });
  expect(readFileSync(join(directory, 'older.html'), 'utf8')).toContain('<pre>not linearizable');
});

it('the `page` and `check` commands suggest each other when given the wrong kind of file', async () => {
  expect(await runInProcess(['page', import.meta.filename])).toMatchObject({
    code: 254,
    stderr: expect.stringContaining('To render a history, use check --html') as string,
  });
  expect(await runInProcess(['check', file])).toMatchObject({
    code: 254,
    stderr: expect.stringContaining('porcupine-ts page') as string,
  });
});
