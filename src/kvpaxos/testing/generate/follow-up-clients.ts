// Generates the clients of a follow-up case, which write one key and read it at every replica.

import type { Trigger } from '../../../lab/faults/fault.ts';
import { pausesBefore, spreadOver } from '../../../lab/generate/dense.ts';
import type { Arbitrary } from '../../../lab/generate/draw.ts';
import { chance, composite, oneOf } from '../../../lab/generate/draw.ts';
import type { ClientPlan, PlannedOperation } from '../../../lab/scenario/scenario.ts';

const KEY = 'x';

/** The time that a new client needs to register and to write. */
const FIRST_WRITE_MS = 46;

/** The usual duration of an operation, which a client's pauses must allow for. */
const OPERATION_MS = 18;

/** The operations that the clients of all replicas share, before and during the partition. */
const EARLY_READS = 18;
const LATE_READS = 36;
const WRITERS = 2;
const WRITES = 12;

export interface FollowUpTimes {
  /** The start of the last event. */
  readonly eventMs: number;
  /** The expected start and end of the partition. */
  readonly splitMs: number;
  readonly endMs: number;
}

type Call = () => Omit<PlannedOperation, 'afterMs'>;

function clientAt(
  firstReplica: number,
  call: Call,
  pausesMs: readonly number[],
  after?: Trigger,
): ClientPlan {
  const operations = pausesMs.map((afterMs, nth) => ({
    ...(nth === 0 && after && { after }),
    afterMs,
    ...call(),
  }));
  return { firstReplica, operations };
}

/**
 * A client leaves a replica that does not respond, so new clients start with the partition. With
 * `hasTriggers`, more start with the next term: they read at once, and again after its first write.
 */
export function followUpClients(
  replicas: readonly number[],
  { eventMs, splitMs, endMs }: FollowUpTimes,
  hasTriggers: boolean,
): Arbitrary<ClientPlan[]> {
  return composite((draw) => {
    let writes = 0;
    const put: Call = () => ({
      operation: { kind: 'put', key: KEY, value: `${String(writes++)}.` },
    });
    const get: Call = () => ({ operation: { kind: 'get', key: KEY }, read: 'here' });
    const pauses = (fromMs: number, toMs: number, count: number): number[] =>
      pausesBefore(draw(spreadOver({ fromMs, toMs }, Math.ceil(count)))).map((ms, nth) =>
        nth === 0 ? ms : Math.max(0, ms - OPERATION_MS),
      );
    const term = { event: 'leads', nth: 1, fromMs: draw(chance(0.2)) ? eventMs : splitMs } as const;
    const afterTerm = (replica: number): ClientPlan[] => [
      clientAt(replica, put, [0, 20], term),
      clientAt(replica, get, [draw(oneOf(0, 3)), 0], term),
      clientAt(replica, get, [FIRST_WRITE_MS + draw(oneOf(0, 15)), 15, 30], term),
    ];
    return [
      ...Array.from({ length: WRITERS }, (_, nth) =>
        clientAt(
          0,
          put,
          nth === 0
            ? pauses(0, endMs, WRITES)
            : pauses(Math.max(0, eventMs - 150), splitMs + 100, WRITES),
        ),
      ),
      ...replicas.flatMap((replica) => [
        clientAt(replica, get, pauses(60, splitMs + 30, EARLY_READS / replicas.length)),
        clientAt(replica, get, pauses(splitMs, endMs, LATE_READS / replicas.length)),
        ...(hasTriggers ? afterTerm(replica) : [clientAt(replica, put, pauses(splitMs, endMs, 4))]),
      ]),
    ];
  });
}
