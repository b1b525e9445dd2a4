/**
 * Derives fault intervals from the events of Jepsen's fault injector, the `:nemesis` process.
 * Jepsen logs each action twice: when it starts and when it completes.
 *
 * Source: the `:perf` maps of jepsen.nemesis.combined define which action ends which fault.
 * `:start` and `:stop` are the defaults in jepsen.checker.perf.
 */

import type { Fault, HistoryFile } from '../history-file.ts';
import type { RawEvent } from './pairing.ts';

export interface NemesisEvent {
  readonly f: string;
  /** The number of client events that precede this event in the file. */
  readonly eventsBefore: number;
}

/**
 * Maps each recovery action to the action that it undoes. In addition, any `stop-x` undoes
 * `start-x`.
 */
const RECOVERY_ACTIONS = new Map([
  ['stop', 'start'],
  ['start', 'kill'],
  ['resume', 'pause'],
  ['reset-clock', 'bump-clock'],
]);
const LASTING_FAULTS = new Set(RECOVERY_ACTIONS.values());

const actionUndoneBy = (f: string): string | undefined =>
  f.startsWith('stop-') ? f.replace('stop', 'start') : RECOVERY_ACTIONS.get(f);

const faultName = (f: string): string => (f === 'start' ? 'nemesis' : f.replace(/^start-/, ''));

/**
 * Adds the fault intervals to a history. `events` lists the client events in file order, and
 * `ordered` lists them in real-time order.
 */
export function withFaults(
  history: HistoryFile,
  nemesisEvents: readonly NemesisEvent[],
  events: readonly RawEvent[],
  ordered: readonly RawEvent[] = events,
): HistoryFile {
  const faults = buildFaults(nemesisEvents, events, ordered);
  return faults.length === 0 ? history : { ...history, faults };
}

/** Returns the faults in the order in which they started. */
function buildFaults(
  nemesisEvents: readonly NemesisEvent[],
  events: readonly RawEvent[],
  ordered: readonly RawEvent[],
): Fault[] {
  const positions = new Map(
    ordered === events ? [] : ordered.map((event, position) => [event, position]),
  );
  const timestampOf = ({ eventsBefore }: NemesisEvent): number => {
    const previousEvent = events[eventsBefore - 1];
    return (
      0.5 + (previousEvent === undefined ? -1 : (positions.get(previousEvent) ?? eventsBefore - 1))
    );
  };
  // In a test that kills processes, `:start` restarts them and does not begin a fault.
  const hasKills = nemesisEvents.some(({ f }) => f === 'kill');
  const startsInterval = (f: string): boolean =>
    f.startsWith('start-') || (LASTING_FAULTS.has(f) && !(f === 'start' && hasKills));
  const faults: { name: string; from: number; to: number | null }[] = [];
  const activeFaults = new Map<string, (typeof faults)[number]>();
  nemesisEvents.forEach((nemesisEvent, index) => {
    const { f } = nemesisEvent;
    const timestamp = timestampOf(nemesisEvent);
    const undoneAction = actionUndoneBy(f) ?? '';
    const endingFault = activeFaults.get(undoneAction);
    if (endingFault !== undefined) {
      endingFault.to = timestamp;
      activeFaults.delete(undoneAction);
    } else if (startsInterval(f)) {
      if (activeFaults.has(f)) return;
      const fault = { name: faultName(f), from: timestamp, to: null };
      faults.push(fault);
      activeFaults.set(f, fault);
    } else if (undoneAction === '' && f !== '' && !f.startsWith('check')) {
      const last = faults.at(-1);
      if (nemesisEvents[index - 1]?.f === f && last?.name === f) last.to = timestamp;
      else faults.push({ name: f, from: timestamp, to: timestamp });
    }
  });
  return faults;
}
