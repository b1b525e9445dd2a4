/**
 * Accounts in a table that can read and write one row at a time.
 *
 * The race: two transfers read the same balance, and the later one writes over the earlier.
 */

import * as fc from 'fast-check';
import { race } from 'porcupine-ts/race';
import type { Race } from 'porcupine-ts/race';

const BEGINNING = 10;

class Table {
  readonly #balances = new Map<string, number>();

  async read(account: string): Promise<number> {
    return this.#balances.get(account) ?? BEGINNING;
  }
  async write(account: string, balance: number): Promise<void> {
    this.#balances.set(account, balance);
  }
}

export class Bank {
  protected readonly table: Table;

  constructor(table: Table) {
    this.table = table;
  }

  balance(of: string): Promise<number> {
    return this.table.read(of);
  }

  /** False: there is not enough. */
  async transfer(from: string, to: string, amount: number): Promise<boolean> {
    const left = (await this.table.read(from)) - amount;
    if (left < 0) return false;
    await this.table.write(from, left);
    await this.table.write(to, (await this.table.read(to)) + amount);
    return true;
  }
}

/** Mended: one after the other, reading as well, since a transfer writes twice. */
export class OrderlyBank extends Bank {
  #last: Promise<unknown> = Promise.resolve();

  override balance(of: string): Promise<number> {
    return this.#afterOthers(() => super.balance(of));
  }

  override transfer(from: string, to: string, amount: number): Promise<boolean> {
    return this.#afterOthers(() => super.transfer(from, to, amount));
  }

  #afterOthers<T>(work: () => Promise<T>): Promise<T> {
    const mine = this.#last.then(work);
    this.#last = mine.catch(() => undefined);
    return mine;
  }
}

const account = fc.constantFrom('Ann', 'Bo');

export const raceOf = (Subject: typeof Bank, options: Partial<Race<Bank>> = {}) =>
  race<Bank>({
    object: (slow) => new Subject(slow(new Table())),
    calls: { transfer: [account, account, fc.constantFrom(1, 7)], balance: [account] },
    ...options,
  });
