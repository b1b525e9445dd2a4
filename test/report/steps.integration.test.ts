// Tests the stepper, the report panel that shows a run step by step, in Chromium. Covers
// navigation, playback, accessibility and comparison with unmodified kvpaxos (the baseline).

// @module-tag sampled

import { readFileSync } from 'node:fs';
import type { Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Scenario } from '../../src/lab/scenario/scenario.ts';
import { renderRunReport } from '../../src/builtin/reports.ts';
import { createRunWithTwoViolations, LOST_WRITE, simulateRecord, STALE_READ } from './records.ts';
import { simulateStepLogs, createReportOptions } from './observed-runs.ts';
import { findAxeViolationsInBothThemes } from './axe.ts';
import type { PageOptions, PageOpener } from '../support/chromium.ts';
import { createPageOpener } from '../support/chromium.ts';
import { memoize } from './memoize.ts';
import { missing } from '../support/prerequisites.ts';
import { deepOnly } from '../support/runs.ts';

const isChromiumMissing = missing('chromium');

let pages: PageOpener;

const renderCached = memoize((scenario: Scenario, mutant: string | null) =>
  renderRunReport(simulateRecord(scenario, mutant), createReportOptions(scenario, mutant)),
);

async function open(
  scenario: Scenario,
  mutant: string | null,
  fragment = '',
  options: PageOptions = {},
): Promise<Page> {
  return pages.open(await renderCached(scenario, mutant), fragment, options);
}

const readStepNumber = async (page: Page, scope = '#run-0 '): Promise<number> => {
  const text = await page.locator(`${scope}.place`).textContent();
  return Number(/^Step (\d+) of/.exec(text ?? '')?.[1]);
};

const staleReadLogs = simulateStepLogs(STALE_READ, 'local-reads');
const divergenceStep = staleReadLogs.divergence?.step ?? 0;

