// Usage: npm run tool -- sample
// Writes the sample report of a kvpaxos mutant, and the README's picture of the cluster example.
// The picture ships in the package, so compress it afterward: pngquant --force --ext .png 48 docs/report.png

import assert from 'node:assert/strict';
import { join } from 'node:path';
import { createCliHarness } from '../test/cli/cli-harness.ts';
import { createPageOpener, launchChromium } from '../test/support/chromium.ts';
import { ROOT } from '../test/setup/sources.ts';

const cli = createCliHarness();

async function linlab(expectedCode: number, ...argv: string[]): Promise<void> {
  const { code, stderr } = await cli.runWith({ cwd: process.cwd() }, ...argv);
  assert.equal(code, expectedCode, stderr);
}

const mutant = 'scenarios/mutants/local-reads.json';
await linlab(0, 'report', mutant, '--out', 'reports/sample/report.html');
await linlab(0, 'report', mutant, '--svg', 'reports/sample/story.svg');

// Reports name source files relative to the working directory.
process.chdir(join(ROOT, 'examples'));
const system = ['--system', 'cluster.ts'];
const finding = join(cli.folder, 'findings/01-stale-read.json');
await linlab(1, 'run', ...system, '--seed=1', '--findings=1', '--workers=1', '--out', cli.folder);
await linlab(0, 'report', finding, ...system, '--out', join(cli.folder, 'bug.html'));

const browser = await launchChromium();
const pages = await createPageOpener(browser);
const page = await pages.open(cli.read('bug.html'), '', { height: 784, keepInitialView: true });
await page.getByText('Source of the steps').click();
await page.screenshot({ path: join(ROOT, 'docs/report.png') });
await pages.close();
await browser.close();
cli.clear();
