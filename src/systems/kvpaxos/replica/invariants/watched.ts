// What an observer of the whole cluster remembers. Called by ../invariants.ts and the files beside this one.

import { keysWritten } from '../../kv/commit.ts';
import type { Ballot } from '../../protocol/ballot.ts';
import { NO_BALLOT } from '../../protocol/ballot.ts';
import type { Command } from '../../protocol/command.ts';
import type { Change, Configuration } from '../../protocol/configuration.ts';
import type { ReplicaId, SessionId } from '../../protocol/ids.ts';
import type { PeerMessage } from '../../protocol/message.ts';

export type InvariantId =
  /** "Only a single value is chosen" (Paxos Made Simple, 2.1). */
  | 'chosen-once'
  /** A ballot proposes at most one command a slot. */
  | 'one-proposal-a-ballot'
  /** An acceptor answers no ballot below one that it promised in the same life. */
  | 'promise-kept'
  /** Nothing is executed before every slot below it is decided. */
  | 'applied-past-decided'
  /** Replicas that executed the same slots are in the same state. */
  | 'same-state'
  /** What is executed stays executed: no state takes the place of a later one. */
  | 'state-kept'
  /** There is one configuration of each number, and its quorums intersect. */
  | 'one-configuration'
  // Forerunners: where one of the others is broken as well, that says what came of it.
  /** "A value is chosen when a single proposal with that value has been accepted by a majority" (2.2). */
  | 'chosen-before-decided'
  /** "An acceptor must remember its information even if it fails" (2.5). */
  | 'told-is-durable'
  /** A request that was executed is answered whenever it is asked again (Ongaro, Consensus, 2014, 6.3). */
  | 'result-kept'
  /** An operator who is told that a change is made has what was asked for, and quorums that follow from it. */
  | 'change-as-asked'
  /** A snapshot is the state that replicas had at its slot, and can be restored (Ongaro, 2014, 5). */
  | 'snapshot-whole'
  /** A key that was written for a while is gone after it, by the time in the log. */
  | 'ended-is-gone'
  /** One process holds a folder, and that is of the replica whose folder it is (hosts/world/folders.ts). */
  | 'own-folder'
  // Forerunners inside one replica (../audit).
  /** A key ends when it was asked to, and no other one does. */
  | 'ends-as-asked'
  /** Who follows the changes has what the store holds, and hears of none twice. */
  | 'changes-told'
  /** What a replica has counted is what it holds, within its settings. */
  | 'books-right'
  /** A request is refused if it is beyond the limits, and only then. */
  | 'limits-kept'
  /** Who does not lead says so, and answers a read once the leader has named its slot. */
  | 'answer-owed'
  /** A range has what the store holds there. */
  | 'range-is-state'
  /** Who is behind learns what it can and asks for the rest; a candidate waits only for what may have been chosen. */
  | 'gets-on'
  /** A reign ends at a configuration and at another one's decision, and then its replica does not name itself. */
  | 'reign-ends'
  /** Who hears a leader neither asks for support nor gives it (Ongaro, 2014, 9.6). */
  | 'leader-stays';

const FORERUNNERS: ReadonlySet<InvariantId> = new Set([
  'chosen-before-decided',
  'told-is-durable',
  'result-kept',
  'change-as-asked',
  'snapshot-whole',
  'ended-is-gone',
  'own-folder',
  'ends-as-asked',
  'changes-told',
  'books-right',
  'limits-kept',
  'answer-owed',
  'range-is-state',
  'gets-on',
  'reign-ends',
  'leader-stays',
]);

export const isForerunner = (id: InvariantId): boolean => FORERUNNERS.has(id);

export interface BrokenInvariant {
  readonly id: InvariantId;
  readonly replica: ReplicaId;
  readonly detail: string;
}

export interface Proposal {
  readonly ballot: Ballot;
  /** Whose quorums count; undefined where nobody was seen to lead with the ballot. */
  readonly configuration: Configuration | undefined;
  readonly command: Command;
  /** The life in which each acceptor said that it accepted it, by replica. */
  readonly acceptors: (number | undefined)[];
}

export interface Watched {
  life: number;
  /** In this life. */
  promised: Ballot;
  /** By slot. */
  decided: boolean[];
  firstUndecided: number;
  nextToApply: number;
}

/** What is remembered for forerunners alone. */
interface Asked {
  /** What operators have asked for, by the names of their requests. */
  readonly changes: Map<string, Change>;
  /** Up to which place clients have said that they have their answers. */
  readonly acknowledged: Map<SessionId, number>;
  // By replica.
  /** In which configuration it is. */
  readonly within: (Configuration | undefined)[];
  /** Whom it has told last that it is to lead. */
  readonly handedTo: (ReplicaId | undefined)[];
}

export interface Invariants {
  readonly watched: Watched[];
  // By slot.
  readonly proposals: Proposal[][];
  readonly chosen: Command[];
  readonly digests: number[];
  /** By number. */
  readonly configurations: Configuration[];
  /** Which configuration a ballot belongs to, as `round.replica`. */
  readonly reigns: Map<string, Configuration>;
  /** A broadcast shows the same message several times. */
  lastProposed: PeerMessage | null;
  /** Null where forerunners are not watched, because not every replica is. */
  readonly asked: Asked | null;
}

/** `hasForerunners`: every input and effect of every replica will be told, in order. */
export function newInvariants(replicas: number, hasForerunners = false): Invariants {
  const watched = Array.from({ length: replicas }, () => ({
    life: 0,
    promised: NO_BALLOT,
    decided: [],
    firstUndecided: 0,
    nextToApply: 0,
  }));
  return {
    watched,
    proposals: [],
    chosen: [],
    digests: [],
    configurations: [],
    reigns: new Map(),
    lastProposed: null,
    asked: hasForerunners
      ? { changes: new Map(), acknowledged: new Map(), within: [], handedTo: [] }
      : null,
  };
}

/** What an invariant finds in what one replica does. */
export type Found = Omit<BrokenInvariant, 'replica'> | null;

/** A command in a few words. */
export function showCommand(command: Command): string {
  switch (command.kind) {
    case 'noop':
      return 'no-op';
    case 'register':
      return `the session of client ${String(command.client)}`;
    case 'configure':
      return `configuration ${String(command.configuration.number)}`;
    case 'request':
      return `${command.operation.kind} ${keysWritten(command.operation).join(' ')} of client ${String(command.client)}`;
  }
}
