// The connections of a simulated client library. A message reaches a replica only if the library
// connects to the replica's current address.

import type { ClientCore } from '../../client/client.ts';
import { replicaId } from '../../protocol/ids.ts';
import type { LinkEvent } from '../type-extensions.ts';
import { AddressBook } from '../../client/address-book.ts';
import type { Hello } from '../../client/host.ts';

/** Short enough that a client finds a moved replica within the time that `moveReplica` allows. */
const ATTEMPT_MS = 10;

const listOf = (addresses: readonly number[]): Hello['replicas'] =>
  addresses.map((address, id) => ({ id, client: String(address) }));

type SetTimer = (replica: number, afterMs: number, fire: () => void) => void;

export class LibraryLinks {
  readonly #core: ClientCore;
  readonly #book: AddressBook;
  /** By replica: the address in use, the address at which it last started, and its `hello` if it runs. */
  readonly #used: string[] = [];
  readonly #actual: (string | undefined)[] = [];
  readonly #hellos: (Hello | null)[] = [];
  /** The replicas whose connection has changed without the library knowing yet. */
  readonly #changed = new Set<number>();

  constructor(core: ClientCore, setTimer: SetTimer) {
    this.#core = core;
    this.#book = new AddressBook(
      {
        connect: (replica, address) => {
          this.#used[replica] = address;
          this.#changed.add(replica);
        },
        setTimer: (replica, afterMs) =>
          setTimer(replica, afterMs, () => {
            this.#book.onTimer(replica);
            this.#reportChanges();
          }),
      },
      listOf(Array<number>(core.session.replicas).fill(0)),
      ATTEMPT_MS,
    );
    this.#changed.clear();
  }

  reaches(replica: number): boolean {
    return this.#used[replica] === (this.#actual[replica] ?? '0');
  }

  onEvent({ peer, isUp, hello }: LinkEvent): void {
    if (hello === undefined) return this.#core.onLink(replicaId(peer), isUp && this.reaches(peer));
    if (hello !== null) this.#actual[peer] = String(hello.addresses[peer]);
    this.#hellos[peer] = hello && { ...hello, replica: peer, replicas: listOf(hello.addresses) };
    if (peer in this.#used) this.#changed.add(peer);
    this.#reportChanges();
  }

  #reportChanges(): void {
    for (const replica of this.#changed) {
      this.#changed.delete(replica);
      const hello = this.reaches(replica) ? (this.#hellos[replica] ?? null) : null;
      this.#core.onLink(replicaId(replica), hello !== null);
      if (hello === null) this.#book.onDisconnected(replica);
      else {
        this.#book.onHello(replica, hello);
        this.#core.onHello(hello);
      }
    }
  }
}
