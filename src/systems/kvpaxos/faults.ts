// The faults that kvpaxos can suffer.

import type { FaultKind } from '../../lab/faults/fault.ts';

/** A change of who votes, by replicas' indices; as the store's own changes. */
export type Membership =
  | { readonly kind: 'add'; readonly replica: number }
  | { readonly kind: 'remove'; readonly replica: number }
  | { readonly kind: 'replace'; readonly remove: number; readonly add: number }
  | { readonly kind: 'set'; readonly voters: readonly number[] }
  | { readonly kind: 'quorums'; readonly phase1: number; readonly phase2: number };

/** Whose a wrong folder is: a replica's of this cluster, or that of the same number in another. */
export type FolderOf = number | 'another-cluster';

export const folderWords = (of: FolderOf): string =>
  of === 'another-cluster'
    ? 'a folder of another cluster'
    : `a copy of the folder of r${String(of)}`;

/** What every host says of a replica whose lock was taken. */
export const TWO_HOLDERS = 'runs, and a second process has opened its folder';

declare module '../../lab/faults/fault.ts' {
  interface Faults {
    /** As a crash, and what restarts reads and writes the newest format. */
    readonly upgrade: OnReplica;
    /** As a crash, and it is started on a folder that is not its own. One that refuses gets its own back. */
    readonly 'wrong-folder': { readonly of: FolderOf } & OnReplica;
    /** A second process is started on the folder of a replica that runs. */
    readonly 'second-start': OnReplica;
    /** An operator wants other voters, and asks again until it is done or time is over. */
    readonly reconfigure: { readonly change: Membership } & Timed;
    /** An operator wants this replica to lead. */
    readonly transfer: { readonly to: number } & Timed;
  }
}

/** Mistakes with folders, which a sound replica refuses. */
export const FOLDER_FAULTS = [
  'wrong-folder',
  'second-start',
] as const satisfies readonly FaultKind[];

/** What the package exports as `FAULT_KINDS`: programs were written against just this list. */
export const FIRST_FAULT_KINDS = [
  'partition',
  'crash',
  'tear',
  'damage',
  'wipe',
  'disk-full',
  'upgrade',
  'reconfigure',
  'transfer',
  'pause',
  'drop',
  'delay',
  'duplicate',
  'reorder',
] as const satisfies readonly FaultKind[];

/** Every kind, in the order in which people list them. */
export const FAULT_KINDS = [...FIRST_FAULT_KINDS, ...FOLDER_FAULTS] as const;

export type StoreFaultKind = (typeof FAULT_KINDS)[number];

/**
 * Kinds that look the same in pictures, by the names of their colours; others look as faults on links do.
 * Here, since pages have no room for all that is known of faults.
 */
export const FAULT_LOOKS = {
  partition: ['partition'],
  crash: ['crash', 'tear', 'damage', 'wipe', 'disk-full', 'upgrade', 'wrong-folder'],
  learn: ['reconfigure', 'transfer', 'second-start'],
  pause: ['pause'],
} as const satisfies Readonly<Record<string, readonly FaultKind[]>>;

/** Those that can be inflicted from outside on processes that run free, without privileges. */
export const LIVE_FAULTS = [
  'partition',
  'crash',
  'reconfigure',
  'transfer',
  'pause',
  'drop',
  'delay',
  'duplicate',
  'reorder',
  ...FOLDER_FAULTS,
] as const satisfies readonly FaultKind[];
