// Links the rows of a story to the items of the run's timeline.

import type { Line } from '../../lab/narrative/lines.ts';
import type { RunView } from './run-view.ts';

/** Returns the URL fragment that selects a row in the timeline, or null if the row has no time. */
export type StoryLinker = (line: Line) => string | null;

/** A row without an item of its own shows this much time on each side. */
const MARGIN_MS = 20;

export const linkTo = (run: number, item: string): string =>
  run === 0 ? `#${item}` : `#run=${String(run)}&${item}`;

function itemOf(view: RunView, { atMs, operation, step, isFault, isFailure }: Line): string | null {
  const nameOf = (kind: string, item?: { readonly id: number }): string | null =>
    item === undefined ? null : `${kind}=${String(item.id)}`;
  if (operation !== undefined) return nameOf('op', view.operations[operation]);
  if (step !== undefined) {
    const message = view.messages.find(
      ({ sentMs, from, to }) => sentMs === atMs && from === step.node && to === step.peer,
    );
    return nameOf('msg', message);
  }
  const fault = view.faults.find(({ begun, fromMs }) => isFault && begun && fromMs === atMs);
  const violation = view.events.find(
    (event) => isFailure && event.kind === 'broken' && event.atMs === atMs,
  );
  return nameOf('fault', fault) ?? nameOf('event', violation);
}

export const storyLinker =
  (view: RunView, run: number): StoryLinker =>
  (line) => {
    const { atMs, when } = line;
    if (atMs === undefined || !/\d/.test(when)) return null;
    const range = [Math.max(0, atMs - MARGIN_MS), atMs + MARGIN_MS].map(Math.round).join('-');
    return linkTo(run, itemOf(view, line) ?? `view=${range}`);
  };
