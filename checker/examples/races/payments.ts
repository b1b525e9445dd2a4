/**
 * Payments that must happen once, however often they are asked for: each request brings a key.
 *
 * The race: two requests with one key find nothing, and both charge the card.
 */

import * as fc from 'fast-check';
import { race } from 'porcupine-ts/race';
import type { Race } from 'porcupine-ts/race';

class Card {
  #charged = 0;

  /** Answers what was charged in all. */
  async charge(amount: number): Promise<number> {
    this.#charged += amount;
    return this.#charged;
  }
}

class Table {
  readonly #rows = new Map<string, number>();

  async find(key: string): Promise<number | null> {
    return this.#rows.get(key) ?? null;
  }
  async save(key: string, total: number): Promise<void> {
    this.#rows.set(key, total);
  }
}

export class Payments {
  readonly #card: Card;
  readonly #table: Table;

  constructor(card: Card, table: Table) {
    this.#card = card;
    this.#table = table;
  }

  /** What was charged in all, once this payment was. */
  async pay(key: string, amount: number): Promise<number> {
    const known = await this.#table.find(key);
    if (known !== null) return known;
    const total = await this.#card.charge(amount);
    await this.#table.save(key, total);
    return total;
  }
}

/** Mended: who comes with a key that is under way waits for what comes of it. */
export class OncePayments extends Payments {
  readonly #underWay = new Map<string, Promise<number>>();

  override pay(key: string, amount: number): Promise<number> {
    const other = this.#underWay.get(key);
    if (other !== undefined) return other;
    const mine = super.pay(key, amount).finally(() => this.#underWay.delete(key));
    this.#underWay.set(key, mine);
    return mine;
  }
}

export const raceOf = (Subject: typeof Payments, options: Partial<Race<Payments>> = {}) =>
  race<Payments>({
    object: (slow) => new Subject(slow(new Card(), 'card'), slow(new Table())),
    calls: { pay: [fc.constantFrom('order-1', 'order-2'), fc.constantFrom(5)] },
    ...options,
  });
