// Tests in Chromium that a report shows data as it is, and that its links and shortcuts keep working.

// @module-tag search

import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { renderRunReport } from '../../src/builtin/reports.ts';
import type { Scenario } from '../../src/lab/scenario/scenario.ts';
import { missing } from '../support/prerequisites.ts';
import { getPassingCampaign, renderCampaignWithFindings } from './campaigns.ts';
import type { PageOpener } from '../support/chromium.ts';
import { createPageOpener, isLeftOf } from '../support/chromium.ts';
import { simulateRecord, STALE_READ } from './records.ts';

const INITIAL = { keepInitialView: true, height: 600 };

let pages: PageOpener;

/** Opens the report of a read that misses the write of `value` to `key`. */
async function openStaleRead(key: string, value: string, command = 'npx linlab replay x.json') {
  const json = JSON.stringify(STALE_READ)
    .replaceAll('"x"', JSON.stringify(key))
    .replace('"2"', JSON.stringify(value));
  const record = simulateRecord(JSON.parse(json) as Scenario, 'local-reads');
  return pages.open(await renderRunReport(record, { command, version: '0' }), '', INITIAL);
}

describe.skipIf(missing('chromium'))('a report', () => {
  beforeAll(async () => {
    pages = await createPageOpener();
  });

  afterAll(async () => {
    await (pages as PageOpener | undefined)?.close();
  });

  it('keeps the backticks of a value in the summary and the story', async () => {
    const page = await openStaleRead('x', 'a`b`c');
    for (const part of ['.verdict .gist', '.sequence'])
      expect(await page.locator(part).textContent()).toContain('"a`b`c"');
  });

  it('keeps a Hebrew key to the left of its value, and adds nothing to a command', async () => {
    const command = 'npx linlab replay "מפתח"';
    const page = await openStaleRead('מפתח', 'ערך', command);
    const hasText = /מפתח.*ערך/;
    for (const part of ['.verdict .gist', '.sequence td', '.plot text'])
      expect(await isLeftOf(page.locator(part, { hasText }).first(), 'מפתח', 'ערך'), part).toBe(
        true,
      );
    expect(await page.locator('.command code').textContent()).toBe(command);
  });

  it('flags all conflicting operations in the initial timeline', async () => {
    const page = await openStaleRead('x', '2');
    expect(await page.locator('#run-0 .plot .bar.conflict').count()).toBe(3);
  });

  it('scrolls to the timeline each time that a row of the story is selected', async () => {
    const page = await openStaleRead('x', '2');
    const row = page.locator('.sequence .decisive td:last-child').last();
    const isShown = async (): Promise<boolean> =>
      ((await page.locator('#run-0 .desk').boundingBox())?.y ?? Infinity) < 200;
    for (let click = 0; click < 3; click++) {
      await page.evaluate('scrollTo(0, 0)');
      expect(await isShown()).toBe(false);
      await row.click();
      await expect.poll(isShown).toBe(true);
    }
  });

  it('searches the finding that is in view', { tags: 'search' }, async () => {
    const html = await renderCampaignWithFindings(await getPassingCampaign(20, 1));
    const page = await pages.open(html, '', INITIAL);
    const [first, second] = [page.locator('.finding').first(), page.locator('.finding').last()];
    const search = async (finding: typeof first): Promise<void> => {
      await page.keyboard.press('/');
      expect(await finding.locator('input[type=search]:focus').count()).toBe(1);
      await page.evaluate('document.activeElement.blur()');
    };
    await second.locator('> summary').click();
    await second.locator('.desk').first().waitFor();
    await search(second);
    await first.locator('.sequence').evaluate((story) => story.scrollIntoView());
    await search(first);
    await second.locator('.sequence').evaluate((story) => story.scrollIntoView());
    await search(second);
    expect(pages.errors).toEqual([]);
  });
});
