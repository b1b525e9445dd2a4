/** Races calls against the requests that `object` has left pending, such as a load or a recovery. */

import type { Choice, PendingEvent, Schedule } from '../engine/pending-event.ts';
import { first } from '../engine/pending-event.ts';
import type { Call } from '../engine/plan.ts';
import { withMode } from '../engine/plan.ts';
import { createRng, pick } from '../engine/rng.ts';
import { SETUP_OWNER } from '../engine/world.ts';
import type { CheckedRun } from '../oracle/check-run.ts';
import type { Runner } from '../runner.ts';
import { Agenda } from './directed/agenda.ts';
import type { Case } from './directed/planner.ts';
import type { DirectedSearch } from './directed/search.ts';

/** Workers that never pause have no last step. */
const STEPS_MAX = 40;
const RANDOM_RUNS = 10;

interface StartupHost {
  readonly clients: number;
  /** `count` is the number of runs so far. */
  allowsRun(count: number): boolean;
  record(attempt: CheckedRun): Promise<void>;
}

/** The startup takes `lead` steps, the call takes up to `span`, and then the startup continues. */
interface Overlap {
  readonly each: Case;
  readonly lead: number;
  readonly span: number;
}

type Chooser = (messages: readonly PendingEvent[], step: number) => PendingEvent;

const isStartup = ({ owner }: PendingEvent): boolean => owner === SETUP_OWNER;

/** Lets `choose` pick from the calls' messages and the oldest of the startup, whose instances thus take turns. */
function createSchedule(late: ReadonlySet<string>, choose: Chooser): Schedule {
  let step = 0;
  return {
    next(ready): Choice {
      const messages = ready.filter(({ dueMs, owner }) => dueMs === null && !late.has(owner));
      const oldest = messages.find(isStartup);
      const choices = messages.filter((turn) => turn === oldest || !isStartup(turn));
      return { turn: choices.length > 0 ? choose(choices, step++) : first(ready) };
    },
    joins: () => null,
  };
}

/** Interrupts the startup at each step with one call, and the call at each step with the startup. Random orders of two calls follow. */
export async function searchStartup(
  runner: Runner,
  search: DirectedSearch,
  host: StartupHost,
): Promise<void> {
  let count = 0;
  const run = async (each: Case, choose: Chooser): Promise<void> => {
    const { plan, late } = search.planOf(each);
    count++;
    const create = (): Schedule => createSchedule(late, choose);
    await host.record(await runner.attemptFully(withMode(plan, 'startup'), create));
  };
  const calls = search.openingCalls;
  const agenda = new Agenda<Overlap>();
  for (const [index, call] of calls.entries()) {
    const rank = calls.findIndex(([method]) => method === call[0]) === index ? 0 : 2;
    const withReaders: Case = { setup: [], clients: [[call]] };
    const cases = [withReaders];
    // A later call may repair the damage before the final checks see it.
    if (search.planOf(withReaders).late.size > 0) cases.unshift({ ...withReaders, readers: [] });
    for (const each of cases) {
      agenda.add(rank, { each, lead: 1, span: Infinity });
      agenda.add(rank, { each, lead: 0, span: 2 });
    }
  }
  while (!agenda.isEmpty && host.allowsRun(count)) {
    const { rank } = agenda;
    const { each, lead, span } = agenda.take() as Overlap;
    const lastSwitch = span === Infinity ? lead : span;
    let hasLaterSwitch = false;
    await run(each, (messages, step) => {
      const isCallsTurn = step >= lead && step < lead + span;
      if (step === lastSwitch) hasLaterSwitch = messages.length > 1;
      return messages.find((turn) => isStartup(turn) !== isCallsTurn) ?? first(messages);
    });
    if (hasLaterSwitch && lastSwitch < STEPS_MAX)
      agenda.add(rank + 1, { each, lead: span === Infinity ? lead + 1 : 0, span: span + 1 });
  }
  const random = createRng(runner.seed);
  for (let left = RANDOM_RUNS; left > 0 && host.allowsRun(count); left--) {
    const pair: Call[][] = [[pick(random, calls)], [pick(random, calls)]];
    await run({ setup: [], clients: pair.slice(0, host.clients) }, (all) => pick(random, all));
  }
}
