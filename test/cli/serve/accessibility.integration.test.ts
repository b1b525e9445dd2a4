// Checks every page state of `linlab serve` for accessibility violations (with axe) and horizontal
// overflow, in both color schemes and at desktop and phone sizes.

import { cpSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import type { Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { findAxeViolationsInBothThemes } from '../../report/axe.ts';
import { closePages, newPage } from '../../support/chromium.ts';
import { findOverflowingElements } from '../../report/overflow.ts';
import { createCliHarness } from '../cli-harness.ts';
import type { ProcessHandle } from '../child-processes.ts';
import { spawnLinlab, until } from '../child-processes.ts';
import type { TestServer } from './test-server.ts';
import { addFailedCampaign, postForm, startTestServer, fetchCsrfToken } from './test-server.ts';
import { missing } from '../../support/prerequisites.ts';

const isChromiumMissing = missing('chromium');
const HANGING_SYSTEM = resolve(import.meta.dirname, '../fixtures/never-ends.ts');
const FINDING_FILE = 'findings/01-duplicated-append.json';
/** A realistically long campaign name. */
const LONG_NAME = 'nightly-kvpaxos-read-at-noop-with-a-very-long-name-2026-11-27T14-03-59Z';

const cli = createCliHarness();
let server: TestServer;
let emptyServer: TestServer;
let campaign: ProcessHandle;
let replays: Readonly<Record<'done' | 'cancelled', string>>;

const reportsPath = (...path: string[]): string => join(cli.folder, 'reports', ...path);

function copyCampaign(name: string): void {
  cpSync(reportsPath('no-dedup'), reportsPath(name), { recursive: true });
}

/** Rewrites the scenario file of a campaign's finding. */
function editFinding(name: string, change: (text: string) => string): void {
  const path = reportsPath(name, FINDING_FILE);
  writeFileSync(path, change(readFileSync(path, 'utf8')));
}

async function post(path: string, fields: Readonly<Record<string, string>>): Promise<string> {
  const csrfToken = await fetchCsrfToken(`${server.url}campaign?name=no-dedup`);
  const { head } = await postForm(server.port, path, { word: csrfToken, ...fields });
  return (/^location: \/(.*)$/im.exec(head)?.[1] ?? 'none').trim();
}

const startReplay = (name: string): Promise<string> =>
  post('/replay', { campaign: name, file: FINDING_FILE });

/** Waits until the replay has finished and its report is available. */
async function waitForReplay(address: string): Promise<string> {
  const report = server.url + address.replace('replay?', 'replay/report?');
  await until(async () => (await fetch(report)).status === 200);
  return address;
}

async function createFinishedReplays(): Promise<typeof replays> {
  const cancelled = await startReplay('endless');
  await post('/replay/cancel', { id: cancelled.replace('replay?id=', '') });
  return { cancelled, done: await waitForReplay(await startReplay('no-dedup')) };
}

async function serveAll(): Promise<void> {
  const sim = ['--host', 'sim', '--seed', '2', '--workers', '1'];
  await addFailedCampaign(cli);
  await cli.run('run', ...sim, '--cases', '5', '--out', 'reports/sound');
  ['endless', 'unreadable', LONG_NAME].forEach(copyCampaign);
  editFinding('endless', (text) => text.replace('kvpaxos:no-dedup', 'never-ends'));
  writeFileSync(reportsPath('unreadable/campaign.json'), '{"format":"linlab/campaign@1"}');
  mkdirSync(join(cli.folder, 'empty'));
  server = await startTestServer(cli, 'reports', '--system', HANGING_SYSTEM);
  emptyServer = await startTestServer(cli, 'empty');
  const flags = [
    '--system',
    join(import.meta.dirname, '../fixtures/paced-local-reads.ts'),
    '--host',
    'sim',
    '--seed',
    '4',
    '--workers',
    '1',
  ];
  for (const out of ['dead', 'live']) {
    campaign = spawnLinlab(
      cli.folder,
      'run',
      ...flags,
      '--cases',
      '100000',
      '--out',
      `reports/${out}`,
    );
    await until(() => existsSync(reportsPath(out, 'progress.json')) || !campaign.isRunning());
    // Pause the running campaign so that it does not compete with the browser for CPU.
    campaign.kill(out === 'dead' ? 'SIGKILL' : 'SIGSTOP');
    if (out === 'dead') await campaign.ended;
  }
  replays = await createFinishedReplays();
}

interface State {
  readonly address: () => string | Promise<string>;
  /** The selector to wait for before checking the page. */
  readonly selector: string;
  readonly prepare?: (page: Page) => Promise<void>;
}

const pageState = (path: string, selector: string): State => ({
  address: () => server.url + path,
  selector,
});
const replay = (kind: keyof typeof replays, selector: string): State => ({
  address: () => server.url + replays[kind],
  selector,
});

const STATES: Readonly<Record<string, State>> = {
  'an empty directory': { address: () => emptyServer.url, selector: '#none' },
  'a filter without matches': {
    ...pageState('?text=nothing+like+it', '#none'),
    // The list is hidden when it is empty.
    prepare: (page) => page.locator('#campaigns').waitFor({ state: 'hidden' }),
  },
  'a filter typed by the user': {
    ...pageState('', '#campaigns'),
    prepare: async (page) => {
      await page.getByLabel('Filter').fill('nothing like it');
      await page.locator('#none').waitFor();
    },
  },
  'a running campaign': pageState('campaign?name=live', '.progress progress'),
  'a list with a running campaign': pageState('', '.campaign progress'),
  'a campaign that passed': pageState('campaign?name=sound', '#headline'),
  'a campaign that died': pageState('campaign?name=dead', '.badge.died'),
  'a campaign that cannot be read': pageState('campaign?name=unreadable', '.badge.unreadable'),
  'two campaigns compared': pageState('compare?name=sound&name=no-dedup', 'iframe.result'),
  'a long name': pageState(`campaign?name=${LONG_NAME}`, '#headline'),
  'the delete confirmation': pageState(`campaign/delete?name=${LONG_NAME}`, 'button.danger'),
  'a rejected deletion': pageState('campaign/delete?name=live', '#headline'),
  'a running replay': {
    // Start a new replay for each test, because the server times out long replays.
    address: async () => server.url + (await startReplay('endless')),
    selector: '.spinner',
  },
  'the result of a replay': replay('done', 'iframe.result'),
  'a replay that was cancelled': replay('cancelled', '.verdict.unknown'),
  'an unknown path': pageState('not-here', '#headline'),
  'an unreachable server': {
    ...pageState('campaign?name=live', '.progress progress'),
    prepare: async (page) => {
      await page.route('**/events*', (route) => route.abort());
      await page.reload();
      await page.locator('#lost').waitFor();
    },
  },
};

/**
 * Collects the page's errors and warnings, except failed requests, which some states cause on
 * purpose.
 */
function collectPageErrors(page: Page): string[] {
  const pageErrors: string[] = [];
  page.on('pageerror', (error) => pageErrors.push(error.message));
  page.on('console', (message) => {
    const isTrouble = ['error', 'warning'].includes(message.type());
    if (isTrouble && !message.text().startsWith('Failed to load resource')) {
      pageErrors.push(message.text());
    }
  });
  return pageErrors;
}

/** Waits for a selector. On a timeout, the error includes the page's text to help debugging. */
async function waitForSelector(page: Page, selector: string): Promise<void> {
  try {
    await page.locator(selector).first().waitFor();
  } catch (cause) {
    const pageText = await page.locator('body').innerText();
    throw new Error(`${page.url()} has no element ${selector}. Page text:\n${pageText}`, { cause });
  }
}

const PHONE = { width: 360, height: 740 };
const DESKTOP = { width: 1280, height: 900 };

function testStates(viewport: typeof PHONE): void {
  it.each(Object.entries(STATES))(
    'the page for %s has no accessibility violations, overflow or console errors',
    async (_state, { address, selector, prepare }) => {
      const page = await newPage(viewport);
      const pageErrors = collectPageErrors(page);
      await page.goto(await address());
      await waitForSelector(page, selector);
      await prepare?.(page);
      expect(await findAxeViolationsInBothThemes(page)).toEqual([]);
      expect(await findOverflowingElements(page)).toEqual([]);
      expect(pageErrors).toEqual([]);
      await page.close();
    },
  );
}

describe.skipIf(isChromiumMissing)("accessibility of the server's pages", () => {
  beforeAll(async () => {
    await serveAll();
  }, 240_000);

  afterAll(async () => {
    await closePages();
    campaign.kill('SIGKILL');
    await server.stop();
    await emptyServer.stop();
    await campaign.ended;
    cli.clear();
  });

  describe('on a phone', () => testStates(PHONE));
  describe('on a desktop', { tags: 'search' }, () => testStates(DESKTOP));
});
