// Branded ID types for replicas, clients, sessions and log slots.

import type { Brand } from '../../base/brand.ts';

/** A replica's permanent index in its cluster, starting at 0. */
export type ReplicaId = Brand<number, 'ReplicaId'>;

/**
 * A 32-bit ID used to route replies to a client. It is unique among concurrently active clients.
 */
export type ClientId = Brand<number, 'ClientId'>;

/** A session ID. It is the slot of the session's registration, so it is never reused. */
export type SessionId = Brand<number, 'SessionId'>;

/** An index in the replicated log, starting at 0. */
export type Slot = Brand<number, 'Slot'>;

export const replicaId = (index: number): ReplicaId => index as ReplicaId;
export const clientId = (id: number): ClientId => id as ClientId;
export const slotAt = (index: number): Slot => index as Slot;

/** Returns the ID of the session registered at `slot`. */
export const sessionAt = (slot: number): SessionId => slot as SessionId;

export const nextSlot = (slot: Slot): Slot => (slot + 1) as Slot;

/** The highest ID that a real client may use. Replicas reserve the two IDs above it. */
export const CLIENT_ID_MAX = 0xffff_fffd;

/** The client ID of the reads with which a replica opens a view. */
export const VIEW_CLIENT = clientId(CLIENT_ID_MAX + 1);

/** The client ID of dummy commands, whose timestamps advance log time so that keys expire. */
export const CLOCK_CLIENT = clientId(CLIENT_ID_MAX + 2);

/** From format 4 on, a command of `CLOCK_CLIENT` with this request ID renews every session. */
export const RENEW_SESSIONS = 1;
