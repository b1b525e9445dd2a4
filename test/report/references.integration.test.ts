// Visual regression tests that compare report pages with the screenshots in references/.

import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { PageOpener } from '../support/chromium.ts';
import { createPageOpener } from '../support/chromium.ts';
import { compareWithReference, SCREENSHOT_OPTIONS } from './screenshots.ts';
import { REFERENCE_PAGES } from './reference-pages.ts';
import { missing } from '../support/prerequisites.ts';

const isChromiumMissing = missing('chromium');

let pages: PageOpener;

describe.skipIf(isChromiumMissing)('report appearance', () => {
  beforeAll(async () => {
    pages = await createPageOpener();
  });

  afterAll(async () => {
    await (pages as PageOpener | undefined)?.close();
  });

  it.each(REFERENCE_PAGES)('$name matches its reference screenshot', async ({ name, make }) => {
    const { html, fragment } = await make();
    const page = await pages.open(html, fragment, SCREENSHOT_OPTIONS);
    expect(await compareWithReference(name, page)).toBeNull();
    await page.close();
  });
});
