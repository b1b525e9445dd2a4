// Keyed randomness. Each random value is a hash of the scenario's seed and the identity of the
// event it affects, rather than the next value of a stream. Removing one operation therefore leaves
// most of a run unchanged. Overrides identify messages by a readable form of the same identities.

import {
  hashNumber,
  mix,
  mixInt,
  mixString,
  newHash,
  hashToUnitInterval,
} from '../../../base/hash.ts';
import { mixMessage } from '../../protocol/message-descriptors.ts';
import type { Message } from '../../protocol/message.ts';
import type { MessageAddress } from '../../../lab/scenario/scenario.ts';

/** The decision that a random value is used for. */
export type Purpose =
  | 'delay'
  | 'drop'
  | 'duplicate'
  | 'duplicate-delay'
  | 'slow-sync'
  | 'election-jitter'
  | 'fault-hits'
  | 'fault-ms'
  | 'tear'
  | 'tear-sectors'
  | 'damage-count'
  | 'damage-sector'
  | 'damage-recent'
  | 'damage-kind'
  | 'damage-bit'
  | 'core';

const PURPOSE_CODE: Record<Purpose, number> = {
  delay: 1,
  drop: 2,
  duplicate: 3,
  'duplicate-delay': 4,
  'slow-sync': 5,
  'election-jitter': 6,
  'fault-hits': 7,
  'fault-ms': 8,
  tear: 9,
  'tear-sectors': 10,
  'damage-count': 11,
  'damage-sector': 12,
  'damage-kind': 13,
  'damage-bit': 14,
  core: 15,
  'damage-recent': 16,
};

const PURPOSE_CODES = new Map(Object.entries(PURPOSE_CODE));

/**
 * Hashes a message's identifying fields together with its sender and receiver endpoints. After a
 * hash collision, the two identities share an occurrence counter, which is still deterministic.
 */
export function messageIdentity(from: number, to: number, message: Message): number {
  return mixMessage(mixInt(mixInt(0, from + 1), to + 1), message);
}

/** Returns the key from which all random values for one occurrence of an event are derived. */
export function randomKey(seed: number, identity: number, occurrence: number): number {
  return mixInt(mixInt(mixInt(0x2545f491, seed), identity), occurrence);
}

/** Returns the pseudorandom number in [0, 1) for a key and purpose. */
export function randomUnit(key: number, purpose: Purpose): number {
  return hashToUnitInterval(key, PURPOSE_CODES.get(purpose) ?? 0);
}

/** Returns the pseudorandom integer in [0, `max`] for a key and purpose. */
export function randomUpTo(key: number, purpose: Purpose, max: number): number {
  return Math.floor(randomUnit(key, purpose) * (max + 1));
}

/** Hashes an override's message address for use as a map key. */
export function addressKey(address: MessageAddress): number {
  const hash = newHash();
  mixString(hash, address.from);
  mixString(hash, address.to);
  mixString(hash, address.message);
  mixString(hash, address.about);
  mix(hash, address.occurrence);
  return hashNumber(hash);
}
