// Simulates `node:dns`, which knows `localhost` and the names of the nodes.

import dns from 'node:dns';
import process from 'node:process';
import type { NativeRequest } from '../runtime/bindings.ts';
import { bindingOf, replaceBinding } from '../runtime/bindings.ts';
import { LOOPBACK, networkOf } from './network.ts';
import type { Replacement } from '../runtime/patch.ts';
import { ORIGINAL, patch } from '../runtime/patch.ts';
import { afterPoolJob, afterPoolQueue } from '../runtime/thread-pool.ts';
import { refuse } from '../process.ts';
import { outside } from '../world.ts';

const LOOKUP_MS = 0.1;

let isInstant = false;

/** The lookups that `action` starts take no virtual time, unless they have to wait for a thread. */
export function withInstantLookups<T>(action: () => T): T {
  const previous = isInstant;
  isInstant = true;
  try {
    return action();
  } finally {
    isInstant = previous;
  }
}

const describeQuery = (name: string): string =>
  `dns.${name === 'getHostByAddr' ? 'reverse' : name.replace('query', 'resolve')}`;

/** Answers a query about a host of the cluster. `recordsOf` receives the host's IPv4 address. */
const answerWith =
  (recordsOf: (address: string) => string[]): Replacement =>
  (caller, request: NativeRequest, name: string) => {
    // A name such as `_grpc_config.localhost` belongs to its host.
    const records = recordsOf(networkOf(caller).resolveHost(name.replace(/^(?:_\w+\.)+/, '')));
    const lifetimes = records.map(() => 0);
    caller.after(LOOKUP_MS, () =>
      records.length > 0
        ? request.oncomplete(0, records, lifetimes)
        : request.oncomplete('ENODATA'),
    );
    return 0;
  };

export function replaceDns(): void {
  const binding = bindingOf<{ ChannelWrap: { prototype: object } }>('cares_wrap');
  // Node.js creates its default resolver on first use.
  dns.getServers();
  for (const owner of [dns, dns.promises]) {
    const { Resolver } = owner;
    patch(owner, {
      setServers: () => refuse('dns.setServers'),
      // Its native channel stays idle, because every method is replaced.
      Resolver(this: object, _, ...args: unknown[]) {
        return outside(() => Reflect.construct(Resolver, args, this.constructor));
      },
    });
  }
  // The promise forms have saved the native functions.
  const { lookup } = dns;
  patch(dns.promises, {
    lookupService: () => refuse('dns.lookupService'),
    lookup: (_, host: string, options: dns.LookupOptions = {}) =>
      new Promise((resolve, reject) =>
        lookup(host, options, (error, address, family) =>
          error ? reject(error) : resolve(Array.isArray(address) ? address : { address, family }),
        ),
      ),
  });
  patch(binding, {
    getnameinfo: () => refuse('dns.lookupService'),
    getaddrinfo(caller, request: NativeRequest, host: string, family: number) {
      const address = networkOf(caller).resolveHost(host);
      if (family === 6 && address !== LOOPBACK) refuse(`the IPv6 address of ${host}`);
      const complete = (): void => request.oncomplete(0, [family === 6 ? '::1' : address]);
      if (isInstant) afterPoolQueue(caller, () => process.nextTick(complete));
      else afterPoolJob(caller, LOOKUP_MS, complete);
      return 0;
    },
  });
  replaceBinding(binding.ChannelWrap.prototype, describeQuery, {
    getServers: () => ORIGINAL,
    // No query reaches those servers.
    setServers: () => ORIGINAL,
    queryA: answerWith((address) => [address]),
    queryAaaa: answerWith((address) => (address === LOOPBACK ? ['::1'] : [])),
    querySrv: answerWith(() => []),
    queryTxt: answerWith(() => []),
  });
}
