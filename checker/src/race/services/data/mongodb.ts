/** Asks MongoDB which commands write. It has no triggers, so a command's fields name all its targets. */

import type { MongoInspector } from '../../../wire/mongodb-inspector.ts';
import type { Collections } from '../../../wire/protocol.ts';
import type { Effects } from '../effects.ts';
import { NO_EFFECTS } from '../effects.ts';
import { MongoCollection, nameOf } from './mongodb-collection.ts';
import type { Source, Store } from './store.ts';
import { unreadableSource } from './store.ts';

export class MongoStore implements Store<Collections> {
  readonly #inspector: MongoInspector;
  /** If the server does not list its commands, each may write. */
  #writeCommands: ReadonlySet<string> | undefined;

  constructor(inspector: MongoInspector) {
    this.#inspector = inspector;
  }

  async load(): Promise<void> {
    this.#writeCommands ??= await this.#inspector.listWriteCommands();
  }

  #writes({ command }: Collections): boolean {
    return this.#writeCommands?.has(command.toLowerCase()) !== false;
  }

  #written(content: Collections): string[] {
    return [...(this.#writes(content) ? content.collections.slice(0, 1) : []), ...content.outputs];
  }

  effectsOf(content: Collections): Effects {
    const written = this.#written(content).map(nameOf);
    const { collections, usesClock } = content;
    const isWrite = written.length > 0 || this.#writes(content);
    return { ...NO_EFFECTS, isWrite, named: collections.map(nameOf), written, usesClock };
  }

  async sourcesOf(content: Collections, use: 'named' | 'written'): Promise<Source[]> {
    const namespaces = use === 'named' ? content.collections : this.#written(content);
    if (use === 'written' && namespaces.length === 0 && this.#writeCommands)
      return [unreadableSource(content.command, 'this command names no collection')];
    return namespaces.map((id) => new MongoCollection(id, this.#inspector));
  }
}
