// Machines of a network that is all their own: network namespaces on one bridge, reached from the process that
// makes them, which must be alone in a namespace itself (`unshare --net`). Nothing in there leads outside.

import { execFileSync } from 'node:child_process';
import { mkdirSync } from 'node:fs';

/** Of the block that is reserved for measurements between devices (RFC 2544). */
export const addressOf = (host: number): string => `198.18.0.${String(host + 1)}`;
const OWN_ADDRESS = '198.18.0.250/24';
const BRIDGE = 'hub';

/** States of a port of a bridge. One that is disabled drops everything, and nobody is told. */
const PORT = { disabled: '0', forwarding: '3' } as const;

function ip(...argv: readonly string[]): void {
  execFileSync('ip', argv, { stdio: ['ignore', 'inherit', 'inherit'] });
}

const portOf = (host: number): string => `port${String(host)}`;

/** What goes before a command that is to run on a host. */
export const onHost = (host: number): readonly string[] => [
  'nsenter',
  `--net=/run/netns/host${String(host)}`,
];

/** Makes the network. Fails unless this process may, and is alone. */
export function makeNetwork(hosts: number): void {
  // Names of namespaces are files there; these are to be gone with this process.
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

/** From now on a host's connections to the others are reset, or come about again. Clients reach it all the same. */
export function cut(host: number, isCut: boolean): void {
  const rules = `table ip cut { chain input { type filter hook input priority 0;
    ip saddr ${addressOf(0)}-${addressOf(99)} meta l4proto tcp reject with tcp reset; }; }`;
  const [file = '', ...before] = onHost(host);
  execFileSync(file, [...before, 'nft', isCut ? rules : 'delete table ip cut']);
}

/** From now on packets from and to a host vanish, or arrive again. */
export function silence(host: number, isSilent: boolean): void {
  const state = isSilent ? PORT.disabled : PORT.forwarding;
  execFileSync('bridge', ['link', 'set', 'dev', portOf(host), 'state', state]);
}
