// The simulated network between Maelstrom nodes. Delays, drops and duplicates are derived from a
// hash of each message's content instead of a global counter, so removing one operation leaves the
// rest of the run unchanged. Overrides identify messages in the same way.

import { hashInt, mix, mixString, newHash, hashToUnitInterval } from '../../base/hash.ts';
import type { Arrival, RecordedMessage } from '../../lab/run/recorded-message.ts';
import type { MessageAddress, Override, Scenario } from '../../lab/scenario/scenario.ts';
import type { Scheduler } from './scheduler.ts';
import type { Message } from './message.ts';
import { formatBody, isClient } from './message.ts';
import { noiseDelayMs } from '../shared/delays.ts';

/** The latency of a message on a fault-free network. */
const BASE_LATENCY_MS = 1;

const SALTS = { delay: 1, drop: 2, duplicate: 3, again: 4 } as const;

/** The maximum delay between a message and its duplicate. Short delays are more likely. */
const DUPLICATE_DELAY_MS_MAX = 500;

/**
 * Converts a Maelstrom node name (n0, n1, …) to the name that scenarios use for all systems (r0,
 * r1, …).
 */
export const toScenarioAddress = (name: string): string => name.replace(/^n(?=\d+$)/, 'r');

type MessageOverride = Extract<Override, MessageAddress>;

const keyOf = ({ from, to, message, about, occurrence }: MessageAddress): string =>
  JSON.stringify([from, to, message, about, occurrence]);

/** The reason a message was discarded on arrival, or null if it was delivered. */
export type LossReason = 'partition' | 'crash' | null;

/** Delivers a message to its recipient. */
export type Deliver = (message: Message) => Promise<LossReason> | LossReason;

export class Network {
  /** All messages, in the order they were sent. */
  readonly messages: RecordedMessage[] = [];
  /**
   * Every delay, drop and duplication that occurred, in the form that a scenario's `overrides` can
   * replay.
   */
  readonly deviations: Override[] = [];
  readonly #scheduler: Scheduler;
  readonly #scenario: Scenario;
  readonly #overrides = new Map<string, MessageOverride[]>();
  readonly #occurrences = new Map<string, number>();

  constructor(scheduler: Scheduler, scenario: Scenario) {
    this.#scheduler = scheduler;
    this.#scenario = scenario;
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
    const address = this.#addressOf(from, message);
    const { from: sender, to, message: type, about: content } = address;
    const sentMs = this.#scheduler.nowMs;
    const delays = this.#planDeliveries(address);
    const arrivals = delays.map((afterMs): Arrival => ({ atMs: sentMs + afterMs, lost: 'late' }));
    this.messages.push({ from: sender, to, type, content, sentMs, arrivals });
    for (const [nth, afterMs] of delays.entries()) {
      this.#scheduler.add(afterMs, async () => {
        const atMs = this.#scheduler.nowMs;
        const lost = await deliver(message);
        arrivals[nth] = lost === null ? { atMs } : { atMs, lost };
      });
    }
  }

  #addressOf(sender: string, { dest, body }: Message): MessageAddress {
    const [from, to, about] = [
      toScenarioAddress(sender),
      toScenarioAddress(dest),
      formatBody(body),
    ];
    const name = `${from} ${to} ${body.type} ${about}`;
    const occurrence = this.#occurrences.get(name) ?? 0;
    this.#occurrences.set(name, occurrence + 1);
    return { from, to, message: body.type, about, occurrence };
  }

  /**
   * Returns one delay per delivery: none for a dropped message, two for a duplicated message.
   * Client messages are never affected.
   */
  #planDeliveries(address: MessageAddress): readonly number[] {
    if (isClient(address.from) || isClient(address.to)) return [BASE_LATENCY_MS];
    const { dropPerMille = 0, duplicatePerMille = 0 } = this.#scenario.noise ?? {};
    const overrides = this.#overrides.get(keyOf(address)) ?? [];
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
    const duplicate = overrides.find((override) => override.kind === 'duplicate');
    if (duplicate === undefined && !happens('duplicate', duplicatePerMille))
      return [BASE_LATENCY_MS + delayMs];
    const ms = duplicate?.ms ?? Math.floor(random(SALTS.again) ** 2 * DUPLICATE_DELAY_MS_MAX);
    this.deviations.push({ kind: 'duplicate', ms, ...address });
    return [BASE_LATENCY_MS + delayMs, BASE_LATENCY_MS + delayMs + ms];
  }

  #randomFor(address: MessageAddress): (salt: number) => number {
    const hash = newHash();
    mix(hash, this.#scenario.seed);
    mixString(hash, keyOf(address));
    const messageHash = hashInt(hash);
    return (salt) => hashToUnitInterval(messageHash, salt);
  }
}
