// Turns the steps of a probe into entries: each new point, times its faults, times their durations.

import { describeCrashPoint } from '../faults/server-faults.ts';
import { chance, seeds } from '../generate/draw.ts';
import { allowsFault, isSpare, roleOf } from '../generate/stage.ts';
import { isStatementSite } from '../run/activity.ts';
import type { ClientPlan, Scenario } from '../scenario/scenario.ts';
import type { Durations } from './durations.ts';
import { SHORT_MS } from './durations.ts';
import type { Entry, PlanSettings } from './entry.ts';
import { formatDuration } from '../../base/numbers.ts';
import type { Observation, Step } from './observation.ts';
import type { Outage, Treatment } from './step-faults.ts';
import {
  crashesAt,
  diskErrorsAt,
  disturbancesAt,
  failuresAt,
  isJobCall,
  lostAnswerAt,
  otherServer,
  outageOf,
  OUTAGES,
  pausesAt,
  repeatedCrashAt,
} from './step-faults.ts';
import { TURN_MS } from './sequences.ts';
import { crashPointOf } from '../faults/fault.ts';
import { strikeKeyOf } from './observation.ts';

/** These amounts are added to the rank of a point's entries. */
const LATER = {
  library: 3,
  furtherOutage: 2,
  read: 2,
  repeatedLine: 1,
  otherShape: 2,
  underFault: 1,
  idlePoll: 4,
  // A job that calls a service changes two stores, and no transaction covers both.
  serviceCall: -7,
  serviceOutage: -3,
} as const;

/** One line gets entries for at most this many different requests. */
const REQUESTS_MAX = 8;

const PHASE_NOTES = {
  operation: '',
  background: ', in the background',
  recovery: ', during recovery',
  'first-start': ', in the first start',
} as const;

/** Statements and HTTP requests are the user's, whichever library sends them. */
const isOwnCode = ({ point: { stack = [] }, request }: Step): boolean =>
  Boolean(request?.label) ||
  stack.some((frame) =>
    frame.endsWith('`') ? isStatementSite(frame) : !frame.includes('node_modules'),
  );

const postpone = (entries: readonly Entry[], ranks: number): Entry[] =>
  entries.map((entry) => ({ ...entry, rank: entry.rank + ranks }));

export class Points {
  readonly #settings: PlanSettings;
  readonly #durations: Durations;
  /** The members of each named group that already have entries. */
  readonly #groups = new Map<string, string[]>();
  /** The roles that change files, and those that receive requests from other nodes. */
  readonly #fileWriters = new Set<number>();
  readonly #dependencies = new Set<number>();

  constructor(settings: PlanSettings, durations: Durations) {
    this.#settings = settings;
    this.#durations = durations;
  }

