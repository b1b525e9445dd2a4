// Generates the faults that cause a rare event, such as a transfer or the installation of a snapshot.

import fc from 'fast-check';
import type { Fault, FaultKind } from '../../../lab/faults/fault.ts';
import type { Arbitrary } from '../../../lab/generate/draw.ts';
import { composite, oneOf } from '../../../lab/generate/draw.ts';
import type { Scenario } from '../../../lab/scenario/scenario.ts';
import type { Message } from '../../protocol/message.ts';
import type { CoveragePoint } from '../../replica/coverage-points.ts';
import type { ChangedSettings, Membership } from '../faults.ts';
import { clusterSize } from '../../../lab/scenario/size.ts';
import { subsetOf } from './choices.ts';
import { settingsChange, upgradeCondition } from './settings-change.ts';

export interface EventContext extends Pick<Scenario, 'replicas' | 'cluster'> {
  readonly isSimulated: boolean;
  readonly atMs: number;
  /** The replica that probably leads. */
  readonly leader: number;
  /** Another initial voter, which the event concerns. */
  readonly subject: number;
}

export interface Cause {
  readonly faults: readonly Fault[];
  /** An estimate of the time until the event is over. */
  readonly lengthMs: number;
  /** The replica that probably leads afterward. Default: the same as before. */
  readonly successor?: number;
  /** A message that the event would lose, and that arrives with the partition instead. */
  readonly late?: Message['kind'];
}

export interface RareEvent {
  /** The fault kinds that the event may use. */
  readonly kinds: readonly FaultKind[];
  /** The coverage points that a replica reaches during the event. */
  readonly marks: readonly CoveragePoint[];
  /** The kinds of message that the event causes. */
  readonly messages: readonly Message['kind'][];
  readonly cause: (context: EventContext) => Arbitrary<Cause>;
}

/** A lease that outlasts an election, so that only the lease prevents a second leader. */
export const LONG_LEASE_MS = 500;

const ELECTION_MESSAGES = ['prepare', 'promise', 'nack'] as const;
const CATCH_UP_MESSAGES = ['catch-up', 'decided', 'snapshot', 'snapshot-next'] as const;
const CHANGE_MARKS = ['configuration-proposed', 'configuration-applied'] as const;

const leaseMsIn = ({ cluster: { settings } = {} }: EventContext): number =>
  settings?.reads === 'lease' ? (settings.leaseMs ?? 0) : 0;

/** The usual time from the loss of a leader to the next term. */
const electionMs = (context: EventContext): number => Math.max(300, leaseMsIn(context) + 150);

export const replicasOf = (cluster: Pick<Scenario, 'replicas' | 'cluster'>): number[] =>
  Array.from({ length: clusterSize(cluster) }, (_, id) => id);

const transferTo = ({ subject, atMs }: EventContext): Fault => ({
  kind: 'transfer',
  to: subject,
  atMs,
  forMs: 200,
});

export const membershipChanges = (context: EventContext): Arbitrary<Membership> =>
  composite((draw) => {
    const { replicas, leader, subject } = context;
    const ids = replicasOf(context);
    const add = ids.length > replicas ? draw(oneOf(...ids.slice(replicas))) : subject;
    const remove = draw(oneOf(leader, subject));
    const kept = draw(subsetOf(ids, 0.5));
    const quorums = oneOf({ phase1: replicas, phase2: 1 }, { phase1: 1, phase2: replicas });
    return draw(
      oneOf<Membership>(
        { kind: 'add', replica: add },
        { kind: 'remove', replica: remove },
        { kind: 'replace', remove, add },
        { kind: 'set', voters: ids.filter((id) => id === add || kept.includes(id)) },
        { kind: 'set', voters: ids.slice(draw(oneOf(0, 1, 2)) % ids.length) },
        { kind: 'quorums', ...draw(quorums) },
      ),
    );
  });

const lengthOf = (faults: readonly Fault[], fromMs: number): number =>
  Math.max(0, ...faults.map(({ atMs, forMs }) => atMs + forMs - fromMs));

