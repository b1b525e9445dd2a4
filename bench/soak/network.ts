// Builds an isolated network of namespaces joined by a bridge. The calling process must run in its
// own network namespace (`unshare --net`).

import { execFileSync } from 'node:child_process';
import { mkdirSync } from 'node:fs';

/** Returns a host's address in the range reserved for benchmarks (RFC 2544). */
export const addressOf = (host: number): string => `198.18.0.${String(host + 1)}`;
const OWN_ADDRESS = '198.18.0.250/24';
const BRIDGE = 'hub';

/** Bridge port states. A disabled port silently drops all packets. */
const PORT = { disabled: '0', forwarding: '3' } as const;

function ip(...argv: readonly string[]): void {
  execFileSync('ip', argv, { stdio: ['ignore', 'inherit', 'inherit'] });
}

const portOf = (host: number): string => `port${String(host)}`;

/** Returns the command prefix that runs a program in a host's namespace. */
export const onHost = (host: number): readonly string[] => [
  'nsenter',
  `--net=/run/netns/host${String(host)}`,
];

/** Creates the network. Requires root privileges within private network and mount namespaces. */
export function makeNetwork(hosts: number): void {
  // Named namespaces are files under /run. A private tmpfs makes them disappear with this process.
  execFileSync('mount', ['-t', 'tmpfs', 'none', '/run']);
  mkdirSync('/run/netns');
  ip('link', 'set', 'lo', 'up');
  ip('link', 'add', BRIDGE, 'type', 'bridge');
  ip('address', 'add', OWN_ADDRESS, 'dev', BRIDGE);
  ip('link', 'set', BRIDGE, 'up');
  for (let host = 0; host < hosts; host++) {
    const name = `host${String(host)}`;
    ip('netns', 'add', name);
    ip('link', 'add', portOf(host), 'type', 'veth', 'peer', 'name', 'eth0', 'netns', name);
    ip('link', 'set', portOf(host), 'master', BRIDGE, 'up');
    ip('-n', name, 'address', 'add', `${addressOf(host)}/24`, 'dev', 'eth0');
    for (const device of ['lo', 'eth0']) ip('-n', name, 'link', 'set', device, 'up');
  }
}

/**
 * Starts or stops resetting TCP connections between a host and its peers. Clients are unaffected.
 */
export function setPartitioned(host: number, isPartitioned: boolean): void {
  const rules = `table ip cut { chain input { type filter hook input priority 0;
    ip saddr ${addressOf(0)}-${addressOf(99)} meta l4proto tcp reject with tcp reset; }; }`;
  const [file = '', ...prefixArgs] = onHost(host);
  execFileSync(file, [...prefixArgs, 'nft', isPartitioned ? rules : 'delete table ip cut']);
}

/** Starts or stops silently dropping all packets to and from a host. */
export function silence(host: number, isSilent: boolean): void {
  const state = isSilent ? PORT.disabled : PORT.forwarding;
  execFileSync('bridge', ['link', 'set', 'dev', portOf(host), 'state', state]);
}
