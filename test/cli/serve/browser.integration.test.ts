// Tests the pages of `linlab serve` in Chromium. If Chromium is missing, the tests are skipped
// locally and fail in CI.

import { cpSync, existsSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { unzipSync } from 'fflate';
import type { Locator, Page } from 'playwright-core';
import { afterAll, afterEach, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import type { PageOptions } from '../../support/chromium.ts';
import { closePages, newPage } from '../../support/chromium.ts';
import { createCliHarness } from '../cli-harness.ts';
import type { ProcessHandle } from '../child-processes.ts';
import { spawnLinlab } from '../child-processes.ts';
import type { TestServer } from './test-server.ts';
import { addFailedCampaign, startTestServer, fetchCsrfToken } from './test-server.ts';
import { missing } from '../../support/prerequisites.ts';

const isChromiumMissing = missing('chromium');
const HANGING_SYSTEM = resolve(import.meta.dirname, '../fixtures/never-ends.ts');
const FINDING_FILE = 'findings/01-duplicated-append.json';

const cli = createCliHarness();
let server: TestServer;
const campaigns = new Set<ProcessHandle>();
/** Console errors, console warnings and requests to other servers. Each test expects none. */
const pageErrors: string[] = [];

const reportsPath = (...path: string[]): string => join(cli.folder, 'reports', ...path);

async function open(path: string, options: PageOptions = {}): Promise<Page> {
  const page = await newPage(options);
  page.setDefaultTimeout(30_000);
  page.on('console', (message) => {
    if (['error', 'warning'].includes(message.type())) pageErrors.push(message.text());
  });
  page.on('pageerror', (error) => pageErrors.push(error.message));
  page.on('request', (request) => {
    const url = request.url();
    if (!url.startsWith(server.url) && !url.startsWith('data:')) pageErrors.push(url);
  });
  await page.goto(server.url + path);
  return page;
}

/** Clicks a link or submit button and waits for the next page, which `click` alone does not do. */
async function follow(control: Locator): Promise<void> {
  await Promise.all([control.page().waitForEvent('load'), control.click()]);
}

/** Polls with a long timeout, because pages update asynchronously and the machine may be busy. */
const eventually = <T>(getValue: () => Promise<T>) =>
  expect.poll(getValue, { timeout: 30_000, interval: 50 });

/** Starts a campaign that is long enough to run until the test stops it. */
function startCampaign(name: string): ProcessHandle {
  const flags = [
    '--system',
    join(import.meta.dirname, '../fixtures/paced-local-reads.ts'),
    '--host',
    'sim',
    '--seed',
    '11',
    '--workers',
    '1',
  ];
  const argv = ['run', ...flags, '--cases', '100000', '--out', `reports/${name}`];
  const campaign = spawnLinlab(cli.folder, ...argv);
  campaigns.add(campaign);
  return campaign;
}

const copyCampaign = (name: string): void =>
  cpSync(reportsPath('no-dedup'), reportsPath(name), { recursive: true });

const campaignNames = (page: Page): Promise<string[]> =>
  page.locator('.campaign h2').allTextContents();

/** Returns the label or text of the focused element. */
const focusedLabel = (page: Page): Promise<string> =>
  page.evaluate<string>(
    `document.activeElement?.getAttribute('aria-label') ?? document.activeElement?.textContent ?? ''`,
  );

async function tabTo(page: Page, name: string): Promise<void> {
  for (let steps = 0; steps < 30; steps++) {
    await page.keyboard.press('Tab');
    if ((await focusedLabel(page)).trim() === name) return;
  }
  throw new Error(`could not reach ${name} with the Tab key`);
}

describe.skipIf(isChromiumMissing)('linlab serve in a browser', () => {
  beforeAll(async () => {
    const sim = ['--host', 'sim', '--seed', '2', '--workers', '1'];
    await addFailedCampaign(cli);
    await cli.run('run', ...sim, '--cases', '5', '--out', 'reports/sound');
    server = await startTestServer(cli, 'reports', '--system', HANGING_SYSTEM);
  }, 120_000);

  afterEach(async () => {
    for (const campaign of campaigns) campaign.kill('SIGKILL');
    for (const campaign of campaigns) await campaign.ended;
    campaigns.clear();
    expect(pageErrors.splice(0)).toEqual([]);
  });

  afterAll(async () => {
    await closePages();
    await (server as TestServer | undefined)?.stop();
    cli.clear();
  });

  it('filters the campaign list as the user types', async () => {
    const page = await open('');
    expect(await campaignNames(page)).toEqual(['sound', 'no-dedup']);
    await page.getByLabel('Filter').fill('DEDUP');
    await eventually(() => campaignNames(page)).toEqual(['no-dedup']);
    expect(page.url()).toBe(`${server.url}?text=DEDUP`);
    await page.getByLabel('Filter').fill('');
    await page.getByLabel('Verdict').selectOption('passed');
    await eventually(() => campaignNames(page)).toEqual(['sound']);
    await page.reload();
    expect(await campaignNames(page)).toEqual(['sound']);
    await page.getByLabel('Filter').fill('nothing like it');
    await eventually(() => page.locator('#none').textContent()).toContain('No campaign');
    await page.close();
  });

  it('compares two selected campaigns and shows the differences first', async () => {
    expect((await fetch(`${server.url}compare?name=sound`)).status).toBe(409);
    const page = await open('');
    await page.getByLabel('Compare sound').check();
    await page.getByLabel('Compare no-dedup').check();
    await follow(page.getByRole('button', { name: 'Compare two' }));
    const report = page.frameLocator('iframe.result');
    const headline = /^Only kvpaxos:no-dedup fails, with \d+ findings?\.$/;
    await eventually(() => report.locator('h1').textContent()).toMatch(headline);
    expect(await report.locator('h2').first().textContent()).toBe('Differences');
    // The table must contain only rows whose values differ.
    const numbers = report.getByRole('region', { name: 'Metrics' }).locator('tbody tr');
    expect(await numbers.count()).toBeGreaterThan(0);
    for (const row of await numbers.all()) {
      const [first, second] = await row.locator('td').allTextContents();
      expect(first).not.toBe(second);
    }
    await page.close();
  });

  it('updates the campaign list in eight tabs at once', async () => {
    const tabs = [];
    for (let index = 0; index < 8; index++) {
      const tab = await newPage();
      tabs.push(tab);
      await tab.goto(server.url, { timeout: 20_000 });
    }
    copyCampaign('late');
    for (const tab of tabs) await eventually(() => campaignNames(tab)).toContain('late');
    rmSync(reportsPath('late'), { recursive: true });
    await closePages();
  });

  it('filters campaigns with JavaScript disabled', async () => {
    const page = await open('', { scripts: false });
    await page.getByLabel('System').selectOption('kvpaxos:no-dedup');
    await follow(page.getByRole('button', { name: 'Filter' }));
    expect(await campaignNames(page)).toEqual(['no-dedup']);
    await page.close();
  });

  it('opens a campaign, its files and its report', async () => {
    const page = await open('');
    await follow(page.getByRole('link', { name: 'no-dedup' }));
    expect(await page.locator('h1').textContent()).toMatch(/failed in \d+ of 20 cases/);
    await page.getByText('Files', { exact: false }).click();
    await follow(page.getByRole('link', { name: 'summary.md' }));
    const summary = readFileSync(reportsPath('no-dedup/summary.md'), 'utf8');
    expect(await page.locator('pre').textContent()).toBe(summary);
    await page.goBack();
    await follow(page.getByRole('link', { name: 'Open the report' }));
    const finding = page.locator('details.finding').first();
    await finding.locator('.stage').first().focus();
    await page.keyboard.press('ArrowRight');
    await eventually(() => Promise.resolve(page.url())).toMatch(/#op=0$/);
    await page.close();
  });

  it('links a finding to its section in the report', async () => {
    const page = await open('campaign?name=no-dedup');
    await follow(page.getByRole('link', { name: 'What happened' }).first());
    const openFinding = page.locator('details.finding[open]');
    expect(await openFinding.count()).toBe(1);
    expect(new URL(page.url()).hash).toBe(`#${String(await openFinding.getAttribute('id'))}`);
    expect(await openFinding.locator('.plot .operation').count()).toBeGreaterThan(0);
    await page.close();
  });

  it(
    'updates the progress and findings of a running campaign without reloading',
    { tags: 'search' },
    async () => {
      const list = await open('');
      const campaign = startCampaign('live');
      await eventually(() => campaignNames(list)).toContain('live');
      const page = await open('campaign?name=live');
      await page.evaluate('window.sameDocument = true');
      const text = page.locator('.progress p');
      await eventually(() => text.textContent()).toMatch(/^[1-9]\d* of 100,000/);
      const before = await text.textContent();
      await eventually(() => text.textContent()).not.toBe(before);
      await page.locator('.found .badge', { hasText: 'stale-read' }).waitFor({ timeout: 120_000 });
      // The finding's summary includes the observed values while the campaign is still running.
      const summary = page.locator('.found .gist').first();
      await eventually(() => summary.textContent()).toMatch(/\bc\d then read .+ and got/);
      // This link must keep the focus when its section is updated at the end of the campaign.
      await page.getByRole('link', { name: 'Download as zip' }).focus();
      const row = list.locator('[id="campaign-live"]');
      await eventually(() => row.textContent()).toContain('running, 1 finding');
      expect(await row.locator('progress').getAttribute('value')).toBe('0');
      expect(await row.locator('.badge.violation').count()).toBe(1);
      campaign.kill('SIGINT');
      await page.getByRole('link', { name: 'Open the report' }).waitFor();
      expect(await page.locator('#headline').textContent()).toContain(
        'The campaign was interrupted',
      );
      expect(await focusedLabel(page)).toBe('Download as zip');
      expect(await page.evaluate('window.sameDocument')).toBe(true);
      await eventually(() => row.textContent()).toContain('✗ 1 finding');
      await page.close();
      await list.close();
    },
  );

  it('shows that a killed campaign has died', async () => {
    const campaign = startCampaign('killed');
    const page = await open('');
    await page.locator('[id="campaign-killed"]').waitFor();
    campaign.kill('SIGKILL');
    const row = page.locator('[id="campaign-killed"]');
    await eventually(() => row.textContent()).toContain('died');
    await page.close();
  });

  it('replays a finding and embeds its report', async () => {
    const page = await open('campaign?name=no-dedup');
    await follow(page.getByRole('button', { name: 'Replay duplicated-append' }));
    expect(await page.locator('h1').textContent()).toContain(FINDING_FILE);
    const report = page.frameLocator('iframe.result');
    await eventually(() => report.locator('h1').textContent()).toBe(
      'kvpaxos:no-dedup executed an append twice.',
    );
    const headline = await page.locator('#headline').textContent();
    expect(headline).toContain('violation: duplicated-append');
    expect(headline).toContain('The run matches the recorded result, including the trace hash.');
    await report.locator('.stage').first().focus();
    await page.keyboard.press('ArrowRight');
    await eventually(() => report.locator('.panel h3').first().textContent()).toContain('op 0');
    // The report is sandboxed in a separate origin, but its controls must still work.
    await report.getByRole('button', { name: 'View', exact: true }).click();
    await report.getByRole('button', { name: 'Copy link to this view' }).click();
    const link = report.getByLabel('Link to this view', { exact: true });
    await eventually(() => link.inputValue()).toContain('/replay/report?id=');
    for (const kind of ['SVG', 'PNG']) {
      const download = page.waitForEvent('download');
      await report.getByRole('button', { name: `Save as ${kind}` }).click();
      expect(statSync(await (await download).path()).size).toBeGreaterThan(10_000);
    }
    await follow(page.getByRole('link', { name: 'Open the full report' }));
    expect(await page.locator('h1').textContent()).toContain('executed an append twice');
    await page.close();
  });

  it('sends the access token for an embedded report, and for the links of a sandboxed one', async () => {
    copyCampaign('linked');
    writeFileSync(
      reportsPath('linked/report.html'),
      '<meta name="generator" content="linlab"><a href="again.txt">rerun</a>',
    );
    const { url, stop } = await startTestServer(cli, 'reports', '--token');
    onTestFinished(async () => {
      await stop();
      rmSync(reportsPath('linked'), { recursive: true });
    });
    const page = await newPage();
    await page.goto(url);
    await page.goto(new URL('/campaign?name=linked', url).href);
    await follow(page.getByRole('button', { name: 'Replay duplicated-append' }));
    const headline = page.frameLocator('iframe.result').locator('h1');
    await eventually(() => headline.textContent()).toContain('executed an append twice');
    await page.goto(new URL('/files/@linked/report.html', url).href);
    await follow(page.getByRole('link', { name: 'rerun' }));
    expect(await page.content()).toContain('--seed 2');
    await page.close();
  });

  it('cancels a running replay', async () => {
    copyCampaign('endless');
    const text = readFileSync(reportsPath('endless', FINDING_FILE), 'utf8');
    writeFileSync(
      reportsPath('endless', FINDING_FILE),
      text.replace('kvpaxos:no-dedup', 'never-ends'),
    );
    const page = await open('campaign?name=endless');
    await follow(page.getByRole('button', { name: 'Replay duplicated-append' }));
    await follow(page.getByRole('button', { name: 'Cancel' }));
    expect(await page.locator('h1').textContent()).toBe('The replay was cancelled.');
    await page.close();
  });

  it('deletes a campaign only after confirmation', async () => {
    copyCampaign('old');
    const page = await open('campaign?name=old');
    await follow(page.getByRole('link', { name: 'Delete…' }));
    await follow(page.getByRole('link', { name: 'Cancel' }));
    expect(existsSync(reportsPath('old/campaign.json'))).toBe(true);
    await follow(page.getByRole('link', { name: 'Delete…' }));
    await follow(page.getByRole('button', { name: 'Delete the campaign' }));
    expect(page.url()).toBe(server.url);
    expect(await campaignNames(page)).not.toContain('old');
    expect(existsSync(reportsPath('old'))).toBe(false);
    await page.close();
  });

  it('downloads a campaign as a zip file', async () => {
    const page = await open('campaign?name=no-dedup');
    const downloading = page.waitForEvent('download');
    await page.getByRole('link', { name: 'Download as zip' }).click();
    const download = await downloading;
    expect(download.suggestedFilename()).toBe('no-dedup.zip');
    const files = unzipSync(readFileSync(await download.path()));
    for (const name of ['campaign.json', 'report.html', FINDING_FILE]) {
      const expected = readFileSync(reportsPath('no-dedup', name), 'utf8');
      expect(Buffer.from(files[`no-dedup/${name}`] ?? []).toString()).toBe(expected);
    }
    await page.close();
  });

  it('supports filtering, replaying and deleting with only the keyboard', async () => {
    copyCampaign('typed');
    const page = await open('');
    await page.keyboard.press('Tab');
    await page.keyboard.type('typed');
    await eventually(() => campaignNames(page)).toEqual(['typed']);
    await tabTo(page, 'typed');
    await page.keyboard.press('Enter');
    await page.waitForURL(/campaign\?name=typed/);
    await tabTo(page, 'Replay duplicated-append');
    await page.keyboard.press('Enter');
    await page.waitForURL(/replay\?id=/);
    await page.locator('iframe.result').waitFor();
    await page.goBack();
    await tabTo(page, 'Delete…');
    await page.keyboard.press('Enter');
    await page.waitForURL(/delete/);
    await tabTo(page, 'Delete the campaign');
    await page.keyboard.press('Enter');
    await page.waitForURL(server.url);
    expect(existsSync(reportsPath('typed'))).toBe(false);
    await page.close();
  });

  it("prevents scripts in a campaign's report from setting cookies or sending requests", async () => {
    copyCampaign('evil');
    const csrfToken = await fetchCsrfToken(`${server.url}campaign?name=no-dedup`);
    const script = `
      const fields = new URLSearchParams({ word: '${csrfToken}', name: 'no-dedup' });
      const told = [self.origin];
      try { document.cookie = 'a=b'; told.push('cookies'); } catch { told.push('no cookies'); }
      const form = document.createElement('form');
      form.method = 'post'; form.action = '/campaign/delete';
      for (const [name, value] of fields) {
        const input = document.createElement('input');
        input.name = name; input.value = value; form.append(input);
      }
      document.body.append(form);
      try { form.submit(); told.push('sent?'); } catch { told.push('not sent'); }
      fetch('/campaign/delete', { method: 'POST', body: fields, mode: 'no-cors' })
        .then(() => told.push('fetched'), () => told.push('not fetched'))
        .then(() => { document.title = told.join(', '); });`;
    writeFileSync(
      reportsPath('evil/report.html'),
      `<meta name="generator" content="linlab"><body><script>${script}</script>`,
    );
    const page = await open('campaign?name=evil');
    await follow(page.getByRole('link', { name: 'Open the report' }));
    await eventually(() => page.title()).toBe('null, no cookies, sent?, not fetched');
    expect(page.url()).toContain('report.html');
    expect(existsSync(reportsPath('no-dedup/campaign.json'))).toBe(true);
    expect(pageErrors.splice(0).join('\n')).toContain('Content Security Policy');
    await page.close();
  });
});
