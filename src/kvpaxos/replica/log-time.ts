// Log time is the highest timestamp of any applied command. Keys and sessions expire by it, so they
// expire at the same slot on every replica. Only the leader advances it, by stamping commands.

import { nextExpiry } from '../kv/expiry.ts';
import type { Leader } from '../paxos/proposer.ts';
import { CLOCK_CLIENT, RENEW_SESSIONS } from '../protocol/ids.ts';
import type { Entry } from '../protocol/message.ts';
import { expiryGraceMs } from '../protocol/settings.ts';
import type { Step } from './outbox.ts';
import { propose } from './propose.ts';
import type { Replica } from './replica.ts';
import { SETTINGS_FORMAT } from '../protocol/configuration.ts';

/** Returns the timestamp for a command that the leader proposes now. */
export const commandTimestamp = ({ replica, nowMs }: Step): number =>
  Math.max(0, Math.floor(nowMs + replica.clockCorrectionMs));

/**
 * Decides how a new leader stamps commands during its term. `recovered` are the proposals of earlier
 * leaders that it completes. Returns whether its first timestamp will make log time jump ahead.
 *
 * The leader uses its own clock, unless that clock is far behind log time, or is far ahead while
 * keys have a TTL. It then continues from log time at the rate of its clock. A wrong clock can
 * therefore neither expire keys at once nor stop expiry. A long outage looks the same as a clock
 * that is ahead, so it may not count toward TTLs.
 */
export function chooseClockCorrection(
  { replica, nowMs }: Step,
  recovered: readonly Entry[],
): boolean {
  const { timeMs, timeAppliedAtMs, store } = replica;
  const { clockSkewMs } = replica.clusterSettings;
  let estimateMs = timeMs;
  let hasTtls = store.expiries.at.size > 0;
  let elapsedMs = nowMs - timeAppliedAtMs;
  for (const { command } of recovered) {
    if (!('timeMs' in command)) continue;
    // The time that passed before this command was proposed must not count toward its TTL.
    estimateMs = Math.max(estimateMs, command.timeMs);
    elapsedMs = 0;
    hasTtls ||= command.kind === 'request' && 'ttlMs' in command.operation;
  }
  const aheadMs = nowMs - (estimateMs + elapsedMs);
  const isTrusted = Math.abs(aheadMs) <= clockSkewMs || (aheadMs > 0 && !hasTtls);
  replica.clockCorrectionMs = isTrusted ? 0 : -aheadMs;
  return isTrusted && aheadMs > clockSkewMs;
}

function proposeDummyRead(step: Step, leader: Leader, request: number): void {
  const ids = { client: CLOCK_CLIENT, request, session: null, sequence: 0, acknowledged: 0 };
  const operation = { kind: 'get', key: '' } as const;
  const command = { kind: 'request', ...ids, operation, timeMs: commandTimestamp(step) } as const;
  propose(step, [{ slot: leader.nextSlot, command }]);
}

/** Makes log time jump with a command that renews all sessions, which the jump would otherwise age. */
export function renewSessions(step: Step, leader: Leader, recovered: readonly Entry[]): void {
  if (leader.barrier !== null || leader.configuration.format < SETTINGS_FORMAT) return;
  const hasSessions =
    step.replica.sessions.sessions.size > 0 ||
    recovered.some(({ command }) => command.kind === 'register');
  if (hasSessions) proposeDummyRead(step, leader, RENEW_SESSIONS);
}

const nextExpiryMs = ({ store }: Replica): number => nextExpiry(store.expiries)?.atMs ?? Infinity;

/**
 * Returns whether the store has a key that should have expired well before the timestamp `atMs`. A
 * read that arrived at that time must wait until the key has expired.
 */
export function hasOverdueKey(replica: Replica, atMs: number): boolean {
  return nextExpiryMs(replica) + expiryGraceMs(replica.settings) < atMs;
}

/**
 * Proposes a dummy read if a key is due to expire in an idle cluster. While keys have a TTL, it also
 * keeps log time recent enough that the next leader can tell whether its own clock is right.
 */
export function advanceIdleLogTime(step: Step, leader: Leader): void {
  const { replica } = step;
  const timeMs = commandTimestamp(step);
  const expiryMs = nextExpiryMs(replica);
  const isOutdated = timeMs - replica.timeMs > replica.clusterSettings.clockSkewMs / 2;
  const isDue = expiryMs < timeMs || (expiryMs < Infinity && isOutdated);
  const isIdle = replica.log.nextToApply === leader.nextSlot && leader.barrier === null;
  if (!isDue || !isIdle || leader.transferUntilMs !== null) return;
  proposeDummyRead(step, leader, 0);
}
