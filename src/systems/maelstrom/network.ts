// The simulated network between Maelstrom nodes. Delays, drops and duplicates are derived from a
// hash of each message's content instead of a global counter, so removing one operation leaves the
// rest of the run unchanged. Overrides identify messages in the same way.

import {
  hashInt,
  hashNumber,
  mix,
  mixString,
  newHash,
  hashToUnitInterval,
} from '../../base/hash.ts';
import type { Arrival, RecordedMessage } from '../../lab/run/recorded-message.ts';
import type { MessageAddress, Override, Scenario } from '../../lab/scenario/scenario.ts';
import type { RunOptions } from '../../lab/run/outcome.ts';
import type { MaelstromDefinition } from './definition.ts';
import type { Scheduler } from './scheduler.ts';
import type { Message } from './message.ts';
import { formatBody, isClient, typeOf } from './message.ts';
import { noiseDelayMs } from '../shared/delays.ts';

/** The latency of a client's message, and the least latency of any other. */
const BASE_LATENCY_MS = 1;

/** A report cannot show more messages than this, so a traced run with more keeps none. */
const MESSAGES_MAX = 50_000;

const SALTS = { delay: 1, drop: 2, duplicate: 3, again: 4, latency: 5 } as const;

/** The maximum delay between a message and its duplicate. Short delays are more likely. */
const DUPLICATE_DELAY_MS_MAX = 500;

/** Converts a random number in [0, 1) to a multiple of the mean latency. */
const LATENCY_SHAPES = {
  constant: () => 1,
  uniform: (random: number) => 2 * random,
  exponential: (random: number) => -Math.log(1 - random),
} as const;

type MessageOverride = Extract<Override, MessageAddress>;

const keyOf = ({ from, to, message, about, occurrence }: MessageAddress): string =>
  JSON.stringify([from, to, message, about, occurrence]);

/** The reason a message was discarded on arrival, or null if it was delivered. */
export type LossReason = 'partition' | 'crash' | null;

/** Delivers a message to its recipient. */
export type Deliver = () => Promise<LossReason> | LossReason;

export class Network {
  /** All messages, in the order they were sent. Null unless the run is traced. */
  messages: RecordedMessage[] | null;
  /**
   * Every delay, drop and duplication that occurred, in the form that a scenario's `overrides` can
   * replay.
   */
  readonly deviations: Override[] = [];
  readonly #scheduler: Scheduler;
  #scenario: Scenario;
  readonly #overrides = new Map<string, MessageOverride[]>();
  readonly #occurrences = new Map<number, number>();

  /** Maps node names to the names that scenarios use for all systems (r0, r1, …). */
  readonly #addresses: ReadonlyMap<string, string>;
  readonly #latency: (random: number) => number;
  readonly #hasConstantLatency: boolean;

  constructor(
    scheduler: Scheduler,
    scenario: Scenario,
    { names, settings }: MaelstromDefinition,
    { trace }: RunOptions,
  ) {
    this.#scheduler = scheduler;
    this.#scenario = scenario;
    this.messages = trace === true ? [] : null;
    this.#addresses = new Map(names.map((name, id) => [name, `r${String(id)}`]));
    const meanMs = settings.latencyMs ?? 0;
    const shape = LATENCY_SHAPES[settings.latencyDistribution];
    this.#latency = (random) => Math.max(BASE_LATENCY_MS, Math.floor(meanMs * shape(random)));
    this.#hasConstantLatency = settings.latencyDistribution === 'constant';
    for (const override of scenario.overrides) {
      if (!('message' in override)) continue;
      const key = keyOf(override);
      this.#overrides.set(key, [...(this.#overrides.get(key) ?? []), override]);
    }
  }

