// Implements the exploration strategies for kvpaxos. Each strategy derives a fault schedule and
// network noise from a draft.

import fc from 'fast-check';
import type { Fault, Link, LinkFault } from '../../../lab/faults/fault.ts';
import type { Noise } from '../../../lab/scenario/scenario.ts';
import type { Draft, FaultDraft, Knobs } from '../../../lab/generate/draft.ts';
import type { FaultLimits } from '../../../lab/faults/descriptor.ts';
import type { Arbitrary } from '../../../lab/generate/draw.ts';
import { chance, composite, oneOf } from '../../../lab/generate/draw.ts';
import { generateFault } from '../../../lab/generate/faults.ts';
import { FOLDER_FAULTS } from '../faults.ts';
import { below } from './choices.ts';
import { everyLink, expandFaultDraft } from './faults.ts';
import { stateLossFaults } from './state-loss.ts';
import { generateFaultTrigger } from './triggers.ts';
import { generateCompoundFault } from './compound-faults.ts';
import type { Strategy } from '../../../lab/generate/strategies.ts';

const TRIGGERED_PERCENT = 75;

/** Returns the delay between a trigger and its fault, which is zero for half of all drafts. */
function afterTriggerMs({ at }: FaultDraft): number {
  return at < 50 ? 0 : at * 2 - 90;
}

function triggeredFaults(draft: FaultDraft, context: FaultLimits): Fault[] {
  const fault = generateFault(draft, context);
  if (draft.moment + draft.nth * 13 >= TRIGGERED_PERCENT * 2) return [fault];
  return [
    { ...fault, after: generateFaultTrigger(draft, context.replicas), atMs: afterTriggerMs(draft) },
  ];
}

const DEVIATIONS_MAX = 4;
const DEVIATION_MESSAGE_TYPES = [
  'accept',
  'accepted',
  'prepare',
  'promise',
  'decided',
  'heartbeat',
  'reply',
];

/** Picks one link. Returns an empty list for a single-replica cluster. */
function linksOf({ target, shape }: FaultDraft, replicas: number): Link[] {
  if (replicas < 2) return [];
  const from = target % replicas;
  return [{ from, to: (from + 1 + (shape % (replicas - 1))) % replicas }];
}

/** The time for which a fault waits for the next matching message. */
const NEXT_MESSAGE_WINDOW_MS = 500;

/** Restricts a fault to the next one or two messages to or from the current or previous leader. */
function selectNextMessages({ level, nth, target }: FaultDraft, message: string): MessageSelection {
  const direction = message === 'reply' || level % 2 === 0 ? 'out' : 'in';
  const only = { target: target % 2 === 0 ? 'leader' : 'old-leader', direction } as const;
  return { only, most: 1 + (nth % 2), forMs: NEXT_MESSAGE_WINDOW_MS };
}

type MessageSelection = Required<Pick<LinkFault, 'only' | 'most' | 'forMs'>>;

/**
 * Generates a fault that delays, drops or duplicates one message type. It affects either one link
 * for a short time or the next few matching messages.
 */
function generateDeviation(draft: FaultDraft, context: FaultLimits): Fault {
  const { kind, level, length, shape } = draft;
  const message = DEVIATION_MESSAGE_TYPES[shape % DEVIATION_MESSAGE_TYPES.length] ?? 'accept';
  const links = message === 'reply' ? {} : { links: linksOf(draft, context.replicas) };
  const commonFields = {
    message,
    perMille: 1000,
    after: generateFaultTrigger(draft, context.replicas),
    atMs: afterTriggerMs(draft),
    ...(level % 3 === 1 ? selectNextMessages(draft, message) : { ...links, forMs: 1 + length }),
  };
  const maxMs = 20 + level * 6;
  if (kind % 3 === 0) return { kind: 'drop', ...commonFields };
  return kind % 3 === 1
    ? { kind: 'delay', maxMs, ...commonFields }
    : { kind: 'duplicate', maxMs, ...commonFields };
}

function delayBoundedFaults({ faults }: Draft, context: FaultLimits): Fault[] {
  return faults.slice(0, DEVIATIONS_MAX).flatMap((draft) => {
    if (draft.level % 3 === 0) return triggeredFaults(draft, context);
    return [generateDeviation(draft, context)];
  });
}

const PRIORITY_STEP_MS = 12;
const LOWEST_PRIORITY_DELAY_MS = 400;

