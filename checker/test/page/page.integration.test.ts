/** Tests the HTML of a history page and its behavior in Chromium. */

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { generate } from '../generate/generate.ts';
import { checkOperations, kvModel, models, registerModel } from '../../src/index.ts';
import type { KvInput, KvOutput, Operation } from '../../src/index.ts';
import { renderCoreDiagram } from '../../src/page/core-diagram.ts';
import { renderPage } from '../../src/page/index.ts';
import { clientSource } from '../../tools/page.mjs';
import { parseKv } from '../notation.ts';
import { missing } from '../../../test/support/prerequisites.ts';
import { closePages, isLeftOf, newPage } from '../../../test/support/chromium.ts';

const skipped = missing('chromium');

const STALE = parseKv('a: put x 1 [0,1]; a: put x 2 [2,3]; b: get x -> 1 [4,5]; c: put y 3 [0,9]');

async function pageOf(operations: readonly Operation<KvInput, KvOutput>[]): Promise<string> {
  const result = checkOperations(kvModel, operations);
  const explanation = {
    anomaly: 'stale-read',
    sentences: ['b read <1> & not 2.'],
    core: [0, 1, 2],
  };
  const explanationFields = result.verdict === 'violation' ? { explanation } : {};
  const partials =
    result.verdict === 'violation'
      ? [
          [0, 1],
          [0, 2],
        ]
      : [];
  return renderPage({
    title: 'a & b',
    model: kvModel,
    operations,
    result,
    partials,
    ...explanationFields,
  });
}