  /** Adds a member to a group. Returns its position, or null if the group already has it. */
  #add(group: readonly unknown[], member: unknown = null): number | null {
    const name = JSON.stringify(group);
    const key = JSON.stringify(member);
    const members = this.#groups.get(name) ?? [];
    this.#groups.set(name, members);
    return members.includes(key) ? null : members.push(key) - 1;
  }

  /** Nodes that run the same program share their points. A leader counts as a role of its own. */
  #roleOf(node: number): number {
    const { stage } = this.#settings;
    return stage.hasLeader && node < stage.servers ? Math.min(1, node) : roleOf(stage, node);
  }

  #placeOf({ node, point, request, phase }: Step): string {
    const { nameOf } = this.#settings;
    const call = request?.label
      ? `${point.reply ? 'the reply to ' : ''}${request.label}`
      : describeCrashPoint(point);
    return `${nameOf(node)}${request ? ` → ${nameOf(request.peer)}` : ''}: ${call}${PHASE_NOTES[phase]}`;
  }

  /** The case keeps the faults and the operations of `probe` that lead to the step. */
  #entryOf(
    probe: Scenario,
    { node, timeMs, operations, entity }: Pick<Step, 'node' | 'timeMs' | 'operations' | 'entity'>,
    place: string,
    { name, rank, faults, continues, witnessMs, rival, backgroundMs }: Treatment,
  ): Entry {
    const { sequences, stage, scenarioOf } = this.#settings;
    const cost =
      this.#durations.costOf(Math.max(0, timeMs) + (faults[0]?.forMs ?? 0)) + (operations >> 4);
    const scenario: Entry['scenario'] = (draw) => {
      const count = Math.max(1, operations) + (continues ? sequences.roundLength - 1 : 0);
      let clients: ClientPlan[] = probe.clients.slice(0, 1).map((client) => ({
        ...client,
        operations: client.operations
          .slice(0, count)
          .filter(({ afterMs }, nth) => nth < operations || afterMs <= TURN_MS),
      }));
      const earlier = probe.faults.filter(({ kind, atMs }) => kind !== 'idle' && atMs <= timeMs);
      const fromMs = Math.max(0, timeMs);
      if (rival !== undefined) clients = sequences.withRival(clients, rival, fromMs, entity);
      if (witnessMs !== undefined)
        clients = sequences.withWitness(clients, otherServer(stage, node), fromMs + witnessMs);
      if (draw?.(chance(0.5))) clients = sequences.variant(draw(seeds)).withOwnArguments(clients);
      return {
        ...scenarioOf(clients, [...faults, ...earlier]),
        ...(backgroundMs && { backgroundMs }),
      };
    };
    return { place, fault: name, rank: rank + Math.floor(Math.log2(cost) / 2), cost, scenario };
  }

  /** Returns the entries for the steps that no earlier probe has reached. */
  entriesFor(probe: Scenario, { steps }: Observation): Entry[] {
    for (const { node, point } of steps)
      if (point.call !== 'send') this.#fileWriters.add(this.#roleOf(node));
    for (const { request } of steps)
      if (request) this.#dependencies.add(this.#roleOf(request.peer));
    // No client notices when a worker is interrupted, so workers hide the most bugs.
    const ordered = this.#settings.sequences
      .inOrderOfClaim(steps)
      // A spare runs the same program, so it could take the place of a follower at a point.
      .filter(({ node }) => !isSpare(this.#settings.stage, node))
      .map((step) => this.#withRoleOfNode(step))
      .sort((left, right) => this.#roleOf(right.node) - this.#roleOf(left.node));
    const siteOf = ({ node, point, request }: Step): string =>
      JSON.stringify([this.#roleOf(node), point.stack, point.reply, request?.label]);
    const working = ordered.filter(({ isIdle, phase }) => !isIdle && phase === 'background');
    const busySites = new Set(working.map(siteOf));
    const isWasted = (step: Step): boolean =>
      step.isIdle === true && step.phase === 'background' && busySites.has(siteOf(step));
    return [
      ...ordered.flatMap((step) => (isWasted(step) ? [] : this.#entriesAt(probe, step))),
      ...ordered.flatMap((step) =>
        isWasted(step) ? postpone(this.#entriesAt(probe, step), LATER.idlePoll) : [],
      ),
    ];
  }

  /** A supporting node serves other nodes or works on its own, independently of the clients. */
  #withRoleOfNode(step: Step): Step {
    const { node, phase, request } = step;
    const isRunning = phase === 'operation' || phase === 'background';
    if (node < this.#settings.stage.servers || !isRunning) return step;
    const isServing = request === undefined && this.#dependencies.has(this.#roleOf(node));
    return isServing
      ? { ...step, phase: 'operation', shape: '' }
      : { ...step, phase: 'background' };
  }

  #entriesAt(probe: Scenario, step: Step): Entry[] {
    const { stage, sequences, settles } = this.#settings;
    const durations = this.#durations;
    const {
      node,
      phase,
      request,
      lost,
      shape,
      point: { call, stack = [], reply },
    } = step;
    const role = this.#roleOf(node);
    const peer = request && this.#roleOf(request.peer);
    const site = [role, phase, call, stack, reply, lost];
    const isHealthy =
      phase !== 'first-start' &&
      probe.faults.every(({ kind, atMs }) => kind === 'idle' || atMs > step.timeMs);
    // Each kind of operation may use a shared line in its own way.
    const isRead = sequences.isRead(shape);
    const followsShape =
      phase === 'operation' || (request !== undefined && sequences.roundLength > 1 && !isRead);
    const variant = this.#add([site, peer, request?.label], followsShape && !lost ? shape : '');
    if (variant === null || (variant > 0 && !isHealthy)) return [];
    if ((this.#add(site, [peer, request?.label]) ?? 0) >= REQUESTS_MAX) return [];
    // A `fetch` has no stack, so only its label tells it from the others.
    const line = ['line', phase, call, stack[0] ?? request?.label, reply, lost];
    const isRepeat = (this.#add(line, site) ?? 0) > 0;
    const readDelay = isRead && phase === 'operation' ? LATER.read : 0;
    const delay =
      (isOwnCode(step) ? 0 : LATER.library) +
      (isRepeat ? LATER.repeatedLine : 0) +
      (variant > 0 ? LATER.otherShape : 0) +
      (isHealthy ? 0 : LATER.underFault);
    const treatments = crashesAt(stage, step, this.#fileWriters.has(role));
    const outages: Entry[] = [];
    // A supporting node that only answers is covered by the requests to it.
    const isAnswer = call === 'send' && phase === 'operation' && node >= stage.servers;
    const lostAnswer = isAnswer && isHealthy ? lostAnswerAt(this.#settings, step) : [];
    if (isAnswer) treatments.splice(this.#fileWriters.has(role) ? 2 : 1, Infinity, ...lostAnswer);
    // Most further sends from one line of a library belong to a handshake.
    else if (call === 'send' && !request && isRepeat && !isOwnCode(step)) treatments.splice(1);
    else if (isHealthy && !lost) {
      treatments.push(
        ...failuresAt(this.#settings, step, durations),
        ...pausesAt(stage, step, durations),
        ...(isOwnCode(step) ? repeatedCrashAt(stage, step, durations) : []),
        ...diskErrorsAt(stage, step),
      );
      const isFirst = !reply && this.#add(['activity', role, phase, peer, request?.label]) !== null;
      if (isFirst && phase === 'background') treatments.push(...disturbancesAt(step));
      // Each request may have a retry loop of its own, which one kind of long outage exhausts.
      if (request !== undefined && !reply)
        outages.push(
          ...postpone(
            this.#outagesOf(probe, request.peer, isFirst ? OUTAGES : ['refused'], step),
            isFirst ? 0 : delay + LATER.furtherOutage,
          ),
        );
    }
    const entries = treatments
      .filter(({ faults }) => faults.every((fault) => allowsFault(stage, fault)))
      .map((treatment) => ({
        ...this.#entryOf(probe, step, this.#placeOf(step), treatment),
        ...this.#strikeOf(step, treatment),
      }));
    const isUrgent = settles && isJobCall(stage, step) && !step.isIdle && delay === 0;
    return [
      ...entries.flatMap((entry) =>
        postpone([entry], isUrgent && entry.rank < 1 ? LATER.serviceCall : delay + readDelay),
      ),
      ...postpone(outages, isUrgent ? LATER.serviceOutage : readDelay),
    ];
  }

  /** If only the final state counts, the later writes of a catch-up can hide a loss. */
  #strikeOf({ node, point, lost }: Step, { faults: [first] }: Treatment): Pick<Entry, 'strike'> {
    const { stage, settles } = this.#settings;
    const isAtFile = first && crashPointOf(first) && point.call !== 'send' && !point.firstStart;
    return isAtFile && node < stage.servers && !settles ? { strike: strikeKeyOf(point, lost) } : {};
  }

  /** Returns outages of the nodes that got no request, such as leaders, workers and peers over UDP. */
  remainingOutages(probe: Scenario): Entry[] {
    const { targets } = this.#settings.stage;
    if (targets.length === 1) return [];
    return targets.flatMap((node) =>
      this.#add(['outages'], this.#roleOf(node)) === null
        ? []
        : this.#outagesOf(probe, node, OUTAGES),
    );
  }

  /** Each outage is short at first. A longer one follows for as long as the delays between retries grow. */
  #outagesOf(probe: Scenario, target: number, ways: readonly Outage[], step?: Step): Entry[] {
    const { stage, nameOf, settles, onCappedOutage } = this.#settings;
    const { timeMs = 1.5 * TURN_MS, operations = 2 } = step ?? {};
    const place = step ? this.#placeOf(step) : `${nameOf(target)}: all connections`;
    this.#add(['outages'], this.#roleOf(target));
    const entriesOf = (
      way: Outage,
      forMs: number,
      rank: number,
      retryMs: number | null,
    ): Entry[] => {
      const fault = outageOf(stage, way, target, step ?? timeMs, forMs);
      if (fault === undefined) return [];
      const isFirst = forMs === SHORT_MS;
      const entry = this.#entryOf(probe, { node: target, timeMs, operations }, place, {
        name: `${way} for ${formatDuration(forMs)}`,
        rank,
        faults: [fault],
        continues: true,
        // A later write could restart a delivery that the program has given up.
        witnessMs: isFirst || settles ? undefined : forMs - SHORT_MS,
      });
      if (retryMs === null) return [entry];
      const expand = (seen: Observation): Entry[] => {
        const { nextMs, isCapped } = this.#durations.nextOutage(seen, timeMs, forMs);
        const seenMs = this.#durations.retryMs(seen);
        // A silence starts no retry before its first timeout.
        const mayGrow = seenMs > retryMs || (isFirst && way === 'silent');
        if (isCapped && (nextMs === null || !mayGrow)) onCappedOutage(nextMs ?? forMs);
        return [
          ...(nextMs === null
            ? []
            : entriesOf(
                way,
                nextMs,
                isFirst ? rank - Number(seenMs > 0) : rank + 3,
                mayGrow ? seenMs : null,
              )),
          ...(isFirst ? this.entriesFor(entry.scenario(null), seen) : []),
        ];
      };
      return [{ ...entry, expand }];
    };
    // Jobs that call a service often give up after a few attempts, so this outage precedes the crashes.
    const refusedRank = step && isJobCall(stage, step) ? -4 : 0;
    return ways.flatMap((way) =>
      entriesOf(way, SHORT_MS, (way === 'refused' ? refusedRank : 2) + (step ? 0 : 1), 0),
    );
  }
}
