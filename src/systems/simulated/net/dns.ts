// Simulates `node:dns`, which knows `localhost` and the names of the nodes.

import dns from 'node:dns';
import process from 'node:process';
import type { NativeRequest } from '../runtime/bindings.ts';
import { bindingOf, replaceBinding } from '../runtime/bindings.ts';
import { LOOPBACK, networkOf, refuseClient } from './network.ts';
import { ORIGINAL, patch } from '../runtime/patch.ts';
import { refuse } from '../process.ts';
import { outside } from '../world.ts';

const LOOKUP_MS = 0.1;

let isInstant = false;

/** The lookups that `action` starts complete in the next tick, and take no virtual time. */
export function withInstantLookups<T>(action: () => T): T {
  const previous = isInstant;
  isInstant = true;
  try {
    return action();
  } finally {
    isInstant = previous;
  }
}

const PUBLIC_NAMES: Readonly<Record<string, string>> = {
  queryAaaa: 'resolve6',
  getHostByAddr: 'reverse',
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
      if (isInstant) process.nextTick(complete);
      else caller.after(LOOKUP_MS, complete);
      return 0;
    },
  });
  replaceBinding(
    binding.ChannelWrap.prototype,
    (name) => `dns.${PUBLIC_NAMES[name] ?? name.replace('query', 'resolve')}`,
    {
      getServers: () => ORIGINAL,
      querySrv: (caller, _: NativeRequest, name: string) =>
        refuseClient('dns.resolveSrv', caller, [name.replace(/^(?:_\w+\.)+/, '')]),
      queryA(caller, request: NativeRequest, host: string) {
        const address = networkOf(caller).resolveHost(host);
        caller.after(LOOKUP_MS, () => request.oncomplete(0, [address], [0]));
        return 0;
      },
    },
  );
}
