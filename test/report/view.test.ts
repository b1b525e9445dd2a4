// Tests how a run record becomes a run view and a diagram, including the time axis and deep links.

import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { EVERY_MESSAGE } from '../../src/report/view/message-filter.ts';
import type { DisplayOptions, Window } from '../../src/report/draw/layout.ts';
import { computeLayout } from '../../src/report/draw/layout.ts';
import { drawDiagram } from '../../src/report/draw/diagram.ts';
import { msAt, axisTicks, buildScale, findIdleGaps, unitsAt } from '../../src/report/draw/scale.ts';
import type { Shape } from '../../src/report/draw/shapes.ts';
import {
  DEFAULT_VIEW_SETTINGS,
  parseLinkTarget,
  parseViewSettings,
  formatDeepLink,
} from '../../src/report/page/deep-links.ts';
import { buildRunView } from './with-plugin.ts';
import { failureView } from '../../src/report/view/failure-view.ts';
import {
  detailsOf,
  failureTimeRange,
  buildNavigationRows,
  itemsOf,
} from '../../src/report/view/items.ts';
import type { RunView } from '../../src/report/view/run-view.ts';
import { escapeInvisible } from '../../src/report/view/format.ts';
import { showOperation } from '../../src/kvpaxos/report/panels/format.ts';
import { parseScenario } from '../../src/builtin/formats.ts';
import {
  LOST_WRITE,
  simulateRecord,
  RECONFIGURATION,
  STALE_READ,
  mixedFaultScenario,
} from './records.ts';

const DISPLAY_OPTIONS: DisplayOptions = {
  filter: EVERY_MESSAGE,
  fold: true,
  matching: null,
  selected: null,
  selectedMessage: null,
  selectedEvent: null,
  hiddenLanes: new Set(),
};

function itemNames(shapes: readonly Shape[]): string[] {
  return shapes.flatMap((shape) => [
    ...(shape.item === null ? [] : [shape.item]),
    ...itemNames(shape.children),
  ]);
}

function drawItemNames(view: RunView, pxPerUnit = 2, options = DISPLAY_OPTIONS): string[] {
  const layout = computeLayout(view, options);
  const window: Window = { from: 0, pxPerUnit, widthPx: layout.scale.units * pxPerUnit };
  return itemNames(drawDiagram(view, layout, window, options, null).plot);
}

