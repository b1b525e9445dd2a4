/**
 * What a page shows of the item that was chosen; the answer for the one chosen before comes last. Choosing
 * ends at once, so that one choice is after the other.
 */

import * as fc from 'fast-check';
import { race } from 'porcupine-ts/race';
import type { Race } from 'porcupine-ts/race';

class Api {
  async load(item: string): Promise<string> {
    return `all about ${item}`;
  }
}

export class Store {
  protected readonly api: Api;
  protected text: string | null = null;

  constructor(api: Api) {
    this.api = api;
  }

  choose(item: string): void {
    this.text = null;
    void this.api.load(item).then((text) => this.show(item, text));
  }

  /** null: it is loading. */
  shown(): string | null {
    return this.text;
  }

  protected show(_: string, text: string): void {
    this.text = text;
  }
}

/** Mended: only the answer for what is chosen now is shown. */
export class CurrentStore extends Store {
  #chosen = '';

  override choose(item: string): void {
    this.#chosen = item;
    super.choose(item);
  }

  protected override show(item: string, text: string): void {
    if (item === this.#chosen) super.show(item, text);
  }
}

export const raceOf = (Subject: typeof Store, options: Partial<Race<Store>> = {}) =>
  race({
    object: (slow) => new Subject(slow(new Api(), 'api')),
    calls: { choose: [fc.constantFrom('tea', 'milk')], shown: [] },
    like: () => {
      let text: string | null = null;
      return { choose: (item) => void (text = `all about ${item}`), shown: () => text };
    },
    mayRefuse: (answer) => answer === null,
    then: { shown: [] },
    ...options,
  });