describe('history page HTML', () => {
  it('includes the verdict, explanation and core, and escapes user text', async () => {
    const html = await pageOf(STALE);
    expect(html).toContain('<title>violation: a &amp; b</title>');
    expect(html).toContain('Not linearizable');
    expect(html).toContain('b read &lt;1&gt; &amp; not 2.');
    expect(html).toContain('<a href="#op=2">get x -&gt; &quot;1&quot;</a>');
    expect(html).not.toMatch(/(src|href)="(https?:)?\/\//);
  });

  it('client-source.ts is up to date with the client directory', async () => {
    const source = new URL('../../src/page/client-source.ts', import.meta.url);
    expect(readFileSync(source, 'utf8')).toBe(await clientSource());
  });

  it('the page for 100,000 operations is smaller than 3 MB', async () => {
    const { operations } = generate('register-unique', { operations: 100_000, clients: 20 });
    const result = checkOperations(registerModel, operations.slice(0, 10));
    const html = await renderPage({ title: 'large', model: registerModel, operations, result });
    expect(html.length).toBeLessThan(3_000_000);
  });

  it('the core diagram has one bar per operation', () => {
    const diagram = renderCoreDiagram(kvModel, STALE, [0, 1, 2]);
    expect(diagram.match(/<rect/g)).toHaveLength(3);
    expect(diagram).toContain('put x &quot;2&quot;');
  });
});

describe.skipIf(skipped)('history page in a browser', () => {
  let directory: string;
  let pages = 0;
  const browserErrors: string[] = [];

  beforeAll(() => {
    directory = mkdtempSync(join(tmpdir(), 'porcupine-page-'));
  });

  afterAll(async () => {
    await closePages();
    rmSync(directory, { recursive: true, force: true });
  });

  async function open(html: string, fragment = '', width = 1200): Promise<Page> {
    const file = join(directory, `page-${String(++pages)}.html`);
    writeFileSync(file, html);
    const page = await newPage({ width });
    page.on('console', (message) => browserErrors.push(message.text()));
    page.on('pageerror', (error) => browserErrors.push(error.message));
    page.on('request', (request) => {
      if (!request.url().startsWith('file:'))
        browserErrors.push(`unexpected request for ${request.url()}`);
    });
    await page.goto(pathToFileURL(file).href + fragment);
    await page.waitForSelector('html[data-ready]');
    return page;
  }

  const details = (page: Page): Promise<string | null> => page.locator('#details').textContent();

  it('loads without errors and selects operations with the keyboard', async () => {
    browserErrors.length = 0;
    const page = await open(await pageOf(STALE));
    await page.locator('#timeline').focus();
    await page.keyboard.press('ArrowRight');
    expect(await details(page)).toContain('operation 0 of process');
    expect(page.url()).toMatch(/#op=0$/);
    await page.keyboard.press('ArrowRight');
    await page.keyboard.press('ArrowRight');
    expect(await details(page)).toContain('put x "2"');
    expect(await details(page)).toContain('one of the conflicting operations');
    await page.keyboard.press('Escape');
    expect(await details(page)).toBe('');
    expect(browserErrors).toEqual([]);
    await page.close();
  });

  it('selects the operation named by a URL fragment or a core link', async () => {
    const page = await open(await pageOf(STALE), '#op=1');
    expect(await details(page)).toContain('put x "2"');
    await page.locator('a[href="#op=2"]').click();
    await expect.poll(() => details(page)).toContain('get x -> "1"');
    await page.close();
  });

  /** Counts the timeline's pixel columns that contain the given theme color. */
  const countColumns = (page: Page, color: string): Promise<number> =>
    page.evaluate<number>(`(() => {
      const canvas = document.getElementById('timeline');
      const hex = getComputedStyle(document.documentElement).getPropertyValue('--${color}').trim();
      const wanted = [1, 3, 5].map((at) => parseInt(hex.slice(at, at + 2), 16));
      const { width, height } = canvas;
      const { data } = canvas.getContext('2d').getImageData(0, 0, width, height);
      const columns = new Set();
      for (let at = 0; at < data.length; at += 4)
        if (wanted.every((value, nth) => data[at + nth] === value)) columns.add((at / 4) % width);
      return columns.size;
    })()`);

  it('zooms to the conflict among 10,000 operations and shows details for a linked operation', async () => {
    const { operations } = generate('register-unique', { operations: 10_000, clients: 20 });
    const [last] = operations.flatMap((operation, id) =>
      id > 7000 && operation.return !== null && operation.input.kind === 'read' ? [id] : [],
    );
    if (last === undefined)
      throw new Error('the history has no completed read after operation 7000');
    const html = await renderPage({
      title: 'large',
      model: registerModel,
      operations,
      result: {
        verdict: 'violation',
        partition: '',
        operations: [0, last],
        certificate: null,
        states: 0,
      },
      explanation: { anomaly: 'stale-read', sentences: ['It is old.'], core: [0, last] },
      partials: [operations.map((_, id) => id)],
      faults: [{ name: 'partition', from: 0, to: null }],
    });
    const page = await open(html);
    expect(await page.locator('h1').textContent()).toBe('Not linearizable: stale read');
    expect(await countColumns(page, 'core')).toBeGreaterThan(90);
    expect(await countColumns(page, 'fault')).toBeGreaterThan(100);
    await page.locator('#fit').click();
    await expect.poll(() => countColumns(page, 'core')).toBeLessThan(10);
    // At this zoom level, the bars are too narrow to show linearization points.
    expect(await countColumns(page, 'point')).toBe(0);
    await page.locator(`a[href="#op=${String(last)}"]`).click();
    await expect.poll(() => countColumns(page, 'select')).toBeGreaterThan(90);
    expect(await details(page)).toContain('active faults: partition');
    await page.close();
  });

  it('searches operations and filters by partition', async () => {
    const page = await open(await pageOf(STALE));
    await page.locator('#search').fill('put');
    expect(await page.locator('#found').textContent()).toBe('3 found');
    await page.locator('#search').press('Enter');
    expect(await details(page)).toContain('put');
    await page.locator('#part').selectOption('y');
    await page.locator('#timeline').focus();
    await page.keyboard.press('ArrowRight');
    expect(await page.locator('#part option').count()).toBe(3);
    await page.close();
  });

  it('shows the conflict, or a linked operation, while another partition is selected', async () => {
    const page = await open(await pageOf(STALE));
    for (const control of ['#core', 'a[href="#op=2"]', 'a[href="#op=2"]']) {
      await page.locator('#part').selectOption('y');
      await page.locator(control).click();
      await expect.poll(() => page.locator('#part').inputValue()).toBe('');
    }
    await expect.poll(() => countColumns(page, 'core')).toBeGreaterThan(90);
    await page.close();
  });

  it('keeps a Hebrew key to the left of its value', async () => {
    const input = { kind: 'put', key: 'מפתח', value: 'ערך' } as const;
    const html = await pageOf(STALE.with(0, { ...STALE[0], input } as (typeof STALE)[0]));
    const page = await open(html);
    expect(await isLeftOf(page.locator('a[href="#op=0"]'), 'מפתח', 'ערך')).toBe(true);
    await page.close();
  });

  it('clicking an operation selects it', async () => {
    const page = await open(await pageOf(STALE.slice(0, 1)));
    const box = await page.locator('#timeline').boundingBox();
    await page.mouse.click((box?.x ?? 0) + 600, (box?.y ?? 0) + 36);
    await expect.poll(() => details(page)).toContain('put x "1"');
    await page.close();
  });

  it('does not overflow horizontally on a 380-pixel screen', async () => {
    const page = await open(await pageOf(STALE), '', 380);
    const width = await page.evaluate<number>('document.documentElement.scrollWidth');
    expect(width).toBeLessThanOrEqual(380);
    await page.close();
  });

  it('loads and zooms a linearization of 100,000 operations', { tags: 'search' }, async () => {
    const { operations } = generate('kv-100-keys', { operations: 100_000, clients: 20 });
    const witness = operations.map((_, id) => id);
    const result = { verdict: 'linearizable', witness, states: 0 } as const;
    browserErrors.length = 0;
    const page = await open(
      await renderPage({ title: 'large', model: models.kv, operations, result }),
    );
    await page.locator('#timeline').focus();
    for (let step = 0; step < 12; step++) await page.keyboard.press('+');
    await page.keyboard.press('ArrowRight');
    expect(await details(page)).toContain('operation 0 of process');
    expect(await details(page)).toContain('earliest linearization point');
    expect(browserErrors).toEqual([]);
    await page.close();
  });
});
