// Decides when each operation is sent to the servers, and to which node first.

import type { Trigger } from '../../lab/faults/fault.ts';
import type { Dispatch, ExpiredWait } from '../../lab/run/observations.ts';
import { FIRST_PROBE_PROCESS } from '../../lab/scenario/size.ts';
import type { PlannedSpan } from '../../lab/scenario/span.ts';
import { spanOf } from '../../lab/scenario/span.ts';
import type { Call, RunClock } from '../shared/clients.ts';
import type { Results } from '../shared/results.ts';
import { TRIGGER_TIMEOUT_MS } from '../shared/triggers.ts';
import type { Cluster } from './cluster.ts';
import type { EventWaits, Resume } from './event-waits.ts';
import type { Sequencer } from './sequencer.ts';
import type { Targets } from './targets.ts';

export interface DispatchSettings {
  readonly cluster: Cluster;
  readonly sequencer: Sequencer;
  readonly clock: RunClock;
  readonly targets: Targets;
  readonly events: EventWaits;
  /** The active idle periods, which operations wait for. */
  readonly idlePeriods: ReadonlySet<Promise<void>>;
}

/** A background client only follows the other parts, so it does not keep their waits open. */
const weightOf = ({ lane }: Call): number => Number(lane.isBackground !== true);

export class Dispatcher {
  /** The scenario's operations that have been invoked, in that order. */
  readonly dispatches: Dispatch[] = [];
  readonly expiredWaits: ExpiredWait[] = [];
  readonly #settings: DispatchSettings;
  readonly #results: Results;
  /** The number of operations that each client has scheduled. */
  readonly #counts = new Map<number, number>();

  constructor(settings: DispatchSettings, results: Results) {
    this.#settings = settings;
    this.#results = results;
  }

  schedule(call: Call, invoke: (node?: number) => void, omit?: () => void): void {
    const { cluster, clock, events, targets } = this.#settings;
    const { client, isOneShot } = call.lane;
    const { after, node: target } = call.planned;
    const operation = this.#counts.get(client) ?? 0;
    this.#counts.set(client, operation + 1);
    const proceed = (waitedMs: number, eventNode?: number): void => {
      this.#whenDue(call, () => {
        const own = target === 'event' ? eventNode : target;
        const node = own === undefined ? own : targets.ofOperation(own) % cluster.mainCount;
        const first = node ?? call.lane.node % cluster.mainCount;
        if (client < FIRST_PROBE_PROCESS)
          this.dispatches.push({ client, operation, node: first, waitedMs });
        invoke(node);
      });
    };
    events.countBusy(weightOf(call));
    if (after === undefined) return proceed(0);
    const sinceMs = clock.nowMs();
    this.#awaitEvent(call, after, (event) => {
      if (event !== null) return proceed(Math.max(0, event.atMs - sinceMs), event.replica);
      if (isOneShot) return omit?.();
      const waitedMs = TRIGGER_TIMEOUT_MS;
      this.expiredWaits.push({ client, operation, atMs: clock.nowMs(), waitedMs });
      proceed(waitedMs);
    });
  }

  /** Must follow each invocation, after the client has scheduled its next operation. */
  onEnd(call: Call): void {
    const toMs = spanOf(call.planned)?.toMs;
    if (toMs !== undefined) this.#settings.sequencer.markDone(toMs);
    this.#settings.events.countBusy(-weightOf(call));
  }

  #awaitEvent({ lane }: Call, trigger: Trigger, resume: Resume): void {
    const { events } = this.#settings;
    if (!lane.isOneShot) return events.waitAtMost(TRIGGER_TIMEOUT_MS, trigger, resume);
    events.countBusy(-1);
    events.waitUntilEnd(trigger, (event) => {
      if (event !== null) events.countBusy(1);
      resume(event);
    });
  }

  #whenDue({ lane, planned, operation }: Call, invoke: () => void): void {
    const { cluster, sequencer, idlePeriods } = this.#settings;
    const start = (): void => {
      const producers = this.#results.pendingFor(operation);
      if (producers.length === 0) invoke();
      else void Promise.race(producers).then(start);
    };
    const isTriggered = planned.after !== undefined;
    const isPaced = lane.isOneShot && sequencer.isPaced && !isTriggered;
    const span: PlannedSpan | null = isPaced ? { fromMs: planned.afterMs } : spanOf(planned);
    const begin = (): void => {
      const [idle] = idlePeriods;
      if (span !== null) void this.#startInOrder(span, start);
      else if (idle === undefined) start();
      else void idle.then(begin);
    };
    // An open span replaces the delay, so that a slow response does not postpone later operations.
    const isOpen = span !== null && span.toMs === undefined;
    const delayMs = isOpen ? 0 : planned.afterMs;
    // The code that reports an event may belong to a node, so the operation starts in a timer of its own.
    if (delayMs > 0 || isTriggered) cluster.waiter.after(delayMs, begin);
    else begin();
  }

  async #startInOrder({ fromMs, toMs }: PlannedSpan, start: () => void): Promise<void> {
    const { sequencer, cluster, clock } = this.#settings;
    if (!sequencer.isPaced && fromMs > clock.nowMs())
      await cluster.waiter.sleep(fromMs - clock.nowMs());
    await sequencer.waitForEarlier(fromMs);
    start();
    if (toMs !== undefined) sequencer.markDone(fromMs);
  }
}
