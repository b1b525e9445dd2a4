// Tests how the timeline presents the failures of mutants in Chromium.

// @module-tag sampled

// @module-tag search

import { readFileSync } from 'node:fs';
import type { Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Scenario } from '../../src/lab/scenario/scenario.ts';
import { renderRunReport } from '../../src/builtin/reports.ts';
import type { PageOptions, PageOpener } from '../support/chromium.ts';
import { createPageOpener } from '../support/chromium.ts';
import { memoize } from './memoize.ts';
import { simulateRecord } from './records.ts';
import { createReportOptions } from './observed-runs.ts';
import { missing } from '../support/prerequisites.ts';
import { deepOnly } from '../support/runs.ts';

const isChromiumMissing = missing('chromium');

let pages: PageOpener;

const renderCached = memoize((scenario: Scenario, mutant: string) =>
  renderRunReport(simulateRecord(scenario, mutant), createReportOptions(scenario, mutant)),
);

/** Opens the report of the stored scenario that exposes a mutant. */
async function open(mutant: string, fragment = '', options: PageOptions = {}): Promise<Page> {
  const file = new URL(`../../scenarios/mutants/${mutant}.json`, import.meta.url);
  const scenario = JSON.parse(readFileSync(file, 'utf8')) as Scenario;
  return pages.open(await renderCached(scenario, mutant), fragment, { width: 1400, ...options });
}

/** Returns how many pixels an element extends past the right edge of the diagram. */
const measureOverflow = (page: Page, selector: string): Promise<number> =>
  page.evaluate<number>(`(() => {
    const edge = document.querySelector('#run-0 .plot').getBoundingClientRect().right;
    return document.querySelector('#run-0 .plot ${selector}').getBoundingClientRect().right - edge;
  })()`);

