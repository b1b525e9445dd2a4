// The roles of client keys, and the replies to requests that a role does not permit.

import type { ClientMessage, ClientReply } from '../protocol/message.ts';

/** The list in a replica's `keys` that grants each role, from most to least privileged. */
export const KEY_LISTS = {
  admin: 'clients',
  'read-write': 'readWrite',
  'read-only': 'readOnly',
} as const;

export type ClientRole = keyof typeof KEY_LISTS;

export const CLIENT_ROLES = Object.keys(KEY_LISTS) as readonly ClientRole[];

const DENIAL_PREFIX = "permission denied: this client's key has the role";

/** Whether a reply's reason came from `denialOf`. */
export const isDenial = (reason: string): boolean => reason.startsWith(DENIAL_PREFIX);

/**
 * Returns the reply that denies a message, or null if the role permits it. Replicas disagree about
 * a role during a rolling change, so another replica may have executed an earlier attempt. Only a
 * registration, which changes no data, can therefore be `refused`.
 */
export function denialOf(role: ClientRole, message: ClientMessage): ClientReply | null {
  if (role === 'admin') return null;
  const { kind, client, request } = message;
  switch (kind) {
    case 'read':
      return null;
    case 'register': {
      if (role === 'read-write') return null;
      const reason = `${DENIAL_PREFIX} ${role}; to write, use a key listed in keys.readWrite or keys.clients of the replicas' configurations`;
      return { kind: 'refused', client, request, reason };
    }
    case 'request':
      return role === 'read-write' ? null : { kind: 'expired', client, request };
    case 'change': {
      const reason = `${DENIAL_PREFIX} ${role}; to change the voters or the leader, use an admin key, listed in keys.clients of the replicas' configurations`;
      return { kind: 'unchanged', client, request, reason };
    }
  }
}
