// The simulated network, which decides whether, when and how often each message arrives. Without
// faults, every message has the same delay. Only noise, link faults and overrides change that, and
// each is keyed by the message's identity.

import type { LinkFault } from '../../../lab/faults/fault.ts';
import type { MessageAddress, Noise, Override, Scenario } from '../../../lab/scenario/scenario.ts';
import type { Message } from '../../protocol/message.ts';
import type { SentFrame } from '../type-extensions.ts';
import { formatMessageSubject } from '../../protocol/message-descriptors.ts';
import { addressKey, randomUnit, randomKey, randomUpTo, messageIdentity } from './keyed-random.ts';

/** One-way message delay on a fault-free network. */
export const BASE_DELAY_MS = 5;

type MessageOverride = Extract<Override, MessageAddress>;

/** An active link fault and its index in the scenario. */
interface ActiveLinkFault {
  readonly index: number;
  readonly fault: LinkFault;
  /** The replica that the fault targets, or null. */
  readonly targetReplica: number | null;
  /** Number of messages that the fault may still affect. */
  remaining: number;
  /** Copies of the fault's filters, because faults come in too many shapes to read quickly. */
  readonly messageKind: LinkFault['message'];
  readonly only: LinkFault['only'];
  readonly links: LinkFault['links'];
}

export interface Network {
  readonly seed: number;
  readonly noise: Noise | null;
  /** Number of messages sent so far, keyed by message identity. */
  readonly occurrences: Map<number, number>;
  readonly overrides: Map<number, MessageOverride[]>;
  active: ActiveLinkFault[];
  /** True if the scenario has no noise, link faults or message overrides. */
  readonly isFaultFree: boolean;
  /**
   * Set after the workload's last response. It disables network faults so that the final liveness
   * check can require progress.
   */
  isHealed: boolean;
  readonly deviations: Override[] | null;
}

/**
 * A sender or receiver. Its number is hashed into random decisions about its messages, and scenario
 * files refer to it by name.
 */
export interface Endpoint {
  readonly number: number;
  readonly name: string;
}

/** The arrival times of a message and the cause of any deviation from normal delivery. */
export interface DeliveryPlan {
  readonly arrivals: readonly number[];
  readonly because: SentFrame['because'];
  /** The index of the fault that holds the last arrival and may release it earlier, or null. */
  readonly heldBy: number | null;
}

export function newNetwork(scenario: Scenario, keepDeviations: boolean): Network {
  const overrides = new Map<number, MessageOverride[]>();
  for (const override of scenario.overrides) {
    if (!('message' in override)) continue;
    const key = addressKey(override);
    const others = overrides.get(key);
    if (others === undefined) overrides.set(key, [override]);
    else others.push(override);
  }
  return {
    seed: scenario.seed,
    noise: scenario.noise,
    occurrences: new Map(),
    overrides,
    active: [],
    isFaultFree:
      scenario.noise === null &&
      overrides.size === 0 &&
      !scenario.faults.some((fault) => 'perMille' in fault),
    isHealed: false,
    deviations: keepDeviations ? [] : null,
  };
}

/** Activates a link fault. `targetReplica` is null if the fault does not target a replica. */
export function beginLinkFault(
  network: Network,
  index: number,
  fault: LinkFault,
  targetReplica: number | null,
): void {
  network.active.push({
    index,
    fault,
    targetReplica,
    remaining: fault.most ?? Infinity,
    messageKind: fault.message,
    only: fault.only,
    links: fault.links,
  });
}

export function endLinkFault(network: Network, index: number): void {
  network.active = network.active.filter((active) => active.index !== index);
}

function appliesTo(
  { messageKind, only, links, targetReplica, remaining }: ActiveLinkFault,
  from: number,
  to: number,
  message: Message,
): boolean {
  if (remaining === 0) return false;
  if (messageKind !== undefined && messageKind !== message.kind) return false;
  if (only !== undefined && targetReplica !== (only.direction === 'in' ? to : from)) return false;
  if (links === undefined) return true;
  return links.some((link) => link.from === from && link.to === to);
}

/** How the delivery of one message differs from fault-free delivery. */
interface Deviation {
  dropped: boolean;
  delayMs: number;
  /** Milliseconds from the first arrival to the second, or null. */
  duplicateMs: number | null;
  because: SentFrame['because'];
  heldBy: number | null;
}

function addNoise(noise: Noise, deviation: Deviation, key: number): void {
  const { delayMsMax, dropPerMille, duplicatePerMille } = noise;
  if (delayMsMax > 0) deviation.delayMs = randomUpTo(key, 'delay', delayMsMax);
  if (dropPerMille > 0) deviation.dropped = randomUnit(key, 'drop') * 1000 < dropPerMille;
  if (duplicatePerMille > 0 && randomUnit(key, 'duplicate') * 1000 < duplicatePerMille) {
    const max = delayMsMax + BASE_DELAY_MS;
    deviation.duplicateMs = randomUpTo(key, 'duplicate-delay', max);
  }
  if (deviation.dropped || deviation.delayMs > 0 || deviation.duplicateMs !== null) {
    deviation.because = 'noise';
  }
}

