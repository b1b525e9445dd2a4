// Digests of a replica's applied state and of its complete state, used to detect divergence.

import type { Hash } from '../../base/hash.ts';
import { hashHex, mix, mixString, mixWide, newHash } from '../../base/hash.ts';
import type { KvStore } from '../kv/apply.ts';
import { digestOf } from '../kv/apply.ts';
import { keysWritten } from '../kv/commit.ts';
import type { SessionTable } from '../kv/sessions.ts';
import { digestOfSessions } from '../kv/sessions.ts';
import type { Role } from '../paxos/proposer.ts';
import type { Ballot } from '../protocol/ballot.ts';
import type { Command } from '../protocol/command.ts';
import type { Configuration } from '../protocol/configuration.ts';
import type { Replica } from './replica.ts';
import { pendingKey } from './replica.ts';

interface AppliedState {
  readonly store: KvStore;
  readonly sessions: SessionTable;
  readonly configuration: Configuration | null;
  readonly timeMs: number;
}

/**
 * Returns a signed 32-bit digest of the applied state. Correct replicas have the same digest at the
 * same slot.
 */
export function appliedDigest({ store, sessions, configuration, timeMs }: AppliedState): number {
  const state = (Math.imul(digestOf(store), 31) + digestOfSessions(sessions)) | 0;
  return (Math.imul(state, 31) + (configuration?.number ?? -1) * 7 + Math.floor(timeMs)) | 0;
}

function mixBallot(hash: Hash, ballot: Ballot): void {
  mix(hash, ballot.round);
  mix(hash, ballot.replica);
}

function mixCommand(hash: Hash, command: Command | null): void {
  switch (command?.kind) {
    case undefined:
      mix(hash, -1);
      return;
    case 'noop':
      mix(hash, 0);
      return;
    case 'register':
      mix(hash, command.client + 1);
      return;
    case 'configure':
      mix(hash, command.configuration.number + 2);
      return;
    case 'request':
      mix(hash, command.client + 1);
      mix(hash, command.request);
      mixString(hash, command.operation.kind);
      for (const key of keysWritten(command.operation)) mixString(hash, key);
  }
}

function mixRole(hash: Hash, role: Role): void {
  mixString(hash, role.kind);
  switch (role.kind) {
    case 'follower':
      return;
    case 'canvasser':
      mixBallot(hash, role.ballot);
      for (const from of role.supporters) mix(hash, from);
      return;
    case 'candidate':
      mixBallot(hash, role.ballot);
      for (const from of role.promises.keys()) mix(hash, from);
      return;
    case 'leader':
      mixBallot(hash, role.ballot);
      mix(hash, role.nextSlot);
      mix(hash, role.round);
      mix(hash, role.barrier ?? -1);
      if (role.changeRequester !== null)
        mixWide(hash, pendingKey(role.changeRequester.client, role.changeRequester.request));
      for (const [slot, proposal] of role.proposals) {
        mix(hash, slot);
        mix(hash, proposal.age);
        for (const from of proposal.acceptedBy) mix(hash, from);
      }
  }
}

function mixProgress(hash: Hash, replica: Replica): void {
  for (const value of [
    replica.life,
    replica.written,
    replica.durable,
    replica.waiting.length,
    replica.leader ?? -1,
    replica.lostElections,
    replica.highestRound,
    replica.log.base,
    replica.log.firstUndecided,
    replica.log.nextToApply,
    replica.acceptor.base,
    replica.acceptor.lost,
    replica.reads.length,
    replica.followerReads.size,
    replica.snapshot?.header.slot ?? -1,
    replica.pendingSnapshot?.chunks.length ?? -1,
    replica.incoming?.chunks.length ?? -1,
    replica.joiners.size,
    digestOf(replica.store),
    appliedDigest(replica),
  ]) {
    mix(hash, value);
  }
  for (const [to, { snapshot }] of replica.outgoing) {
    mix(hash, to);
    mix(hash, snapshot.header.slot);
  }
}

/**
 * Returns a digest of the replica's volatile and durable state as 16 hexadecimal digits. Tables are
 * hashed in insertion order. Hosts compare digests to find the first step at which two runs of a
 * scenario diverge.
 */
export function replicaDigest(replica: Replica): string {
  const hash = newHash();
  mixBallot(hash, replica.acceptor.promised);
  for (const { slot, ballot, command } of replica.acceptor.accepted.values()) {
    mix(hash, slot);
    mixBallot(hash, ballot);
    mixCommand(hash, command);
  }
  mixProgress(hash, replica);
  mixRole(hash, replica.role);
  for (const [slot, command] of replica.log.decided) {
    mix(hash, slot);
    mixCommand(hash, command);
  }
  for (const key of replica.pending.keys()) mixWide(hash, key);
  return hashHex(hash);
}