export const RARE_EVENTS = {
  transfer: {
    kinds: ['transfer'],
    marks: ['transferred'],
    messages: ['transfer', ...ELECTION_MESSAGES],
    cause: (context) =>
      fc.constant<Cause>({
        faults: [transferTo(context)],
        lengthMs: 30,
        successor: context.subject,
      }),
  },
  abortedTransfer: {
    kinds: ['transfer', 'partition'],
    marks: ['transfer-timed-out'],
    messages: ['transfer'],
    cause: (context) =>
      oneOf('in', 'in', 'in', 'out').chain((direction) => {
        const shape = { kind: 'one-way', target: context.subject, direction } as const;
        const outage: Fault = { kind: 'partition', shape, atMs: context.atMs, forMs: 20 };
        const cause = { faults: [outage, transferTo(context)], lengthMs: 380 };
        return oneOf<Cause>(cause, { ...cause, late: 'transfer' });
      }),
  },
  members: {
    kinds: ['reconfigure'],
    marks: CHANGE_MARKS,
    messages: ['join', 'decided', ...ELECTION_MESSAGES],
    cause: (context) =>
      membershipChanges(context).map((change): Cause => ({
        faults: [{ kind: 'reconfigure', change, atMs: context.atMs, forMs: 400 }],
        lengthMs: 40,
      })),
  },
  settings: {
    kinds: ['change-settings'],
    marks: CHANGE_MARKS,
    messages: ELECTION_MESSAGES,
    cause: (context) =>
      settingsChange(context, context.isSimulated, context.atMs).map((faults): Cause => ({
        faults,
        lengthMs: lengthOf(faults, context.atMs) + electionMs(context),
      })),
  },
  unfinishedSettings: {
    kinds: ['change-settings', 'transfer'],
    marks: [],
    messages: [],
    cause(context) {
      const { leader, subject, atMs } = context;
      const changes =
        leaseMsIn(context) === LONG_LEASE_MS
          ? oneOf<ChangedSettings>(
              { reads: 'index' },
              { leaseMs: 30 },
              { reads: 'log', leaseMs: 30 },
            )
          : fc.constant<ChangedSettings>({ reads: 'lease', leaseMs: LONG_LEASE_MS });
      return changes.chain((settings) => {
        const faults = replicasOf(context).flatMap((target): Fault[] =>
          target === leader
            ? []
            : [
                {
                  kind: 'change-settings',
                  target,
                  settings,
                  ...upgradeCondition(context),
                  atMs,
                  forMs: 5,
                },
              ],
        );
        // The runbook has the operator transfer leadership before the last restart.
        const readyMs = leaseMsIn(context) + 70;
        const transfer = transferTo({ ...context, atMs: atMs + readyMs });
        return oneOf<Cause>(
          { faults, lengthMs: 10 },
          { faults, lengthMs: readyMs },
          { faults: [...faults, transfer], lengthMs: readyMs + 40, successor: subject },
        );
      });
    },
  },
  upgrade: {
    kinds: ['upgrade'],
    marks: ['format-raised', 'configuration-applied'],
    messages: ELECTION_MESSAGES,
    cause: (context) =>
      oneOf(0, 40, 100).map((gapMs): Cause => {
        const faults = replicasOf(context).map((turn, _, { length }): Fault => {
          const target = (context.subject + turn) % length;
          return { kind: 'upgrade', target, atMs: context.atMs + turn * gapMs, forMs: 10 };
        });
        return { faults, lengthMs: lengthOf(faults, context.atMs) + electionMs(context) };
      }),
  },
  snapshot: {
    kinds: ['partition'],
    marks: ['snapshot-sent', 'snapshot-installed', 'snapshot-installed'],
    messages: CATCH_UP_MESSAGES,
    cause: ({ subject: target, atMs }) =>
      oneOf(140, 250).map((forMs): Cause => ({
        faults: [{ kind: 'partition', shape: { kind: 'isolate', target }, atMs, forMs }],
        lengthMs: forMs + 50,
      })),
  },
  emptyDisk: {
    kinds: ['wipe'],
    marks: ['snapshot-installed', 'readmitted', 'configuration-applied'],
    messages: ['join', ...CATCH_UP_MESSAGES],
    cause: ({ subject: target, atMs }) =>
      fc.constant<Cause>({ faults: [{ kind: 'wipe', target, atMs, forMs: 10 }], lengthMs: 150 }),
  },
  restart: {
    kinds: ['crash'],
    marks: ['restarted-with-acceptances'],
    messages: [],
    cause(context) {
      const { leader, subject, atMs } = context;
      const ids = replicasOf(context);
      const followers = ids.filter((id) => id !== leader);
      const groups = fc.oneof(
        { weight: 2, arbitrary: fc.constant([subject]) },
        { weight: 3, arbitrary: fc.constant(followers) },
        { weight: 1, arbitrary: oneOf<number[]>([leader], ids) },
      );
      return groups.map((targets: readonly number[]): Cause => ({
        faults: targets.map((target) => ({ kind: 'crash', target, atMs, forMs: 5 })),
        lengthMs: targets.includes(leader) ? electionMs(context) : 10,
      }));
    },
  },
  election: {
    kinds: ['partition', 'pause'],
    marks: ['canvassed', 'pre-empted'],
    messages: ['canvass', 'support', ...ELECTION_MESSAGES],
    cause: (context) =>
      composite((draw): Cause => {
        const timing = { atMs: context.atMs, forMs: electionMs(context) + draw(oneOf(0, 100)) };
        const outage = oneOf<Fault>(
          { kind: 'partition', shape: { kind: 'isolate', target: 'leader' }, ...timing },
          { kind: 'pause', target: 'leader', ...timing },
        );
        return {
          faults: [draw(outage)],
          lengthMs: timing.forMs,
          successor: context.leader === 0 ? 1 : 0,
        };
      }),
  },
} as const satisfies Record<string, RareEvent>;