describe.skipIf(isChromiumMissing)('failure timeline', () => {
  beforeAll(async () => {
    pages = await createPageOpener();
  });

  afterAll(async () => {
    await (pages as PageOpener | undefined)?.close();
  });

  it.each([
    ['local-reads', 'x is absent', 'r0 does not confirm that it is still the leader'],
    ...deepOnly(['no-dedup', 'x is "aa"', 'a retried request is executed again']),
  ] as const)(
    'tells the incorrect response in the top 900 px, and draws it with the violated rule (%s)',
    async (mutant, response, cause) => {
      for (const [width, height] of [
        [1440, 900],
        [1024, 900],
        [390, 844],
      ] as const) {
        const page = await open(mutant, '', { width, height, keepInitialView: true });
        const row = await page.locator('.sequence .decisive', { hasText: response }).boundingBox();
        expect((row?.y ?? Infinity) + (row?.height ?? 0)).toBeLessThan(900);
        expect(await page.locator('#run-0 .message.fatal').count()).toBe(1);
        expect(await page.locator('#run-0 .message-label.fatal').textContent()).toBe(response);
        // The label wraps on a phone.
        const labelLines = await page.locator('#run-0 .broken-name').allTextContents();
        expect(labelLines.join(' ')).toBe(cause);
        const initialCount = await page.locator('#run-0 .message').count();
        await page.getByRole('button', { name: 'All messages' }).first().click();
        await expect
          .poll(() => page.locator('#run-0 .message').count())
          .toBeGreaterThan(initialCount);
        await expect.poll(() => page.url()).toContain('#show=all');
        await page.close();
      }
    },
  );

  it('shows the full result of the conflicting operation and keeps the filters collapsed initially', async () => {
    const page = await open('local-reads');
    const label = page.locator('#run-0 .plot .operation', { hasText: 'get' });
    expect(await label.textContent()).toBe('get(x) = absent');
    expect(await measureOverflow(page, '.bar-label.outside')).toBeLessThanOrEqual(0);
    const filters = page.locator('#run-0 search');
    expect(
      await filters.evaluateAll((elements) => elements.map((element) => element.checkVisibility())),
    ).toEqual([false, false]);
    await page.keyboard.press('/');
    expect(await filters.first().isVisible()).toBe(true);
    await page.keyboard.press('?');
    expect(await page.locator('#run-0 .keys').innerText()).toContain('go to the failing step');
    await page.close();
  });

  it('following a link to a step scrolls to the diagram and step controls and enables keyboard shortcuts', async () => {
    const page = await open('local-reads');
    await page.locator('section.parting a.to-step').first().focus();
    await page.keyboard.press('Enter');
    const readTopOffsets = (): Promise<number[]> =>
      page.evaluate<number[]>(`['.stage', '.scrub', '.scene'].map((part) =>
        Math.round(document.querySelector('#run-0 ' + part).getBoundingClientRect().top))`);
    // The link is below the diagram, so the page must scroll up.
    await expect
      .poll(async () => Math.abs((await readTopOffsets())[0] ?? Infinity))
      .toBeLessThan(20);
    const [stage = -1, bar = -1, scene = Infinity] = await readTopOffsets();
    expect(stage).toBeGreaterThanOrEqual(0);
    expect(bar).toBeGreaterThan(stage);
    expect(scene).toBeLessThan(700);
    const stepLabel = page.locator('#run-0 .place');
    const before = await stepLabel.textContent();
    await page.keyboard.press(',');
    expect(await stepLabel.textContent()).not.toBe(before);
    expect((await readTopOffsets())[0]).toBe(stage);
    await page.close();
  });

  it('keeps the minimap visible and clickable when the page is scrolled to the replica states', async () => {
    const page = await open('local-reads');
    await page.locator('#run-0 .cards').evaluate((cards) => {
      cards.scrollIntoView({ block: 'start', behavior: 'instant' });
    });
    const minimap = page.locator('#run-0 .whole-run');
    const box = await minimap.boundingBox();
    expect(box?.y).toBeGreaterThanOrEqual(0);
    expect(box?.height).toBeGreaterThan(20);
    await minimap.click({ position: { x: 5, y: 10 } });
    await expect.poll(() => page.locator('#run-0 .place').textContent()).toMatch(/· 0 ms$/);
    await page.close();
  });

  it('marks acceptances that were not persisted and does not clip the violation label', async () => {
    const page = await open('volatile-acceptance');
    expect(await measureOverflow(page, '.broken-name')).toBeLessThanOrEqual(0);
    const markers = page.locator('#run-0 .plot .moment.unsaved');
    expect(await markers.count()).toBeGreaterThan(3);
    expect(await page.locator('#run-0 .signs').innerText()).toContain('not on disk');
    await page.close();
  });

  it('initially shows both the root cause and the violation, and points to an off-screen step', async () => {
    const page = await open('rounds-start-anew');
    const ticks = await page.locator('#run-0 .tick-label').allTextContents();
    const stepLabel = (await page.locator('#run-0 .place').textContent()) ?? '';
    const causeMs = Number(/· ([\d,]+) ms$/.exec(stepLabel)?.[1]?.replace(',', ''));
    const violationMs = Number(
      /^At (\d+) ms/m.exec(await page.locator('.verdict .gist').innerText())?.[1],
    );
    expect(parseFloat(ticks[0] ?? '')).toBeLessThan(causeMs);
    expect(parseFloat(ticks.at(-1) ?? '')).toBeGreaterThanOrEqual(violationMs);
    await page.close();
    const laterRangePage = await open('rounds-start-anew', '#step=1&view=900-1100');
    expect(await laterRangePage.locator('#run-0 .plot .edge-label').textContent()).toBe(
      '◀ step at 0 ms',
    );
    await laterRangePage.close();
  });

  it('labels the relevant messages in a crowded diagram and counts the hidden labels', async () => {
    const page = await open('old-acceptance-counts');
    expect(await page.locator('#run-0 .plot .message-label').count()).toBeGreaterThan(5);
    const status = await page.locator('#run-0 .timeline .status').textContent();
    expect(status).toMatch(/\d+ message labels are hidden/);
    expect(await page.locator('#run-0 .fault-label').allTextContents()).toContain(
      'drop accept r0→r1',
    );
    const legendMismatches = await page.evaluate<string[]>(`(() => {
      const kinds = ['promise', 'written', 'synced', 'decide', 'mark'];
      return kinds.filter((kind) => {
        const sign = document.querySelector('#run-0 .legend .key.' + kind);
        const isDrawn = document.querySelector('#run-0 .plot .moment.' + kind) !== null;
        return sign !== null && sign.parentElement.matches('.absent') === isDrawn;
      });
    })()`);
    expect(legendMismatches).toEqual([]);
    await page.close();
  });

  it('prints replica names without overlapping their start markers', async () => {
    const page = await open('local-reads');
    await page.emulateMedia({ media: 'print' });
    const isAboveMarker = await page.evaluate<boolean[]>(`(() => {
      const boxes = (kind) => [...document.querySelectorAll('#run-0 .plot ' + kind)]
        .map((element) => element.getBoundingClientRect());
      const names = boxes('.paper-name').slice(-3);
      return boxes('.moment.start').map(({ top }, nth) => names[nth].bottom <= top + 1);
    })()`);
    expect(isAboveMarker).toEqual([true, true, true]);
    await page.close();
  });
});
