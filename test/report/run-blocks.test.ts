// Tests the columnar encoding of long runs, and checks that the diagram includes every operation at
// every zoom level.

// @module-tag sampled

import fc from 'fast-check';
import { beforeAll, describe, expect, it } from 'vitest';
import { EVERY_MESSAGE } from '../../src/report/view/message-filter.ts';
import type { DisplayOptions } from '../../src/report/draw/layout.ts';
import { computeLayout } from '../../src/report/draw/layout.ts';
import { drawDiagram } from '../../src/report/draw/diagram.ts';
import type { Shape } from '../../src/report/draw/shapes.ts';
import { buildRunView } from './with-plugin.ts';
import type { Block } from '../../src/report/view/run-blocks.ts';
import {
  eventBlocks,
  messageBlocks,
  operationColumns,
  readEvents,
  readMessages,
  readOperations,
} from '../../src/report/view/run-blocks.ts';
import { encodeColumns, decodeRows } from '../../src/report/view/column-encoding.ts';
import type { RunView } from '../../src/report/view/run-view.ts';
import { largeRun } from '../../bench/large-run.ts';
import { simulateRecord, RECONFIGURATION, mixedFaultScenario } from './records.ts';
import { sampleOf } from '../support/runs.ts';

const DISPLAY_OPTIONS: DisplayOptions = {
  filter: EVERY_MESSAGE,
  fold: true,
  matching: null,
  selected: null,
  selectedMessage: null,
  selectedEvent: null,
  hiddenLanes: new Set(),
};

const roundTripJson = <T>(value: T): T => JSON.parse(JSON.stringify(value)) as T;

/** Copies inherited properties into plain objects so that `toEqual` can compare decoded rows. */
const toPlainObjects = (rows: readonly object[]): object[] =>
  rows.map((row) => {
    const names: string[] = [];
    for (const name in row) names.push(name);
    return Object.fromEntries(names.map((name) => [name, (row as Record<string, unknown>)[name]]));
  });

const textPartsArbitrary = fc.array(
  fc.oneof(fc.integer(), fc.string(), fc.constantFrom('0', '007', '\u0000')),
);

const rowArbitrary = fc.record({
  number: fc.integer(),
  text: textPartsArbitrary.map((parts) => parts.join('')),
  few: fc.constantFrom('a', 'b 1'),
  mixed: fc.oneof(
    fc.constant(null),
    fc.boolean(),
    fc.double({ noNaN: true, noDefaultInfinity: true }),
  ),
});

describe('column encoding', () => {
  it('round-trips arbitrary rows through JSON', () => {
    fc.assert(
      fc.property(fc.array(rowArbitrary, { maxLength: 40 }), (rows) => {
        const decodedRows = decodeRows(roundTripJson(encodeColumns(rows)));
        expect(toPlainObjects(decodedRows)).toEqual(toPlainObjects(roundTripJson(rows)));
      }),
    );
  });
});

describe.each([
  ['a run with mixed faults', () => buildRunView(simulateRecord(mixedFaultScenario(6, 60), null))],
  ['a run with a reconfiguration', () => buildRunView(simulateRecord(RECONFIGURATION, null))],
  ['a long run', () => buildRunView(largeRun(1000, 20))],
])('encoded blocks of %s', { tags: 'slow' }, (_name, createView) => {
  let view: RunView;
  beforeAll(() => void (view = createView()));

  it('round-trips every message, event and operation', () => {
    const decodeBlocks = (
      blocks: Block[],
      read: (columns: Block['columns']) => object[],
    ): object[] => blocks.flatMap(({ columns }) => read(roundTripJson(columns)));
    expect(view.messages.length).toBeGreaterThan(100);
    expect(toPlainObjects(decodeBlocks(messageBlocks(view.messages), readMessages))).toEqual(
      view.messages,
    );
    expect(toPlainObjects(decodeBlocks(eventBlocks(view.events), readEvents))).toEqual(view.events);
    const { first, texts: textColumns } = roundTripJson(operationColumns(view.operations));
    expect(toPlainObjects(readOperations(first, () => textColumns))).toEqual(view.operations);
  });

  it('records the time range, ID range and message counts in each block header', () => {
    for (const { head, columns } of messageBlocks(view.messages)) {
      const rows = readMessages(roundTripJson(columns));
      const ends = rows.flatMap(({ sentMs, legs }) => [sentMs, ...legs.map(({ atMs }) => atMs)]);
      expect([head.fromMs, head.toMs]).toEqual([Math.min(...ends), Math.max(...ends)]);
      expect([head.firstId, head.lastId]).toEqual([rows[0]?.id, rows.at(-1)?.id]);
      for (const [kind, count] of Object.entries(head.kinds)) {
        expect(rows.filter((message) => message.kind === kind)).toHaveLength(count);
      }
    }
  });
});

function countIndividualOperations(shapes: readonly Shape[]): number {
  return shapes.reduce(
    (sum, { item, children }) =>
      sum + (item?.startsWith('op=') === true ? 1 : 0) + countIndividualOperations(children),
    0,
  );
}

function countDrawnOperations(
  view: RunView,
  pxPerUnit: number,
): { alone: number; together: number } {
  const layout = computeLayout(view, DISPLAY_OPTIONS);
  const window = { from: 0, pxPerUnit, widthPx: layout.scale.units * pxPerUnit };
  const { plot, together } = drawDiagram(view, layout, window, DISPLAY_OPTIONS, null);
  return { alone: countIndividualOperations(plot), together };
}

describe('diagram of a long run', { tags: 'slow' }, () => {
  it.each(sampleOf([0.01, 0.1, 1, 10]))(
    'draws every operation, individually or merged, at %d pixels per millisecond',
    (pxPerUnit) => {
      const view = buildRunView(largeRun(2000, 20));
      const { alone, together } = countDrawnOperations(view, pxPerUnit);
      expect(alone + together).toBe(view.operations.length);
      expect(together > 0).toBe(pxPerUnit < 1);
    },
  );
});
