/**
 * Counts the requests that a service lists in `writes`, and the other POST and PATCH requests of a run,
 * which HTTP does not allow a client to repeat freely. A server does not reveal whether one has had an
 * effect: a charge and a token request look alike.
 */

import type { HttpRequest } from '../../../wire/protocol.ts';
import type { Change } from '../../engine/changes.ts';
import { first } from '../../engine/pending-event.ts';
import { Ignored } from '../../oracle/ignored.ts';
import { groupOf } from '../../oracle/stored-data.ts';
import type { Message } from '../host.ts';
import { readBodyField } from './body-field.ts';
import { getOrCreate } from './store.ts';

interface Sent extends Required<Pick<Change, 'service' | 'requests'>> {
  /** The method and the path, such as `POST /orders/*`. */
  readonly name: string;
  readonly key: string | undefined;
}

/** Returns a common name for similar requests, such as `POST /v1/orders/*`. */
export const nameRequest = (method: string, path: string): string =>
  `${method} ${path.replaceAll(/[^/:]+/g, (part) => (/^(v\d\d?|oauth2)$/.test(part) ? part : groupOf(part)))}`;

/** A service that reads the key from the body ignores the header, which a client library may fill at random. */
const keyOf = (http: HttpRequest, keyField: string | undefined): string | undefined =>
  keyField === undefined ? http.idempotencyKey : readBodyField(http.body, keyField);

export class Requests {
  readonly #sent = new Map<Message['http'], Sent>();
  /** Maps each unlisted write whose number was not compared, such as a PUT, to its service. */
  readonly uncounted: Map<string, string> = new Map();

  beginCalls(): void {
    this.#sent.clear();
  }

  /** Returns whether the request is among the `writes` of its service. */
  noteRequest({ http, service }: Message): boolean {
    if (http === undefined || service.kind !== 'server') return false;
    const { method, path } = http;
    const listed = service.writes.find(({ pattern }) =>
      new Ignored([pattern]).has(`${method} ${path}`),
    );
    const isListed = listed !== undefined;
    const name = listed?.pattern ?? nameRequest(method, path);
    if (isListed || /^(POST|PATCH)$/.test(method))
      this.#sent.set(http, {
        service: service.name,
        name,
        key: keyOf(http, listed?.keyField),
        requests: isListed ? 'writes' : 'unknown',
      });
    else this.uncounted.set(name, service.name);
    return isListed;
  }

  /** A request that the server has rejected, or has never received, does not count. */
  noteResponse({ http, isRejection }: Message): void {
    if (isRejection === true) this.#sent.delete(http);
  }

  /** Returns a table for each name, with a row for each request. Requests with one idempotency key share a row. */
  get changes(): Change[] {
    const tables = new Map<string, Sent[]>();
    for (const sent of this.#sent.values()) {
      const rows = getOrCreate(tables, `${sent.service} ${sent.name}`, () => []);
      if (sent.key === undefined || rows.every(({ key }) => key !== sent.key)) rows.push(sent);
    }
    return [...tables.values()].map((rows) => {
      const { service, name, requests } = first(rows);
      const added = rows.map(() => ({}));
      return { service, name, isTable: true, idColumns: [], requests, added, removed: [] };
    });
  }
}
