// Compares pages with the screenshots in references/. Update them with
// `npm run tool -- references`, and inspect each one before committing it.

import { existsSync, mkdirSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Page } from 'playwright-core';
import pixelmatch from 'pixelmatch';
import { PNG } from 'pngjs';
import type { PageOptions } from '../support/chromium.ts';

const shouldUpdate = process.env['LINLAB_REFERENCES'] === 'renew';
const REFERENCES_DIR = fileURLToPath(new URL('references', import.meta.url));

/**
 * Fixed fonts keep screenshots reproducible. Debian installs DejaVu as a dependency of Chromium.
 */
const FONTS = `*{font-family:"DejaVu Sans",sans-serif!important}
code,code *,pre,.number,svg text{font-family:"DejaVu Sans Mono",monospace!important}`;

/** These fields are masked because their values change between versions. */
const MASKED_FIELDS = ['Trace hash', 'Protocol version', 'linlab', 'Steps'];

/** At most `PIXELS_MAX` pixels may differ in any square of this size. Anti-aliasing is ignored. */
const WINDOW_PX = 64;
const PIXELS_MAX = 60;
const COLOR_THRESHOLD = 0.12;

async function takeScreenshot(page: Page): Promise<Buffer> {
  await page.addStyleTag({ content: FONTS });
  await page.evaluate('document.fonts.ready');
  // Changing the fonts shifts the layout, so scroll to the URL's target again.
  await page.evaluate('document.querySelector(":target")?.scrollIntoView()');
  const locateField = (name: string) =>
    page.locator('.facts div', { hasText: new RegExp(`^\\s*${name}`) });
  const mask = MASKED_FIELDS.map((name) => locateField(name).locator('dd'));
  return page.screenshot({ animations: 'disabled', caret: 'hide', mask, maskColor: '#bbbbbb' });
}

/** Describes how a screenshot differs from its reference. Returns null if they match. */
function describeMismatch(name: string, screenshot: Buffer): string | null {
  const reference = join(REFERENCES_DIR, `${name}.png`);
  if (!existsSync(reference))
    return `${reference} does not exist. Create it with: npm run tool -- references`;
  const [actual, expected] = [PNG.sync.read(screenshot), PNG.sync.read(readFileSync(reference))];
  const { width, height } = expected;
  if (actual.width !== width || actual.height !== height)
    return `The screenshot ${name} differs in size from its reference.`;
  const diff = new PNG({ width, height });
  const options = { threshold: COLOR_THRESHOLD, windowSize: WINDOW_PX };
  const differingPixels = pixelmatch(actual.data, expected.data, diff.data, width, height, options);
  if (differingPixels <= PIXELS_MAX) return null;
  const directory = mkdtempSync(join(tmpdir(), 'linlab-references-'));
  writeFileSync(join(directory, `${name}.png`), screenshot);
  writeFileSync(join(directory, `${name}.diff.png`), PNG.sync.write(diff));
  return `The page ${name} differs from ${reference} by up to ${String(differingPixels)} pixels
in a ${String(WINDOW_PX)} px square (limit: ${String(PIXELS_MAX)}). See:
  ${join(directory, `${name}.png`)}
  ${join(directory, `${name}.diff.png`)}
If the change is intended, run "npm run tool -- references", then inspect and commit the screenshots.
If every page differs, check that you use Debian's chromium-headless-shell and fonts-dejavu-core.`;
}

export const SCREENSHOT_OPTIONS: PageOptions = {
  width: 1100,
  height: 1560,
  bypassCSP: true,
  keepInitialView: true,
};

/**
 * Compares a page with its reference screenshot and returns a description of the mismatch, or null.
 * With `LINLAB_REFERENCES=renew`, overwrites the reference first.
 */
export async function compareWithReference(name: string, page: Page): Promise<string | null> {
  const screenshot = await takeScreenshot(page);
  if (shouldUpdate) {
    mkdirSync(REFERENCES_DIR, { recursive: true });
    writeFileSync(join(REFERENCES_DIR, `${name}.png`), screenshot);
  }
  return describeMismatch(name, screenshot);
}
