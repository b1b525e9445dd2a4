/**
 * Finds a client that overlaps itself. It may send several requests at once, or its end times may be
 * too late, which would hide violations.
 */

import { positionIn } from '../format-error.ts';
import type { Source } from '../format-error.ts';
import type { Reading, Tally } from '../history-file.ts';
import type { ParsedOperation } from '../operations/build.ts';

/** Returns the operations of the chosen reading. They must be sorted by call time. */
export function askAboutOverlaps(
  source: Source,
  operations: readonly ParsedOperation[],
  { hasSerialClients }: Reading,
  tally: Tally,
): readonly ParsedOperation[] {
  const latest = new Map<number, ParsedOperation>();
  const successors = new Map<ParsedOperation, ParsedOperation>();
  for (const operation of operations) {
    if (operation.outcome !== 'ok') continue;
    const previous = latest.get(operation.process);
    latest.set(operation.process, operation);
    // Operations with the same start may be listed in either order.
    if (previous && previous.return > operation.call && operation.return !== previous.call)
      successors.set(previous, operation);
  }
  const [first] = successors;
  if (first === undefined) return operations;
  const lines = first.map(({ callOffset }) => positionIn(source, callOffset).line);
  tally.ask({
    subject: `whether the operations of one client really overlap, as at lines ${lines.join(' and ')}`,
    remedy:
      'If they do, use --order time. Otherwise give the start and end times one unit and one clock.',
    affects: 'pass',
    reading: { hasSerialClients: true },
  });
  if (!hasSerialClients) return operations;
  return operations.map((each) => {
    const next = successors.get(each)?.call;
    // Operations that share a timestamp overlap, so this one must end just before the next.
    return next === undefined ? each : { ...each, return: next - (next - each.call) / 1024 };
  });
}