describe('buildRunView', () => {
  it('marks the conflicting operations of a violation and the linearization order of a passing run', () => {
    const failingView = buildRunView(simulateRecord(STALE_READ, 'local-reads'));
    expect(
      failingView.operations.filter(({ inConflict }) => inConflict).map(({ id }) => id),
    ).toEqual([0, 2, 3]);
    const passingView = buildRunView(simulateRecord(STALE_READ, null));
    const orders = passingView.operations.map(({ order }) => order);
    expect(new Set(orders)).toEqual(new Set([1, 2, 3, 4]));
    for (const { pointMs, callMs, returnMs } of passingView.operations) {
      expect(pointMs).toBeGreaterThanOrEqual(callMs);
      expect(pointMs).toBeLessThanOrEqual(returnMs ?? Infinity);
    }
  });

  it('links a dropped message to the scenario override that dropped it and to its client request', () => {
    const view = buildRunView(simulateRecord(LOST_WRITE, null));
    const lost = view.messages.filter(({ because }) => because === 'override');
    expect(lost).toMatchObject([
      {
        from: 'r0',
        to: 'r2',
        kind: 'accept',
        about: '1.0 #3',
        legs: [],
        override: 0,
        regards: ['c1/1'],
      },
    ]);
    expect(view.overrides).toMatchObject([{ messages: [lost[0]?.id] }]);
  });

  it('attributes a delay override to the same one of several identical messages that the simulator delayed', () => {
    const address = { from: 'r0', to: 'r1', message: 'heartbeat', about: '1.0', occurrence: 2 };
    const delayOverride = { kind: 'delay', ms: 7, ...address } as const;
    const { messages } = buildRunView(
      simulateRecord({ ...LOST_WRITE, faults: [], overrides: [delayOverride] }, null),
    );
    const heartbeats = messages.filter(
      ({ from, to, kind }) => `${from}${to}${kind}` === 'r0r1heartbeat',
    );
    expect(heartbeats.map(({ override }) => override === 0).indexOf(true)).toBe(2);
    const affectedMessages = messages.filter(
      ({ because, override }) => because === 'override' || override !== null,
    );
    expect(affectedMessages).toMatchObject([{ because: 'override', override: 0, delayMs: 7 }]);
  });

  it('records leadership periods, downtime and the target of each fault', () => {
    const view = buildRunView(simulateRecord(LOST_WRITE, null));
    expect(view.periods).toContainEqual(
      expect.objectContaining({ lane: 'r1', kind: 'down', fromMs: 86, toMs: 236 }),
    );
    expect(view.periods.filter(({ kind }) => kind === 'leads').map(({ lane }) => lane)).toEqual([
      'r0',
      'r2',
    ]);
    expect(buildRunView(simulateRecord(STALE_READ, null)).faults).toMatchObject([{ lane: 'r0' }]);
  });

  it('records promises and periods of disk failure', () => {
    const diskFullFault = { kind: 'disk-full', target: 1, atMs: 150, forMs: 100 } as const;
    const view = buildRunView(
      simulateRecord({ ...LOST_WRITE, faults: [diskFullFault], overrides: [] }, null),
    );
    const promises = view.events.filter(({ kind }) => kind === 'promise');
    expect(promises.map(({ lane, label }) => `${lane} ${label}`).sort()).toEqual([
      'r0 promise 1.0',
      'r1 promise 1.0',
      'r2 promise 1.0',
    ]);
    expect(view.periods).toContainEqual(
      expect.objectContaining({ lane: 'r1', kind: 'failing', fromMs: 150, toMs: 250 }),
    );
  });

  it('includes each message delivery of the trace exactly once', () => {
    const run = simulateRecord(mixedFaultScenario(4, 10), null);
    const deliveries = (run.trace ?? []).filter(
      (entry) => 'frame' in entry && entry.frame !== null && entry.kind !== 'lost',
    );
    const legs = buildRunView(run).messages.flatMap((message) => message.legs);
    expect(legs.filter(({ fate }) => fate === 'delivered')).toHaveLength(deliveries.length);
  });

  it('shows the operations that probe for liveness but gives them no position in the linearization', () => {
    const view = buildRunView(simulateRecord(mixedFaultScenario(2, 3), null));
    const probes = view.operations.filter(({ isProbe }) => isProbe);
    const lanes = new Set(probes.map(({ lane }) => lane));
    expect(probes.map(({ outcome, order }) => [outcome, order])).toEqual(
      probes.map(() => ['ok', null]),
    );
    // Both clients send probes, and each of the two followers gets a dedicated probe client.
    expect(view.lanes.filter(({ id }) => lanes.has(id)).map(({ kind }) => kind)).toEqual([
      ...['client', 'client'],
      ...['probe', 'probe'],
    ]);
  });

  it('includes configurations, acceptor generations, snapshots and operator events', () => {
    const view = buildRunView(simulateRecord(RECONFIGURATION, null));
    expect(view.configurations.map(({ number, sentence }) => [number, sentence])).toEqual([
      [0, 'r0, r1 and r2 vote'],
      [1, 'r0, r1 and r3 (generation 1) vote'],
      [2, 'r0, r1 (generation 2) and r3 (generation 1) vote'],
    ]);
    const kinds = (lane: string): Set<string> =>
      new Set(view.events.filter((event) => event.lane === lane).map(({ kind }) => kind));
    expect([...kinds('r1')]).toEqual(
      expect.arrayContaining(['crash', 'restart', 'life', 'configure', 'snapshot']),
    );
    expect([...kinds('r0')]).toContain('operator');
    expect(view.lanes.at(-1)).toMatchObject({ id: 'r3', note: 'spare' });
  });

  it('shows each pipelined request in the diagram row of the process that invoked it', () => {
    const view = buildRunView(simulateRecord(RECONFIGURATION, null));
    const [, first, second] = view.operations;
    expect([first, second]).toMatchObject([
      { lane: 'c1', request: 'c1/1' },
      { lane: 'c2', request: 'c1/2' },
    ]);
    const requests = view.messages.filter(({ kind }) => kind === 'request');
    const senderByRequest = new Map(requests.map((message) => [message.about, message.from]));
    expect([senderByRequest.get('c1/1'), senderByRequest.get('c1/2')]).toEqual(['c1', 'c2']);
    expect(view.lanes.find(({ id }) => id === 'c2')?.note).toBe('with c1');
    const lanes = new Set(view.lanes.map(({ id }) => id));
    expect(
      view.messages.filter(({ from: sender, to }) => !lanes.has(sender) || !lanes.has(to)),
    ).toEqual([]);
  });

  it('shows the leader, the last response, the waiting operations and the start of a stall', () => {
    const url = new URL('../../scenarios/mutants/asks-the-same.json', import.meta.url);
    const scenario = parseScenario(readFileSync(url, 'utf8'), 'a.json');
    const view = failureView(buildRunView(simulateRecord(scenario, 'asks-the-same')));
    const labels = view?.operations.map(({ label }) => label) ?? [];
    expect(labels[0]).toBe('put(x, "a") = last response');
    expect(labels.slice(1)).toContain('put(p, "p") = no response');
    expect(view?.periods.map(({ kind }) => kind)).toContain('leads');
    expect(view?.events.filter(({ kind }) => kind === 'broken')).toMatchObject([
      { lane: 'r1', label: 'the wait begins' },
    ]);
  });

  it('shows a slow operation with all of its attempts and the start of the delay', () => {
    const url = new URL('../../scenarios/mutants/early-in-vain.json', import.meta.url);
    const scenario = parseScenario(readFileSync(url, 'utf8'), 'a.json');
    const run = simulateRecord(scenario, 'early-in-vain');
    expect(run.judgement.explanation).toContain('c1 at 4700 ms took 342 ms and was sent 5 times');
    const view = failureView(buildRunView(run));
    expect(view?.operations).toMatchObject([{ lane: 'c1', callMs: 4700 }]);
    expect(view?.operations[0]?.label).toBe('put(x, "a") = took 342 ms');
    expect(view?.messages.filter(({ kind }) => kind === 'request')).toHaveLength(5);
    expect(view?.events.filter(({ kind }) => kind === 'broken')).toMatchObject([
      { lane: 'r2', label: 'the wait begins' },
    ]);
  });

  it('labels accept messages with ballot and slot when the failure involves several ballots', () => {
    const acceptLabelsOf = (view: RunView): string[] =>
      view.failure?.messages.flatMap(({ kind, says = '' }) => (kind === 'accept' ? [says] : [])) ??
      [];
    expect(
      acceptLabelsOf(buildRunView(simulateRecord(LOST_WRITE, 'volatile-acceptance'))).join(),
    ).toMatch(/accept \d+\.\d+ #\d+ /);
  });

  it('includes the promise that omitted an accepted proposal in the failure view', () => {
    const url = new URL('../../scenarios/mutants/short-read-is-whole.json', import.meta.url);
    const scenario = parseScenario(readFileSync(url, 'utf8'), 'a.json');
    const { failure } = buildRunView(simulateRecord(scenario, 'short-read-is-whole'));
    const promises = failure?.messages.filter(({ kind }) => kind === 'promise') ?? [];
    expect(promises.map(({ from }) => from)).toContain('r0');
  });

  it('marks an invariant violation within the time range of the failure', () => {
    const view = buildRunView(simulateRecord(LOST_WRITE, 'volatile-acceptance'));
    const violation = view.events.find(({ kind }) => kind === 'broken');
    expect(violation?.label).toContain('chosen-once');
    expect(failureTimeRange(view)?.toMs).toBeGreaterThanOrEqual(violation?.atMs ?? Infinity);
  });
});

describe('time axis', () => {
  it('compresses idle time with a monotonic, invertible scale', () => {
    const scale = buildScale(findIdleGaps([10, 15, 600, 605], 700), 700, true);
    expect(scale.units).toBeLessThan(150);
    expect(scale.folds).toContainEqual({ fromMs: 15, toMs: 600 });
    for (const ms of [0, 3, 10, 14, 300, 601, 700])
      expect(msAt(scale, unitsAt(scale, ms))).toBeCloseTo(ms);
    expect(unitsAt(scale, 300)).toBeLessThan(unitsAt(scale, 301));
    expect(buildScale(findIdleGaps([10, 600], 700), 700, false).units).toBe(700);
  });

  it('keeps the minimum spacing between ticks', () => {
    const scale = buildScale(findIdleGaps([10, 15, 100, 103, 200, 202, 600, 605], 700), 700, true);
    const px = axisTicks(scale, 0, 700, 2, 60).map((ms) => unitsAt(scale, ms) * 2);
    expect(px.length).toBeGreaterThan(1);
    for (let index = 1; index < px.length; index++) {
      expect((px[index] ?? 0) - (px[index - 1] ?? 0)).toBeGreaterThanOrEqual(60);
    }
  });
});

describe('drawDiagram', () => {
  it('draws each item of a small run once and omits filtered messages', () => {
    const view = buildRunView(simulateRecord(LOST_WRITE, 'volatile-acceptance'));
    // Zoom in far enough that adjacent markers do not overlap.
    expect([...drawItemNames(view, 8)].sort()).toEqual([...itemsOf(view).keys()].sort());
    const filteredItems = drawItemNames(view, 2, {
      ...DISPLAY_OPTIONS,
      filter: { ...EVERY_MESSAGE, hidden: new Set(['heartbeat', 'accept']) },
    });
    const hidden = view.messages.filter(({ kind }) => kind === 'heartbeat' || kind === 'accept');
    expect(hidden.length).toBeGreaterThan(5);
    for (const { id } of hidden) expect(filteredItems).not.toContain(`msg=${String(id)}`);
  });

  it('omits and counts messages when there are too many to draw', { tags: 'slow' }, () => {
    const view = buildRunView(simulateRecord(mixedFaultScenario(8, 60), null));
    const layout = computeLayout(view, DISPLAY_OPTIONS);
    const diagram = drawDiagram(
      view,
      layout,
      { from: 0, pxPerUnit: 0.2, widthPx: 5000 },
      DISPLAY_OPTIONS,
      null,
    );
    expect(diagram.leftOut).toBe(view.messages.length);
    expect(itemNames(diagram.plot).some((name) => name.startsWith('msg='))).toBe(false);
  });

  it('skips operations outside the viewport', () => {
    const view = buildRunView(simulateRecord(mixedFaultScenario(4, 20), null));
    const layout = computeLayout(view, DISPLAY_OPTIONS);
    const names = itemNames(
      drawDiagram(view, layout, { from: 0, pxPerUnit: 10, widthPx: 400 }, DISPLAY_OPTIONS, null)
        .plot,
    );
    expect(names.filter((name) => name.startsWith('op=')).length).toBeLessThan(20);
  });
});

describe('timeline items and deep links', () => {
  it('gives every item a title and a position in the keyboard navigation', () => {
    const view = buildRunView(simulateRecord(mixedFaultScenario(3, 5), null));
    const items = itemsOf(view);
    for (const item of items.values()) expect(detailsOf(item).title).not.toBe('');
    const navigableItems = buildNavigationRows(view, items, () => true).flat();
    expect(navigableItems).toHaveLength(items.size);
  });

  it('round-trips link targets and rejects malformed ones', () => {
    expect(parseLinkTarget('#op=3')).toEqual({ run: 0, item: 'op=3' });
    for (const target of [
      { run: 0, item: 'msg=17' },
      { run: 2, item: 'fault=0' },
      { run: 1, item: null },
    ]) {
      expect(parseLinkTarget(formatDeepLink(target))).toEqual(target);
    }
    for (const fragment of ['', '#', '#top', '#op=x', '#op=3"]', '#run=-1&op=3']) {
      expect(parseLinkTarget(fragment)).toBeNull();
    }
  });

  it('round-trips view settings and ignores invalid time ranges', () => {
    const timeRange = { fromMs: 0, toMs: 12.5 };
    const lanes = { without: new Set(['c1', 'r2']), tablesFollow: true };
    const steps = { compare: false, allRows: true };
    const settings = { stretch: timeRange, ...lanes, fold: false, ...steps, isFailure: false };
    const target = { run: 0, item: 'op=3' };
    const link = formatDeepLink(target, undefined, undefined, settings);
    expect(link).toBe('#op=3&view=0-12.5&without=c1,r2&tables=view&fold=no&compare=no&rows=all');
    expect(parseViewSettings(link)).toEqual(settings);
    expect(parseViewSettings('#view=all')).toEqual({ stretch: 'all', isFailure: false });
    for (const invalidFragment of ['#view=', '#view=5', '#view=9-3', '#view=x-3', '#view=-3-5']) {
      expect(parseViewSettings(invalidFragment)).toEqual({ isFailure: false });
    }
    expect(parseViewSettings('#op=3')).toEqual({});
    expect(
      formatDeepLink(target, undefined, undefined, { ...DEFAULT_VIEW_SETTINGS, isFailure: true }),
    ).toBe('#op=3');
    const showAllLink = formatDeepLink(target, undefined, undefined, {
      ...DEFAULT_VIEW_SETTINGS,
      isFailure: false,
    });
    expect(showAllLink).toBe('#op=3&show=all');
  });
});

describe('text formatting', () => {
  it('truncates long values and escapes invisible characters', () => {
    const value = 'x'.repeat(5000);
    expect(showOperation({ kind: 'put', key: 'k', value }, 18)).toBe(
      `put(k, "${'x'.repeat(18)}…")`,
    );
    expect(escapeInvisible('a\u0000\u202e\ud800b😀\n')).toBe('a\\u0000\\u202e\\ud800b😀\\n');
  });
});

it('the failure-only view marks a fault that outlasts the failure', () => {
  const view = buildRunView(simulateRecord(STALE_READ, 'local-reads'));
  const endMs = view.failure?.endMs ?? NaN;
  const faults = view.faults
    .slice(0, 1)
    .flatMap(({ continues: _, ...fault }) =>
      [endMs, endMs + 1].map((toMs) => ({ ...fault, toMs })),
    );
  expect(view.faults[0]?.continues).toBe(true);
  expect(
    failureView({ ...view, faults })?.faults.map(({ toMs, continues }) => [toMs, continues]),
  ).toEqual([
    [endMs, undefined],
    [endMs, true],
  ]);
});
