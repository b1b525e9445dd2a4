// Usage: npm run tool -- blind [--out DIR] [--text] [--screen] [--rule] [mutant …]
// Writes an anonymized report for each mutant (DIR/01.html and so on) and an answer key
// (DIR-key.json). --text writes plain text instead, and --screen a screenshot of the first screen.
// --rule includes the rule decision that the mutant gets wrong.

import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import type { PageOpener } from '../test/support/chromium.ts';
import { launchChromium, createPageOpener } from '../test/support/chromium.ts';
import type { BlindReport } from './blind.ts';
import { blindReport, shuffledScenarios } from './blind.ts';
import { textOf } from './page-text.ts';

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    out: { type: 'string', default: 'reports/blind' },
    text: { type: 'boolean', default: false },
    screen: { type: 'boolean', default: false },
    rule: { type: 'boolean', default: false },
  },
});

const isSelected = (file: string): boolean =>
  positionals.length === 0 || positionals.some((mutant) => file.startsWith(`${mutant}.`));

async function write(
  number: string,
  { html }: BlindReport,
  pages: PageOpener | null,
): Promise<void> {
  if (pages !== null && values.screen) {
    const page = await pages.open(html, '', { width: 1440, keepInitialView: true });
    await page.screenshot({ path: join(values.out, `${number}.png`) });
    await page.close();
    return;
  }
  const extension = pages === null ? 'html' : 'txt';
  const content = pages === null ? html : await textOf(pages, html);
  writeFileSync(join(values.out, `${number}.${extension}`), content);
}

const answerKey: Record<string, BlindReport['answer']> = {};
const browser = values.text || values.screen ? await launchChromium() : null;
const pages = browser === null ? null : await createPageOpener(browser);
mkdirSync(values.out, { recursive: true });
for (const [index, file] of shuffledScenarios().entries()) {
  if (!isSelected(file)) continue;
  const number = String(index + 1).padStart(2, '0');
  const report = await blindReport(file, number, values.rule);
  await write(number, report, pages);
  answerKey[number] = report.answer;
}
await pages?.close();
await browser?.close();
writeFileSync(`${values.out}-key.json`, `${JSON.stringify(answerKey, null, 2)}\n`);
console.log(
  `${String(Object.keys(answerKey).length)} reports in ${values.out}, answer key in ${values.out}-key.json`,
);
