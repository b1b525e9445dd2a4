/**
 * Counts the POST and PATCH requests of a run, which HTTP does not allow a client to repeat freely.
 * A server does not reveal whether one has had an effect, so this also follows the strings in its
 * response: an application records the ID of a charge, but presents a token in later requests.
 */

import type { Change, Receipt } from '../../engine/changes.ts';
import { first } from '../../engine/pending-event.ts';
import { isReference } from '../../engine/values.ts';
import { SETUP_OWNER } from '../../engine/world.ts';
import { parseBody } from '../../libraries/service-results.ts';
import { Ignored } from '../../oracle/ignored.ts';
import { wordsOf } from '../../oracle/receipts.ts';
import { groupOf } from '../../oracle/stored-data.ts';
import type { Message } from '../host.ts';
import { getOrCreate } from './store.ts';

type OpenReceipt = Omit<Receipt, 'isUsed'> & { isUsed: boolean };

interface Sent extends Required<Pick<Change, 'service' | 'requests'>> {
  /** The method and the path, such as `POST /orders/*`. */
  readonly name: string;
  readonly key: string | undefined;
  readonly receipts: OpenReceipt[];
}

/** A request may embed or encode a value, but leaves its longest word intact. */
const keyOf = (value: string): string =>
  wordsOf(value).reduce((longest, word) => (word.length > longest.length ? word : longest), '');

function stringsIn(value: unknown, field: string): Pick<Receipt, 'field' | 'value'>[] {
  if (!isReference(value)) return typeof value === 'string' ? [{ field, value }] : [];
  return Object.entries(value).flatMap(([key, part]) =>
    stringsIn(part, `${field}.${Array.isArray(value) ? '' : key}`),
  );
}

/** Returns a common name for similar requests, such as `POST /v1/orders/*`. */
export const nameRequest = (method: string, path: string): string =>
  `${method} ${path.replaceAll(/[^/:]+/g, (part) => (/^(v\d\d?|oauth2)$/.test(part) ? part : groupOf(part)))}`;

export class Requests {
  readonly #sent = new Map<Message['http'], Sent>();
  /** The receipts of this run, by their keys. */
  readonly #issued = new Map<string, OpenReceipt[]>();
  /** The fields whose values a request of any run has presented in a header or in its query. */
  readonly #credentials = new Set<string>();

  beginCalls(): void {
    this.#sent.clear();
    this.#issued.clear();
  }

  /** Records the receipts that a request of any method contains. */
  noteUse({ http }: Message): void {
    if (http === undefined) return;
    const receiptsIn = (text: string): OpenReceipt[] =>
      wordsOf(text).flatMap((word) => this.#issued.get(word) ?? []);
    for (const { field } of receiptsIn(http.metadata)) this.#credentials.add(field);
    for (const receipt of receiptsIn(`${http.path} ${http.body}`)) receipt.isUsed = true;
  }

  /** Returns whether the request is among the `writes` of its service. */
  noteRequest({ http, service, origin }: Message): boolean {
    if (http === undefined || service.kind !== 'server') return false;
    const { method, path, idempotencyKey: key } = http;
    const pattern = service.writes.find((each) => new Ignored([each]).has(`${method} ${path}`));
    const isDeclared = pattern !== undefined;
    if (isDeclared || /^(POST|PATCH)$/.test(method)) {
      const name = pattern ?? nameRequest(method, path);
      // A worker may poll with POST, as often as the length of the run allows.
      const undeclared = origin.owner === SETUP_OWNER ? 'background' : 'unknown';
      const requests = isDeclared ? 'writes' : undeclared;
      this.#sent.set(http, { service: service.name, name, key, requests, receipts: [] });
    }
    return isDeclared;
  }

  /** A request that the server has rejected, or has never received, does not count. */
  noteResponse({ http, isRejection, body = '' }: Message): void {
    if (isRejection === true) this.#sent.delete(http);
    const sent = this.#sent.get(http);
    if (http === undefined || sent === undefined || sent.requests === 'writes') return;
    const answer = parseBody(body.trim());
    // This is the response of an OAuth token endpoint (RFC 6749, section 5.1).
    if (isReference(answer) && 'access_token' in answer) return;
    const asked = new Set(wordsOf(`${http.path} ${http.body}`));
    const echoes = new Set(['', ...asked, ...wordsOf(http.metadata)]);
    const strings = stringsIn(answer, `${sent.service} ${sent.name}`);
    const answered = new Set(
      strings.flatMap(({ value }) => wordsOf(value)).filter((word) => !asked.has(word)),
    );
    for (const { field, value } of strings.filter((each) => !echoes.has(keyOf(each.value)))) {
      const receipt = { field, value, asked, answered, isUsed: false };
      sent.receipts.push(receipt);
      getOrCreate(this.#issued, keyOf(value), () => []).push(receipt);
    }
  }

  /** Returns a table for each name, with a row for each request. Requests with one idempotency key share a row. */
  get changes(): Change[] {
    const tables = new Map<string, Sent[]>();
    for (const sent of this.#sent.values()) {
      const rows = getOrCreate(tables, `${sent.service} ${sent.name} ${sent.requests}`, () => []);
      if (sent.key === undefined || rows.every(({ key }) => key !== sent.key)) rows.push(sent);
    }
    return [...tables.values()].map((rows) => {
      const { service, name, requests } = first(rows);
      const receipts = rows
        .flatMap((row) => row.receipts)
        .filter(({ field }) => !this.#credentials.has(field));
      const added = rows.map(() => ({}));
      return {
        service,
        name,
        isTable: true,
        idColumns: [],
        requests,
        receipts,
        added,
        removed: [],
      };
    });
  }
}
