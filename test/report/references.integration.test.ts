// Pages beside pictures of how they are meant to look: references/NAME.png.

import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Pages } from './chromium.ts';
import { newPages } from './chromium.ts';
import { looksOtherwise, PICTURED } from './pictures.ts';
import { REFERENCE_PAGES } from './reference-pages.ts';
import { missing } from '../setup/prerequisites.ts';

const skipped = missing('chromium');

let pages: Pages;

describe.skipIf(skipped)('pages look as they are meant to', () => {
  beforeAll(async () => {
    pages = await newPages();
  });

  afterAll(async () => {
    await (pages as Pages | undefined)?.close();
  });

  it.each(REFERENCE_PAGES)('$name', async ({ name, make }) => {
    const { html, fragment } = await make();
    const page = await pages.open(html, fragment, PICTURED);
    expect(await looksOtherwise(name, page)).toBeNull();
    await page.context().close();
  });
});
