// Converts a report to plain text: the initially visible content, then the collapsed sections.
// Controls and diagrams are omitted, since the tables contain the same data.

import type { PageOpener } from '../test/support/chromium.ts';

const EXTRACT_TEXT_SCRIPT = `(() => {
  const main = document.querySelector('main');
  for (const diagram of main.querySelectorAll('svg, .timeline, .legend')) diagram.remove();
  const seen = main.innerText;
  const folded = [...main.querySelectorAll('details:not([open])')];
  const outer = folded.filter((one) => one.parentElement.closest('details:not([open])') === null);
  for (const one of folded) one.open = true;
  return [seen, ...outer.map((one) => one.innerText)];
})()`;

export async function textOf(pages: PageOpener, html: string): Promise<string> {
  const page = await pages.open(html);
  await page.emulateMedia({ media: 'print' });
  const parts = await page.evaluate<string[]>(EXTRACT_TEXT_SCRIPT);
  await page.close();
  const trimmedParts = parts.map((part) =>
    part
      .replace(/[ \t]+\n/g, '\n')
      .replace(/\n{3,}/g, '\n\n')
      .trim(),
  );
  return `${trimmedParts.join('\n\n----\n\n')}\n`;
}
