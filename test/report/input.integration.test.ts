// Tests the copy button, keyboard navigation and touch gestures of a report in Chromium.

// @module-tag search

import type { Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { renderRunReport } from '../../src/builtin/reports.ts';
import type { PageOptions, PageOpener } from '../support/chromium.ts';
import { createPageOpener } from '../support/chromium.ts';
import { simulateRecord, STALE_READ } from './records.ts';
import { createReportOptions } from './observed-runs.ts';
import { missing } from '../support/prerequisites.ts';

const isChromiumMissing = missing('chromium');

let pages: PageOpener;

async function open(fragment = '', options: PageOptions = {}): Promise<Page> {
  const extra = createReportOptions(STALE_READ, 'local-reads');
  return pages.open(
    await renderRunReport(simulateRecord(STALE_READ, 'local-reads'), extra),
    fragment,
    options,
  );
}

const COMMAND = 'npx linlab replay x.json';
const readSelection = (page: Page): Promise<string> =>
  page.evaluate<string>('String(getSelection())');

/** Returns the accessible label or text of the focused element. */
const readFocusedName = (page: Page): Promise<string> =>
  page.evaluate<string>(`(() => {
    const element = document.activeElement;
    const label = element.getAttribute('aria-label') ?? element.closest('label')?.innerText;
    return element === document.body ? '' : (label ?? element.innerText).trim();
  })()`);

/** Presses Tab until the element with this name has focus. */
async function tabTo(page: Page, name: string | RegExp): Promise<void> {
  const visitedNames: string[] = [];
  for (let index = 0; index < 120; index++) {
    await page.keyboard.press('Tab');
    const focusedName = await readFocusedName(page);
    if (typeof name === 'string' ? focusedName === name : name.test(focusedName)) return;
    visitedNames.push(focusedName);
  }
  throw new Error(
    `Tab never focused ${String(name)}. Focused elements: ${visitedNames.join(' | ')}`,
  );
}

/** A browser expression that lists the visible, enabled controls in document order. */
const FOCUSABLE_ELEMENTS = `[...document.querySelectorAll('a[href], button, input, select, summary, [tabindex="0"]')]
  .filter((element) => !element.disabled && element.checkVisibility({ visibilityProperty: true }))`;

/**
 * Simulates a pinch gesture on the diagram. `spans` lists successive finger distances in pixels.
 */
async function pinch(page: Page, spans: readonly number[]): Promise<void> {
  const top = "{ block: 'start', behavior: 'instant' }";
  await page.evaluate(`document.querySelector('#run-0 .plot').scrollIntoView(${top})`);
  const box = await page.locator('#run-0 .plot').boundingBox();
  const [x, y] = [(box?.x ?? 0) + (box?.width ?? 0) / 2, (box?.y ?? 0) + 120];
  const session = await page.context().newCDPSession(page);
  const fingers = (distance: number) => [
    { x: x - distance / 2, y, id: 0 },
    { x: x + distance / 2, y, id: 1 },
  ];
  const send = (type: 'touchStart' | 'touchMove' | 'touchEnd', distance: number | null) =>
    session.send('Input.dispatchTouchEvent', {
      type,
      touchPoints: distance === null ? [] : fingers(distance),
    });
  await send('touchStart', spans[0] ?? 0);
  for (const distance of spans.slice(1)) await send('touchMove', distance);
  await send('touchEnd', null);
}

const readTicks = (page: Page): Promise<number[]> =>
  page
    .locator('#run-0 .plot .tick-label')
    .evaluateAll((labels) => labels.map((label) => parseFloat(label.textContent)));

describe.skipIf(isChromiumMissing)('report input handling', () => {
  beforeAll(async () => {
    pages = await createPageOpener();
  });

  afterAll(async () => {
    await (pages as PageOpener | undefined)?.close();
  });

  it('copies the replay command when Copy is clicked', async () => {
    const page = await open('', { isolated: true });
    await page.context().grantPermissions(['clipboard-read', 'clipboard-write']);
    const button = page.getByRole('button', { name: 'Copy' });
    await button.click();
    await expect.poll(() => page.locator('button.copy').textContent()).toBe('Copied');
    expect(await page.evaluate<string>('navigator.clipboard.readText()')).toBe(COMMAND);
    expect(await readSelection(page)).toBe(COMMAND);
    await page.close();
  });

  it('selects the command and suggests Ctrl+C when clipboard access is denied', async () => {
    const page = await open();
    await page.evaluate('navigator.clipboard.writeText = () => Promise.reject(new Error("no"))');
    await page.locator('button.copy').click();
    await expect.poll(() => page.locator('button.copy').textContent()).toBe('Press Ctrl+C');
    expect(await readSelection(page)).toBe(COMMAND);
    await page.close();
  });

  it('tabs through every control in document order with a visible focus outline', async () => {
    const page = await open();
    const controlCount = await page.evaluate<number>(
      `(window.usable = ${FOCUSABLE_ELEMENTS}).length`,
    );
    expect(controlCount).toBeGreaterThan(40);
    const focusOrder: number[] = [];
    for (let index = 0; index < controlCount; index++) {
      await page.keyboard.press('Tab');
      focusOrder.push(await page.evaluate<number>('usable.indexOf(document.activeElement)'));
      const outlineStyle = await page.evaluate<string>(
        'getComputedStyle(document.activeElement).outlineStyle',
      );
      expect(outlineStyle).not.toBe('none');
    }
    expect(focusOrder).toEqual(Array.from({ length: controlCount }, (_, index) => index));
    await page.close();
  });

  it('supports copying, searching, filtering, stepping and table links with only the keyboard', async () => {
    const page = await open('', { isolated: true });
    await page.context().grantPermissions(['clipboard-read', 'clipboard-write']);
    await tabTo(page, 'Copy');
    await page.keyboard.press('Enter');
    await expect.poll(() => page.locator('button.copy').textContent()).toBe('Copied');
    await tabTo(page, 'compress idle time');
    await page.keyboard.press('Space');
    await expect.poll(() => page.locator('#run-0 .plot .fold').count()).toBe(0);
    await tabTo(page, 'Find operations');
    await page.keyboard.press('Enter');
    await tabTo(page, 'Messages');
    await page.keyboard.press('Enter');
    await tabTo(page, 'Find operations');
    await page.keyboard.type('put');
    await page.keyboard.press('Enter');
    await expect.poll(() => page.locator('#run-0 .panel h3').textContent()).toContain('op 0');
    await tabTo(page, 'Messages to');
    await page.keyboard.type('r1');
    await expect.poll(() => page.url()).toContain('to=r1');
    await tabTo(page, /^Timeline of the run/);
    await page.keyboard.press('ArrowRight');
    await expect.poll(() => page.locator('#run-0 .plot .selected').count()).toBe(1);
    await tabTo(page, 'Next step');
    const stepLabel = await page.locator('#run-0 .place').textContent();
    await page.keyboard.press('Enter');
    await expect.poll(() => page.locator('#run-0 .place').textContent()).not.toBe(stepLabel);
    await tabTo(page, /^Faults/);
    await page.keyboard.press('Enter');
    await tabTo(page, '0');
    await page.keyboard.press('Enter');
    await expect.poll(() => page.url()).toContain('#fault=0');
    await page.close();
  });

  it('zooms the diagram instead of the page on a pinch gesture', async () => {
    const page = await open('', { width: 380, hasTouch: true });
    await page.getByLabel('Fit the whole diagram').first().click();
    await expect.poll(async () => (await readTicks(page))[0]).toBe(0);
    const initialTicks = await readTicks(page);
    await pinch(page, [60, 80, 110, 150, 200]);
    await expect.poll(() => page.url()).toMatch(/#view=[\d.]+-[\d.]+$/);
    const rangeMatch = /view=([\d.]+)-([\d.]+)/.exec(page.url()) ?? [];
    const visibleMs = Number(rangeMatch[2]) - Number(rangeMatch[1]);
    expect(visibleMs).toBeLessThan(414 / 2);
    expect(await readTicks(page)).not.toEqual(initialTicks);
    expect(await page.evaluate<number>('visualViewport.scale')).toBe(1);
    await pinch(page, [200, 120, 60, 30, 15]);
    await expect.poll(() => page.url()).toMatch(/#view=all$/);
    expect(await page.locator('#run-0 .plot .selected').count()).toBe(0);
    await page.close();
  });
});