function delayLink(link: Link, delayMs: number, atMs: number, forMs: number): Fault {
  return {
    kind: 'delay',
    links: [link],
    perMille: 1000,
    maxMs: delayMs,
    steady: true,
    atMs,
    forMs,
  };
}

/**
 * Generates faults for probabilistic concurrency testing (PCT). Each link gets a random priority,
 * modeled as a constant delay. About half of the generated faults demote a link to the lowest
 * priority at a random time, and the rest are ordinary faults.
 */
function pctFaults({ faults }: Draft, context: FaultLimits): Arbitrary<Fault[]> {
  const links = everyLink(context.replicas);
  const { horizonMs } = context;
  const rest = faults.flatMap((draft) => {
    const link = links[draft.target % links.length];
    if (draft.level % 2 === 0 || link === undefined) return expandFaultDraft(draft, context);
    const atMs = Math.floor((draft.at * horizonMs) / 100);
    return [delayLink(link, LOWEST_PRIORITY_DELAY_MS, atMs, horizonMs)];
  });
  return composite((draw) => {
    const ranks = links.flatMap((link) => {
      const rank = draw(below(links.length));
      return rank === 0 ? [] : [delayLink(link, rank * PRIORITY_STEP_MS, 0, horizonMs * 2)];
    });
    return [...ranks, ...rest];
  });
}

function generateFaults(
  strategy: Strategy,
  draft: Draft,
  context: FaultLimits,
  usesSpecialFaults: boolean,
): Arbitrary<Fault[]> {
  switch (strategy) {
    case 'random-walk':
      return fc.constant(draft.faults.flatMap((fault) => expandFaultDraft(fault, context)));
    case 'triggers':
      return fc.constant(draft.faults.flatMap((fault) => triggeredFaults(fault, context)));
    case 'delay-bounded':
      return fc.constant(delayBoundedFaults(draft, context));
    case 'pct':
      return pctFaults(draft, context);
    case 'scenes':
      return oneOf(1, 2).map((count) =>
        draft.faults
          .slice(0, count)
          .flatMap((fault) => generateCompoundFault(fault, context, usesSpecialFaults)),
      );
  }
}

/** Makes half of all disk wipes restore an old copy of the disk. */
const withStaleDisk = (fault: Fault): Fault =>
  fault.kind === 'wipe' && fault.atMs % 2 === 0 ? { ...fault, old: true } : fault;

/**
 * Generates a draft's faults with the given strategy, omitting kinds that the system does not
 * support.
 */
export function faultsForStrategy(
  strategy: Strategy,
  draft: Draft,
  context: FaultLimits,
  usesSpecialFaults: boolean,
): Arbitrary<Fault[]> {
  return generateFaults(strategy, draft, context, usesSpecialFaults).map((generatedFaults) => {
    const faults = usesSpecialFaults ? generatedFaults.map(withStaleDisk) : generatedFaults;
    return faults.filter(({ kind }) => context.suffered.includes(kind));
  });
}

/**
 * Generates faults that test the handling of data directories. Most cases use a script that tries
 * to make a replica forget its votes. The rest mix directory faults with other faults at random
 * times.
 */
export function generateDirectoryFaults(
  { faults }: Draft,
  context: FaultLimits,
): Arbitrary<Fault[]> {
  const [first] = faults;
  const directoryContext = { ...context, kinds: FOLDER_FAULTS };
  return chance(0.75).map((isScripted) => {
    const generatedFaults =
      first !== undefined && isScripted
        ? stateLossFaults(first, context)
        : faults.flatMap((draft, index) =>
            expandFaultDraft(draft, index % 2 === 0 ? directoryContext : context),
          );
    return generatedFaults.filter(({ kind }) => context.suffered.includes(kind));
  });
}

/**
 * Removes random background message delays, drops and duplicates for strategies that control
 * message timing themselves. Disk latency is always kept.
 */
export function noiseForStrategy(strategy: Strategy, knobs: Knobs, noise: Noise): Noise {
  const isQuiet = strategy === 'delay-bounded' || strategy === 'pct';
  // Noise usually disrupts the timing of scripted faults.
  const isMostlyQuiet = strategy === 'scenes' && knobs.drop + knobs.duplicate > 0;
  const isHalfQuiet = strategy === 'triggers' && knobs.drop % 2 === 0;
  if (!isQuiet && !isMostlyQuiet && !isHalfQuiet) return noise;
  return { ...noise, delayMsMax: 0, dropPerMille: 0, duplicatePerMille: 0 };
}
