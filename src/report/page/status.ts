// Builds the status line above a diagram, which reports omitted items and how to reveal them.

import type { Diagram } from '../draw/diagram.ts';
import type { RunData } from './run-data.ts';

/** Counts of the items in the visible range that the diagram omits or merges. */
export type OmittedCounts = Pick<
  Diagram,
  'leftOut' | 'together' | 'placesLeftOut' | 'momentsLeftOut' | 'namesLeftOut'
>;

const MINOR_EVENTS_LABEL = 'decided slots and other minor events';

/** The text that follows each count in the status line. */
const ZOOM_HINTS: readonly (readonly [keyof OmittedCounts, string])[] = [
  [
    'together',
    'operations in this range are merged: zoom in to see each one. Conflicting operations are never merged.',
  ],
  [
    'placesLeftOut',
    'more points of the longest linearizable prefix are in this range: zoom in to see them.',
  ],
  ['leftOut', 'messages are in this range: zoom in to see them.'],
  ['momentsLeftOut', `${MINOR_EVENTS_LABEL} are in this range: zoom in to see them.`],
  ['namesLeftOut', 'message labels are hidden: zoom in, or hover over an arrow.'],
];

/** Returns the status text, which is empty if the diagram omits nothing. */
export function describeOmissions({ view, lazyLists }: RunData, counts: OmittedCounts): string {
  const hasLogLines = view.events.some(({ kind }) => kind === 'log');
  const notes = ZOOM_HINTS.filter(([field]) => counts[field] > 0).map(([field, hint]) => {
    const text = hasLogLines ? hint.replace(MINOR_EVENTS_LABEL, 'log lines') : hint;
    return `${counts[field].toLocaleString('en')} ${text}`;
  });
  const lost = (lazyLists?.messages.lost() ?? 0) + (lazyLists?.events.lost() ?? 0);
  if (lost > 0) {
    notes.push(
      `${lost.toLocaleString('en')} messages or events cannot be shown: this file was altered after it was written.`,
    );
  }
  if (view.leftOut.length > 0) notes.push(`Omitted from this page: ${view.leftOut.join(' ')}`);
  if (!view.traced) notes.push('This run has no trace, so messages cannot be shown.');
  return notes.join(' ');
}