/**
 * A number for each fault kind, which is hashed into the fault's random decisions. Changing a
 * number changes how existing scenarios run.
 */
const FAULT_CODE: Readonly<Record<LinkFault['kind'], number>> = {
  drop: 4,
  delay: 5,
  reorder: 7,
  duplicate: 9,
};

/**
 * Applies a link fault to a message. Its randomness is keyed by the fault's start time rather than
 * its index, so removing one fault does not affect the others.
 */
function addFault(deviation: Deviation, active: ActiveLinkFault, key: number): void {
  const { fault } = active;
  const faultKey = randomKey(key, fault.atMs, FAULT_CODE[fault.kind]);
  if (randomUnit(faultKey, 'fault-hits') * 1000 >= fault.perMille) return;
  active.remaining--;
  deviation.because = 'fault';
  if ('until' in fault) {
    deviation.heldBy = active.index;
    if (fault.kind === 'delay') deviation.delayMs += fault.maxMs;
    else deviation.duplicateMs = fault.maxMs;
    return;
  }
  switch (fault.kind) {
    case 'drop':
      deviation.dropped = true;
      return;
    case 'delay':
      deviation.delayMs +=
        fault.steady === true ? fault.maxMs : randomUpTo(faultKey, 'fault-ms', fault.maxMs);
      return;
    case 'reorder':
      deviation.delayMs += randomUpTo(faultKey, 'fault-ms', fault.maxMs);
      return;
    case 'duplicate':
      deviation.duplicateMs = randomUpTo(faultKey, 'fault-ms', fault.maxMs);
      return;
  }
}

function addOverrides(network: Network, deviation: Deviation, address: MessageAddress): void {
  for (const override of network.overrides.get(addressKey(address)) ?? []) {
    deviation.because = 'override';
    if (override.kind === 'drop') deviation.dropped = true;
    else if (override.kind === 'delay') deviation.delayMs += override.ms;
    else deviation.duplicateMs = override.ms;
  }
}

function recordDeviation(
  deviations: Override[],
  deviation: Deviation,
  address: MessageAddress,
): void {
  if (deviation.dropped) {
    deviations.push({ kind: 'drop', ...address });
    return;
  }
  if (deviation.delayMs > 0) deviations.push({ kind: 'delay', ms: deviation.delayMs, ...address });
  if (deviation.duplicateMs !== null) {
    deviations.push({ kind: 'duplicate', ms: deviation.duplicateMs, ...address });
  }
}

const NO_ARRIVALS: readonly number[] = [];

/** Decides whether and when a message sent at `nowMs` arrives. */
export function planDelivery(
  network: Network,
  nowMs: number,
  from: Endpoint,
  to: Endpoint,
  message: Message,
): DeliveryPlan {
  const baseArrivalMs = nowMs + BASE_DELAY_MS;
  const { seed, noise, overrides, active, deviations } = network;
  if (network.isHealed || network.isFaultFree) {
    return { arrivals: [baseArrivalMs], because: 'sent', heldBy: null };
  }
  const identity = messageIdentity(from.number, to.number, message);
  const occurrence = network.occurrences.get(identity) ?? 0;
  network.occurrences.set(identity, occurrence + 1);
  const deviation: Deviation = {
    dropped: false,
    delayMs: 0,
    duplicateMs: null,
    because: 'sent',
    heldBy: null,
  };
  const key = randomKey(seed, identity, occurrence);
  if (noise !== null) addNoise(noise, deviation, key);
  for (const fault of active) {
    if (appliesTo(fault, from.number, to.number, message)) addFault(deviation, fault, key);
  }
  if (overrides.size > 0 || deviations !== null) {
    const about = formatMessageSubject(message);
    const messageAddress = {
      from: from.name,
      to: to.name,
      message: message.kind,
      about,
      occurrence,
    };
    addOverrides(network, deviation, messageAddress);
    if (deviations !== null) recordDeviation(deviations, deviation, messageAddress);
  }
  return arrivalsOf(deviation, baseArrivalMs);
}

function arrivalsOf(deviation: Deviation, baseArrivalMs: number): DeliveryPlan {
  const { because, dropped, delayMs, duplicateMs, heldBy } = deviation;
  if (dropped) return { arrivals: NO_ARRIVALS, because, heldBy: null };
  const first = baseArrivalMs + delayMs;
  const arrivals = duplicateMs === null ? [first] : [first, first + duplicateMs];
  return { arrivals, because, heldBy };
}