  /**
   * Schedules the delivery of a message. `from` is the actual sender, which may differ from the
   * message's `src`.
   */
  send(from: string, message: Message, deliver: Deliver): void {
    const isUndisturbed = this.#scenario.noise === null && this.#overrides.size === 0;
    // If all messages have the same delay, none needs to be identified.
    if (isUndisturbed && this.#hasConstantLatency && this.messages === null) {
      const isDirect = isClient(from) || isClient(message.dest);
      return this.#scheduler.add(isDirect ? BASE_LATENCY_MS : this.#latency(0), deliver);
    }
    const address = this.#addressOf(from, message);
    const { from: sender, to, message: type, about: content } = address;
    const sentMs = this.#scheduler.nowMs;
    const delays = this.#planDeliveries(address);
    const arrivals = delays.map((afterMs): Arrival => ({ atMs: sentMs + afterMs, lost: 'late' }));
    const count = this.messages?.push({ from: sender, to, type, content, sentMs, arrivals }) ?? 0;
    if (count > MESSAGES_MAX) this.messages = null;
    for (const [nth, afterMs] of delays.entries()) {
      this.#scheduler.add(afterMs, async () => {
        const atMs = this.#scheduler.nowMs;
        const lost = await deliver();
        arrivals[nth] = lost === null ? { atMs } : { atMs, lost };
      });
    }
  }

  /** Stops the random delays, drops and duplicates, which would keep nodes from converging. */
  endNoise(): void {
    this.#scenario = { ...this.#scenario, noise: null };
  }

  #addressOf(sender: string, { dest, body }: Message): MessageAddress {
    const [from = '', to = ''] = [sender, dest].map((name) => this.#addresses.get(name) ?? name);
    const type = typeOf(body);
    const about = formatBody(body);
    const hash = newHash();
    mixString(hash, `${from} ${to} ${type} ${about}`);
    const name = hashNumber(hash);
    const occurrence = this.#occurrences.get(name) ?? 0;
    this.#occurrences.set(name, occurrence + 1);
    return { from, to, message: type, about, occurrence };
  }

  /**
   * Returns one delay per delivery: none for a dropped message, two for a duplicated message.
   * Client messages are never affected.
   */
  #planDeliveries(address: MessageAddress): readonly number[] {
    if (isClient(address.from) || isClient(address.to)) return [BASE_LATENCY_MS];
    const { dropPerMille = 0, duplicatePerMille = 0 } = this.#scenario.noise ?? {};
    const overrides = this.#overrides.size === 0 ? [] : (this.#overrides.get(keyOf(address)) ?? []);
    const random = this.#randomFor(address);
    // Messages to or from a built-in service, such as lin-kv, are never randomly dropped or
    // duplicated.
    const isReliable = !address.from.startsWith('r') || !address.to.startsWith('r');
    const happens = (kind: 'drop' | 'duplicate', perMille: number): boolean =>
      !isReliable && perMille > 0 && random(SALTS[kind]) * 1000 < perMille;
    if (overrides.some(({ kind }) => kind === 'drop') || happens('drop', dropPerMille)) {
      this.deviations.push({ kind: 'drop', ...address });
      return [];
    }
    let delayMs = noiseDelayMs(this.#scenario, address, this.#scheduler.nowMs, () =>
      random(SALTS.delay),
    );
    for (const override of overrides) if (override.kind === 'delay') delayMs += override.ms;
    if (delayMs > 0) this.deviations.push({ kind: 'delay', ms: delayMs, ...address });
    const arrivalMs = this.#latency(random(SALTS.latency)) + delayMs;
    const duplicate = overrides.find((override) => override.kind === 'duplicate');
    if (duplicate === undefined && !happens('duplicate', duplicatePerMille)) return [arrivalMs];
    const ms = duplicate?.ms ?? Math.floor(random(SALTS.again) ** 2 * DUPLICATE_DELAY_MS_MAX);
    this.deviations.push({ kind: 'duplicate', ms, ...address });
    return [arrivalMs, arrivalMs + ms];
  }

  #randomFor(address: MessageAddress): (salt: number) => number {
    const hash = newHash();
    mix(hash, this.#scenario.seed);
    mixString(hash, keyOf(address));
    const messageHash = hashInt(hash);
    return (salt) => hashToUnitInterval(messageHash, salt);
  }
}
