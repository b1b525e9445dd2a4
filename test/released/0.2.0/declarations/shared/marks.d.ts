declare const brand: unique symbol;
type Brand<Base, Name extends string> = any;
type ReplicaId = Brand<number, 'ReplicaId'>;
type ClientId = Brand<number, 'ClientId'>;
type SessionId = Brand<number, 'SessionId'>;
type Slot = Brand<number, 'Slot'>;
interface Member {
  readonly replica: ReplicaId;
  readonly life: number;
}
type Format = 1 | 2 | 3;
interface Configuration {
  readonly number: number;
  readonly voters: readonly Member[];
  readonly phase1: number;
  readonly phase2: number;
  readonly format: Format;
}
type Change =
  | {
      readonly kind: 'add';
      readonly replica: ReplicaId;
    }
  | {
      readonly kind: 'remove';
      readonly replica: ReplicaId;
    }
  | {
      readonly kind: 'replace';
      readonly remove: ReplicaId;
      readonly add: ReplicaId;
    }
  | {
      readonly kind: 'set';
      readonly voters: readonly ReplicaId[];
    }
  | {
      readonly kind: 'quorums';
      readonly phase1: number;
      readonly phase2: number;
    }
  | {
      readonly kind: 'transfer';
      readonly to: ReplicaId;
    };
declare const MARK_CODES: {
  readonly canvassed: 1;
  readonly 'refused-canvass': 2;
  readonly 'pre-empted': 3;
  readonly 'refused-prepare': 4;
  readonly 'refused-accept': 5;
  readonly 'quorum-lost': 6;
  readonly transferred: 7;
  readonly 'transfer-timed-out': 8;
  readonly 'gap-filled-with-command': 9;
  readonly 'gap-filled-with-noop': 10;
  readonly 'decided-out-of-order': 11;
  readonly retransmitted: 12;
  readonly 'refused-busy': 13;
  readonly 'caught-up': 14;
  readonly 'snapshot-taken': 15;
  readonly 'snapshot-sent': 16;
  readonly 'snapshot-resumed': 17;
  readonly 'snapshot-installed': 18;
  readonly 'snapshot-stale': 19;
  readonly 'log-compacted': 20;
  readonly 'restarted-with-acceptances': 21;
  readonly 'restarted-from-snapshot': 22;
  readonly 'reported-lost-acceptance': 23;
  readonly 'waited-for-lost-acceptance': 24;
  readonly 'overruled-lost-acceptance': 25;
  readonly 'repaired-from-peers': 26;
  readonly 'refused-compacted': 27;
  readonly 'began-new-life': 28;
  readonly halted: 29;
  readonly 'configuration-proposed': 30;
  readonly 'configuration-inherited': 31;
  readonly 'configuration-applied': 32;
  readonly 'refused-old-configuration': 33;
  readonly readmitted: 34;
  readonly retired: 35;
  readonly 'format-raised': 36;
  readonly 'read-batched': 37;
  readonly 'read-waited-for-noop': 38;
  readonly 'read-confirmed': 39;
  readonly 'read-by-lease': 40;
  readonly 'read-here': 41;
  readonly 'refused-during-lease': 42;
  readonly registered: 43;
  readonly 'duplicate-answered': 44;
  readonly 'duplicate-skipped-at-apply': 45;
  readonly 'request-before-its-turn': 46;
  readonly 'session-expired': 47;
  readonly 'session-evicted': 48;
  readonly 'answered-expired': 49;
  readonly 'refused-oversized': 50;
};
type Mark = keyof typeof MARK_CODES;
export type { Change, ClientId, Configuration, Format, Mark, Member, ReplicaId, SessionId, Slot };
