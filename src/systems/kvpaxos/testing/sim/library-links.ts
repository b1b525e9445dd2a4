// The connections of a simulated client library. A message reaches a replica only if the library
// connects to the replica's current address.

import type { ClientCore } from '../../client/client.ts';
import { replicaId } from '../../protocol/ids.ts';
import type { LinkEvent } from '../type-extensions.ts';

export class LibraryLinks {
  readonly #core: ClientCore;
  /** The address at which each replica last started. The default is 0. */
  readonly #actual = new Map<number, number>();

  constructor(core: ClientCore) {
    this.#core = core;
  }

  reaches(replica: number): boolean {
    return (this.#actual.get(replica) ?? 0) === 0;
  }

  onEvent({ peer, isUp, hello }: LinkEvent): void {
    if (hello) this.#actual.set(peer, hello.addresses[peer] ?? 0);
    this.#core.onLink(replicaId(peer), isUp && this.reaches(peer));
  }
}
