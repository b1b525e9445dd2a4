// Describes the requests that a replica received but never responded to, to help explain a liveness
// failure.

import type { Settings } from '../../protocol/settings.ts';
import { DEFAULT_SETTINGS } from '../../protocol/settings.ts';
import type { PaxosTracker, Proposal } from './paxos-tracker.ts';
import { processName, replicaName } from './names.ts';
import { formatCount } from '../../../../lab/narrative/names.ts';
import type { EffectOf, ReplicaEntry } from './traces.ts';
import { ballotName, sameCommand } from './traces.ts';

type ClientRequest = (ReplicaEntry['input'] & { readonly kind: 'client' })['message'];

/** A summary of a replica's client traffic since it last started. */
interface ClientTraffic {
  /** The arrival time of each read that has no response yet, keyed by request. */
  readonly reads: Map<string, number>;
  /** The latest client request if it produced no effects, otherwise null. */
  ignored: ClientRequest | null;
  lastResponse: EffectOf<'reply'>['message'] | null;
}

const requestKey = ({ client, request }: { readonly client: number; readonly request: number }) =>
  `${String(client)}/${String(request)}`;

function recordTraffic(traffic: ClientTraffic, { atMs, input, effects }: ReplicaEntry): void {
  if (input.kind === 'client') {
    const { message } = input;
    const name = requestKey(message);
    if (message.kind === 'read' && !traffic.reads.has(name)) traffic.reads.set(name, atMs);
    traffic.ignored = effects.length === 0 ? message : null;
  }
  for (const effect of effects) {
    if (effect.kind !== 'reply') continue;
    traffic.reads.delete(requestKey(effect.message));
    traffic.lastResponse = effect.message;
  }
}

function collectTraffic(entries: readonly ReplicaEntry[]): Map<number, ClientTraffic> {
  const trafficByReplica = new Map<number, ClientTraffic>();
  for (const entry of entries) {
    const { replica, input } = entry;
    const existing = input.kind === 'start' ? undefined : trafficByReplica.get(replica);
    const traffic = existing ?? {
      reads: new Map<string, number>(),
      ignored: null,
      lastResponse: null,
    };
    trafficByReplica.set(replica, traffic);
    recordTraffic(traffic, entry);
  }
  return trafficByReplica;
}

/** Describes a replica that rejects new reads because it has reached its limit of pending reads. */
function describeBusyReplica(
  replica: number,
  { reads, lastResponse }: ClientTraffic,
  pendingMax: number,
): string[] {
  const [sinceMs] = reads.values();
  const isFull = lastResponse?.kind === 'busy' && reads.size >= pendingMax;
  if (!isFull || sinceMs === undefined) return [];
  const readsText = formatCount(reads.size, 'pending read');
  return [
    `${replicaName(replica)} is still busy at the end: it holds ${readsText}, the oldest since ${String(sinceMs)} ms`,
  ];
}

function isProposalFor({ command }: Proposal, request: ClientRequest): boolean {
  if (command.kind === 'register') {
    return request.kind === 'register' && command.client === request.client;
  }
  return command.kind === 'request' && requestKey(command) === requestKey(request);
}

/**
 * Describes a leader that ignores a request because it treats a proposal from an earlier term as
 * still in flight.
 */
function describeStaleProposal(
  replica: number,
  { ignored }: ClientTraffic,
  tracker: PaxosTracker,
): string[] {
  const currentBallot = tracker.leaders.get(replica);
  if (ignored === null || currentBallot === undefined) return [];
  const ownProposals = [...tracker.proposals.values()].flat().filter((proposal) => {
    return proposal.ballot.replica === replica && isProposalFor(proposal, ignored);
  });
  const last = ownProposals.at(-1);
  if (
    last === undefined ||
    ownProposals.some(({ ballot }) => ballotName(ballot) === ballotName(currentBallot))
  ) {
    return [];
  }
  const chosen = tracker.chosen.get(last.slot)?.command;
  if (chosen !== undefined && sameCommand(chosen, last.command)) return [];
  const proposalText = `its proposal for slot ${String(last.slot)} in ballot ${ballotName(last.ballot)}`;
  const instead = chosen === undefined ? 'nothing' : 'another command';
  const client = processName(ignored.client);
  return [
    `${replicaName(replica)} keeps ${client} waiting for ${proposalText}, where ${instead} was chosen`,
  ];
}

/**
 * Returns the replicas whose last response was `busy`. Clients are right to keep retrying these
 * replicas.
 */
export function busyAtEnd(entries: readonly ReplicaEntry[]): ReadonlySet<number> {
  const busy = [...collectTraffic(entries)].filter(
    ([, { lastResponse }]) => lastResponse?.kind === 'busy',
  );
  return new Set(busy.map(([replica]) => replica));
}

/** Returns sentences that describe the requests left without a response. */
export function describeUnansweredRequests(
  entries: readonly ReplicaEntry[],
  tracker: PaxosTracker,
  settings: Partial<Settings> | undefined,
): string[] {
  const { pendingMax } = { ...DEFAULT_SETTINGS, ...settings };
  return [...collectTraffic(entries)].flatMap(([replica, traffic]) => {
    return [
      ...describeBusyReplica(replica, traffic, pendingMax),
      ...describeStaleProposal(replica, traffic, tracker),
    ];
  });
}