describe.skipIf(isChromiumMissing)('report stepper', () => {
  beforeAll(async () => {
    pages = await createPageOpener();
  });

  afterAll(async () => {
    await (pages as PageOpener | undefined)?.close();
  });

  it('navigates between steps with keyboard shortcuts and updates the URL', async () => {
    const page = await open(STALE_READ, 'local-reads');
    const rootCauseStep = await readStepNumber(page);
    const link = page.locator('section.parting .moment a.to-step').first();
    expect(await link.getAttribute('href')).toBe(`#step=${String(rootCauseStep)}`);
    await page.locator('#run-0 .stage').focus();
    await page.keyboard.press('.');
    expect(await readStepNumber(page)).toBe(rootCauseStep + 1);
    await page.keyboard.press(',');
    await page.keyboard.press(',');
    expect(await readStepNumber(page)).toBe(rootCauseStep - 1);
    expect(page.url()).toMatch(new RegExp(`#step=${String(rootCauseStep - 1)}$`));
    await page.keyboard.press('<');
    expect(await readStepNumber(page)).toBe(1);
    await page.keyboard.press('>');
    expect(await readStepNumber(page)).toBe(staleReadLogs.main?.count);
    await page.keyboard.press('d');
    expect(await readStepNumber(page)).toBe(divergenceStep);
    await page.keyboard.press('b');
    expect(await readStepNumber(page)).toBe(staleReadLogs.main?.turn?.step);
    await page.keyboard.press('<');
    await page.keyboard.press(']');
    const [first] = staleReadLogs.main?.steps ?? [];
    const nextChangeIndex = (staleReadLogs.main?.steps ?? []).findIndex(
      ({ changes }, index) => index > 0 && changes[first?.lane ?? ''] !== undefined,
    );
    expect(await readStepNumber(page)).toBe(nextChangeIndex + 1);
    await page.keyboard.press('[');
    expect(await readStepNumber(page)).toBe(1);
    await page.close();
  });

  it('jumps to the first of two invariant violations with the B key or the button', async () => {
    const { run, first, later } = createRunWithTwoViolations();
    const extra = createReportOptions(LOST_WRITE, 'volatile-acceptance');
    const page = await pages.open(await renderRunReport(run, extra), `#step=${String(later)}`);
    expect(await page.locator('#run-0 .breaks').first().textContent()).toContain(
      'state-kept is violated',
    );
    await page.locator('#run-0 .stage').focus();
    await page.keyboard.press('b');
    expect(await readStepNumber(page)).toBe(first);
    await page.keyboard.press('>');
    await page.getByRole('button', { name: 'Invariant violation: go to the step' }).click();
    expect(await readStepNumber(page)).toBe(first);
    await page.close();
  });

  it('changes the step when the slider is set or moved with an arrow key', async () => {
    const page = await open(STALE_READ, 'local-reads');
    const slider = page.getByRole('slider', { name: 'Step' }).first();
    await slider.fill('12');
    expect(await readStepNumber(page)).toBe(12);
    await slider.press('ArrowRight');
    expect(await readStepNumber(page)).toBe(13);
    expect(await page.locator('#run-0 .plot .cursor').count()).toBe(1);
    await page.close();
  });

  it('opens a link to a step in the run of either the mutant or unmodified kvpaxos', async () => {
    const page = await open(STALE_READ, 'local-reads', '#step=20');
    expect(await readStepNumber(page)).toBe(20);
    const step = staleReadLogs.main?.steps[19];
    expect(await page.locator('#run-0 .sentence').first().textContent()).toBe(step?.sentence);
    const baselinePage = await open(
      STALE_READ,
      'local-reads',
      `#run=1&step=${String(divergenceStep + 2)}`,
    );
    expect(await readStepNumber(baselinePage, '#run-1 ')).toBe(divergenceStep + 2);
    const baselineStep =
      staleReadLogs.baseline?.steps[divergenceStep + 1 - staleReadLogs.baseline.from];
    expect(await baselinePage.locator('#run-1 .sentence').first().textContent()).toBe(
      baselineStep?.sentence,
    );
    await baselinePage.close();
    await page.close();
  });

  it('keeps the current step and the timeline selection in sync', async () => {
    const page = await open(STALE_READ, 'local-reads', '#op=1');
    const invocationStep =
      (staleReadLogs.main?.steps ?? []).findIndex(({ item }) => item === 'op=1') + 1;
    expect(await readStepNumber(page)).toBe(invocationStep);
    const messageIndex = (staleReadLogs.main?.steps ?? []).findIndex(
      ({ item, sentence }) => item?.startsWith('msg=') === true && sentence.includes('accept 1.0'),
    );
    await page
      .getByRole('slider', { name: 'Step' })
      .first()
      .fill(String(messageIndex + 1));
    const item = staleReadLogs.main?.steps[messageIndex]?.item ?? '';
    await expect
      .poll(() => page.locator('#run-0 .plot .selected').getAttribute('data-item'))
      .toBe(item);
    await page.close();
  });

  it('jumps to the next step that changes a replica and labels the changed rows', async () => {
    const page = await open(STALE_READ, 'local-reads', '#step=1');
    await page.getByRole('button', { name: 'Next step that changes r2' }).first().click();
    const currentStep = await readStepNumber(page);
    expect(staleReadLogs.main?.steps[currentStep - 1]?.changes).toHaveProperty('r2');
    const card = page.locator('#run-0 .replica', { hasText: /^r2/ });
    expect(await card.locator('tr.changed').count()).toBeGreaterThan(0);
    expect(await card.locator('.was').first().textContent()).toMatch(/^(new|was |removed)/);
    await page.close();
  });

  it('jumps to the invariant violation and marks acceptances that are not on disk', async () => {
    const page = await open(LOST_WRITE, 'volatile-acceptance');
    await page.getByRole('button', { name: 'Invariant violation: go to the step' }).first().click();
    expect(await page.locator('#run-0 .breaks').first().textContent()).toContain('chosen-once');
    expect(await page.locator('#run-0 td.unsynced').first().textContent()).toContain('not on disk');
    await page.close();
  });

  it('names the violated rule and links to the root cause and the first divergence', async () => {
    const page = await open(STALE_READ, 'local-reads', '#step=1');
    const section = page.locator('section.parting');
    expect(await section.textContent()).toContain('mayAnswerLocally');
    expect(await section.textContent()).toContain('without contacting other replicas?');
    expect(await section.textContent()).toContain('If the correct rule is used at this step only');
    const rootCauseLink = await section.locator('.moment a.to-step').first().getAttribute('href');
    await section.locator('.moment a.to-step').first().click();
    await expect
      .poll(async () => `#step=${String(await readStepNumber(page))}`)
      .toBe(rootCauseLink);
    await section.locator('summary').click();
    await section.locator('.first a.to-step').click();
    await expect.poll(() => readStepNumber(page)).toBe(divergenceStep);
    const stepDescriptions = page.locator('#run-0 .told-step');
    expect(await stepDescriptions.count()).toBe(2);
    expect(await stepDescriptions.nth(0).textContent()).toContain('responds to');
    expect(await stepDescriptions.nth(1).textContent()).not.toContain('responds to');
    expect(await page.locator('#run-0 .other').count()).toBeGreaterThan(0);
    await page.getByLabel('compare with kvpaxos').uncheck();
    expect(await stepDescriptions.count()).toBe(1);
    expect(await page.locator('#run-0 .other').count()).toBe(0);
    await page.close();
  });

  describe('playback', () => {
    const playButton = (page: Page) =>
      page.getByRole('button', { name: 'Play', exact: true }).first();
    const pauseButton = (page: Page) =>
      page.getByRole('button', { name: 'Pause', exact: true }).first();
    const readAnnouncement = (page: Page) =>
      page.locator('#run-0 .player [role=status]').textContent();

    async function openPaused(fragment: string, options: PageOptions = {}): Promise<Page> {
      const page = await open(STALE_READ, 'local-reads', fragment, {
        reducedMotion: 'no-preference',
        ...options,
        isolated: true,
      });
      await page.clock.install({ time: 0 });
      await page.clock.pauseAt(1000);
      return page;
    }

    it('advances at the selected speed and updates the URL only when paused', async () => {
      const page = await openPaused('#step=5');
      await playButton(page).click();
      expect(await readAnnouncement(page)).toBe('Playing, 2 steps per second');
      expect(await page.locator('#run-0 .scenery').getAttribute('aria-live')).toBe('off');
      await page.clock.runFor(1000);
      expect(await readStepNumber(page)).toBe(7);
      await page.locator('#run-0 .speed').selectOption({ label: '10 steps per second' });
      await page.clock.runFor(500 + 900);
      expect(await readStepNumber(page)).toBe(17);
      expect(page.url()).toMatch(/#step=5$/);
      await pauseButton(page).click();
      expect(page.url()).toMatch(/#step=17$/);
      expect(await readAnnouncement(page)).toBe(
        `Paused: step 17 of ${String(staleReadLogs.main?.count)}, ${staleReadLogs.main?.steps[16]?.sentence ?? ''}`,
      );
      expect(await page.locator('#run-0 .scenery').getAttribute('aria-live')).toBe('polite');
      await page.clock.runFor(5000);
      expect(await readStepNumber(page)).toBe(17);
      await page.close();
    });

    it.each([...deepOnly('k'), ' '])(
      'toggles playback with the "%s" key and pauses on manual navigation',
      async (key) => {
        const page = await openPaused('#step=5');
        await page.locator('#run-0 .stage').focus();
        await page.keyboard.press(key);
        await page.clock.runFor(500);
        expect(await readStepNumber(page)).toBe(6);
        await page.keyboard.press(key);
        await page.clock.runFor(5000);
        expect(await readStepNumber(page)).toBe(6);
        for (const navigationKey of ['.', '>', ']', 'ArrowRight']) {
          await page.keyboard.press('<');
          await page.keyboard.press(key);
          await page.keyboard.press(navigationKey);
          await expect.poll(() => playButton(page).count()).toBe(1);
          const pausedStep = await readStepNumber(page);
          await page.clock.runFor(5000);
          expect(await readStepNumber(page)).toBe(pausedStep);
        }
        await page.close();
      },
    );

    it('activates only the focused button when Space is pressed', async () => {
      const page = await openPaused('#step=5');
      await playButton(page).focus();
      await page.keyboard.press(' ');
      await page.clock.runFor(500);
      expect(await readStepNumber(page)).toBe(6);
      await page.getByRole('button', { name: 'Next step', exact: true }).first().focus();
      await page.keyboard.press(' ');
      expect(await readStepNumber(page)).toBe(7);
      expect(await playButton(page).count()).toBe(1);
      await page.close();
    });

    it('stops at the last step and restarts from the first step on the next Play', async () => {
      const last = staleReadLogs.main?.count ?? 0;
      const page = await openPaused(`#step=${String(last - 1)}`);
      await playButton(page).click();
      await page.clock.runFor(500);
      expect(await readAnnouncement(page)).toContain(`The end: step ${String(last)} of`);
      await page.clock.runFor(5000);
      expect(await readStepNumber(page)).toBe(last);
      await playButton(page).click();
      expect(await readStepNumber(page)).toBe(1);
      await page.clock.runFor(1000);
      expect(await readStepNumber(page)).toBe(3);
      await page.close();
    });

    it('does not autoplay and uses the slowest speed when reduced motion is preferred', async () => {
      const page = await openPaused('#step=5', { reducedMotion: 'reduce' });
      await page.clock.runFor(10_000);
      expect(await readStepNumber(page)).toBe(5);
      await playButton(page).click();
      await page.clock.runFor(1900);
      expect(await readStepNumber(page)).toBe(5);
      await page.clock.runFor(100);
      expect(await readStepNumber(page)).toBe(6);
      await page.close();
    });
  });

  it('explains why a step has no effect on unmodified kvpaxos and shows client session state', async () => {
    const file = new URL('../../scenarios/mutants/accept-beyond-gap.json', import.meta.url);
    const scenario = JSON.parse(readFileSync(file, 'utf8')) as Scenario;
    const page = await open(scenario, 'accept-beyond-gap');
    const reason = '“May a proposal be accepted while an earlier proposal is missing?”';
    expect(await page.locator('section.parting').textContent()).toContain(
      `no corresponding action: for ${reason} its rule returns no`,
    );
    expect(await page.locator('section.parting .what').textContent()).toContain(
      'is missing an earlier proposal',
    );
    const stepDescriptions = page.locator('#run-0 .told-step');
    expect(await stepDescriptions.nth(0).locator('.rules').textContent()).toContain(
      'mayAcceptBeyondGap',
    );
    expect(await stepDescriptions.nth(1).textContent()).toContain(
      `This step has no effect. Reason: the rule ${reason} returns no.`,
    );
    const session = page.locator('#run-0 .sessions .replica', { hasText: /^c0/ });
    expect(await session.locator('tr', { hasText: 'c0/0' }).first().textContent()).toMatch(
      /register, sent/,
    );
    await page.locator('#run-0 .stage').focus();
    await page.keyboard.press('.');
    expect(await stepDescriptions.nth(1).textContent()).not.toContain('Reason:');
    await page.close();
  });

  it('has no accessibility violations in light or dark mode', { tags: 'search' }, async () => {
    const page = await open(STALE_READ, 'local-reads', `#step=${String(divergenceStep)}`);
    await page.locator('details').evaluateAll((sections) => {
      for (const details of sections) details.setAttribute('open', '');
    });
    expect(await findAxeViolationsInBothThemes(page)).toEqual([]);
    await page.close();
  });

  it('has no horizontal overflow on a phone', async () => {
    const page = await open(LOST_WRITE, 'volatile-acceptance', '', { width: 360 });
    const width = await page.evaluate<number>('document.documentElement.scrollWidth');
    expect(width).toBeLessThanOrEqual(360);
    await page.close();
  });

  it.each([
    ...deepOnly('<img src=x>'),
    '</script><img src=x onerror="document.title=1">',
    '__proto__',
  ])('displays the key %s as plain text in replica states', async (text) => {
    pages.errors.length = 0;
    const scenario = JSON.parse(
      JSON.stringify(STALE_READ, (key, value: unknown) => (key === 'key' ? text : value)),
    ) as Scenario;
    const page = await open(scenario, 'local-reads', '#step=999999');
    expect(await page.locator('#run-0 .cards').textContent()).toContain(text);
    expect(await page.locator('img').count()).toBe(0);
    expect(await page.title()).toBe('violation: kvpaxos:local-reads');
    expect(pages.errors).toEqual([]);
    await page.close();
  });
});
