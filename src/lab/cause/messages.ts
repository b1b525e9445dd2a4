// Selects the messages for the story of a failure that has no evidence from further runs.

import type { CauseStep } from '../run/cause.ts';
import { EMPTY_OUTCOME } from '../run/outcome.ts';
import type { RunRecord } from '../run/record.ts';
import type { RecordedStep } from '../run/recording.ts';
import { violatedMsOf } from '../run/violation-time.ts';
import { foldRepeats, limitRows, toRows } from './rows.ts';
import { Trail, valuesOf } from './trail.ts';

/** A long run contributes only its last messages before the violation. */
const MESSAGES_MAX = 500;

/** Returns the rare messages between nodes before the violation. `nameOf` returns null for a client. */
export function selectMessages(
  { messages = [], history, judgement, failures, faultPeriods = [] }: RunRecord,
  nameOf: (endpoint: string) => string | null,
): CauseStep[] {
  if (messages.length === 0) return [];
  const failed = { outcome: { ...EMPTY_OUTCOME, history, failures, faultPeriods }, judgement };
  const untilMs = violatedMsOf({ history, failures, judgement });
  const steps = messages
    .flatMap(({ from, to, type, content, sentMs, arrivals }, order): RecordedStep | [] => {
      const node = nameOf(from);
      const peer = nameOf(to);
      if (node === null || peer === null || sentMs > untilMs || content === '') return [];
      const arrivedMs = arrivals.find(({ lost }) => lost === undefined)?.atMs;
      const transfer = { atMs: sentMs, order, node, label: type, text: content, places: [] };
      return { ...transfer, kind: 'message', peer, arrivedMs };
    })
    .slice(-MESSAGES_MAX);
  const run = {
    ...failed,
    recording: { steps, statements: new Map(), sources: new Map() },
  };
  const trail = new Trail(valuesOf(run), [run]);
  return limitRows(foldRepeats(toRows(trail, trail.stepsOf(run))));
}
