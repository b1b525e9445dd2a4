/**
 * Counts the POST and PATCH requests of a run, which HTTP does not allow a client to repeat freely.
 * A server does not reveal whether one has had an effect: a charge and a token request look alike.
 */

import type { Change } from '../../engine/changes.ts';
import { first } from '../../engine/pending-event.ts';
import { SETUP_OWNER } from '../../engine/world.ts';
import { Ignored } from '../../oracle/ignored.ts';
import { groupOf } from '../../oracle/stored-data.ts';
import type { Message } from '../host.ts';

interface Sent {
  readonly service: string;
  /** The method and the path, such as `POST /orders/*`. */
  readonly name: string;
  readonly key: string | undefined;
  readonly isDeclared: boolean;
}

export class Requests {
  readonly #sent = new Map<Message['http'], Sent>();

  beginCalls(): void {
    this.#sent.clear();
  }

  /** Returns whether the request is among the `writes` of its service. */
  noteRequest({ http, service, origin }: Message): boolean {
    if (http === undefined || service.kind !== 'server') return false;
    const { method, path, idempotencyKey: key } = http;
    const pattern = service.writes.find((each) => new Ignored([each]).has(`${method} ${path}`));
    const isDeclared = pattern !== undefined;
    // A worker may poll with POST, as often as the length of the run allows.
    if (isDeclared || (/^(POST|PATCH)$/.test(method) && origin.owner !== SETUP_OWNER)) {
      const name = pattern ?? `${method} ${groupOf(path)}`;
      this.#sent.set(http, { service: service.name, name, key, isDeclared });
    }
    return isDeclared;
  }

  /** A request that the server has rejected, or has never received, does not count. */
  noteResponse({ http, isRejection }: Message): void {
    if (isRejection === true) this.#sent.delete(http);
  }

  /** Returns a table for each name, with a row for each request. Requests with one idempotency key share a row. */
  get changes(): Change[] {
    const tables = new Map<string, Sent[]>();
    for (const sent of this.#sent.values()) {
      const id = `${sent.service} ${sent.name}`;
      const rows = tables.get(id) ?? [];
      if (sent.key === undefined || rows.every(({ key }) => key !== sent.key))
        tables.set(id, [...rows, sent]);
    }
    return [...tables.values()].map((rows) => {
      const { service, name, isDeclared } = first(rows);
      const requests = isDeclared ? 'writes' : 'unknown';
      const added = rows.map(() => ({}));
      return { service, name, isTable: true, idColumns: [], requests, added, removed: [] };
    });
  }
}
