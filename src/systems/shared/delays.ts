// Computes the random delay of a message in virtual time, according to the pattern of the noise.

import { hashInt, hashToUnitInterval, mix, mixString, newHash } from '../../base/hash.ts';
import type { MessageAddress, Scenario } from '../../lab/scenario/scenario.ts';

/** The share of messages that `delay-bounded` delays. A typical case then has two to five of them. */
const DELAYED_SHARE = 1 / 32;
/** The share of links that fall behind under `pct`. */
const SLOW_LINK_SHARE = 1 / 3;
/** A link falls behind within this multiple of the maximum delay from the start of the run. */
const CHANGE_WITHIN = 4;

/** Returns whole milliseconds. `random` returns a number in [0, 1) that is specific to the message. */
export function noiseDelayMs(
  { noise, seed }: Scenario,
  { from, to }: MessageAddress,
  sentMs: number,
  random: () => number,
): number {
  if (noise === null || noise.delayMsMax === 0) return 0;
  const { delayMsMax, pattern } = noise;
  if (pattern === undefined) return Math.floor(random() * (delayMsMax + 1));
  if (pattern === 'delay-bounded') return random() < DELAYED_SHARE ? delayMsMax : 0;
  const hash = newHash();
  mix(hash, seed);
  mixString(hash, `${from} ${to}`);
  const ofLink = (salt: number): number => hashToUnitInterval(hashInt(hash), salt);
  const isBehind = ofLink(1) < SLOW_LINK_SHARE && sentMs >= ofLink(2) * CHANGE_WITHIN * delayMsMax;
  return isBehind ? delayMsMax : Math.floor((ofLink(3) * delayMsMax) / 4);
}
