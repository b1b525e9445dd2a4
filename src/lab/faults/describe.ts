// Text helpers that describe the replicas and messages affected by a fault.

import type { Faults, LinkFault, Target } from './fault.ts';

export const replicaName = (index: number): string => `r${String(index)}`;

/** The words for the members of a cluster. */
export interface Naming {
  readonly noun: 'replica' | 'node';
  readonly nameOf: (index: number) => string;
}

export const REPLICAS: Naming = { noun: 'replica', nameOf: replicaName };

/** A cluster whose members have their own names calls them nodes. */
export const namingOf = (names: readonly string[] | undefined): Naming =>
  names === undefined
    ? REPLICAS
    : { noun: 'node', nameOf: (index) => names[index] ?? replicaName(index) };

/** Names the sender or receiver of a message. Scenario files identify each member as `r0`, `r1` and so on. */
export const endpointOf = (id: string, { nameOf }: Naming): string =>
  /^r\d+$/.test(id) ? nameOf(Number(id.slice(1))) : id;

/** Joins names as an English list: `a`, `a and b`, `a, b and c`. */
export function joinWithAnd(names: readonly string[]): string {
  const last = names.at(-1) ?? 'nobody';
  return names.length < 2 ? last : `${names.slice(0, -1).join(', ')} and ${last}`;
}

/** Describes a fault's target as a noun phrase. */
export function describeTarget(target: Target, { nameOf } = REPLICAS): string {
  if (target === 'leader') return 'the leader';
  if (target === 'follower') return 'a follower';
  if (target === 'event') return "the event's node";
  return target === 'old-leader' ? 'the previous leader' : nameOf(target);
}

export function describeFraction(perMille: number): string {
  return perMille === 1000 ? 'all' : `${String(perMille / 10)} % of`;
}

export type AnyLinkFaultFields = Faults[LinkFault['kind']];

function describeLinks(
  { links, only }: AnyLinkFaultFields,
  targetName: string,
  { nameOf }: Naming,
): string {
  const endpoint =
    only === undefined ? '' : `${only.direction === 'in' ? 'to' : 'from'} ${targetName}`;
  if (links === undefined) return only === undefined ? 'on every link' : endpoint;
  const names = links.map(({ from, to }) => `${nameOf(from)} to ${nameOf(to)}`);
  if (names.length === 0) return 'on no link';
  return `from ${joinWithAnd(names)}${endpoint === '' ? '' : ` (only those ${endpoint})`}`;
}

/**
 * Returns the subject and verb of a sentence about the affected messages, such as
 * `all accept messages to r1 are`.
 */
export function describeAffectedMessages(
  fault: AnyLinkFaultFields,
  targetName: string,
  verb: 'be' | 'arrive',
  naming = REPLICAS,
): string {
  const { perMille, message, most } = fault;
  const kind = message === undefined ? '' : `${message} `;
  const where = describeLinks(fault, targetName, naming);
  const affectsNextMessages = perMille === 1000 && most !== undefined;
  if (affectsNextMessages && most === 1) {
    return `the next ${kind}message ${where} ${verb === 'be' ? 'is' : 'arrives'}`;
  }
  const quantity = affectsNextMessages ? `the next ${String(most)}` : describeFraction(perMille);
  const limit = affectsNextMessages || most === undefined ? '' : `, at most ${String(most)},`;
  return `${quantity} ${kind}messages ${where}${limit} ${verb === 'be' ? 'are' : verb}`;
}

/**
 * Returns a short label for a link fault, such as `drop accept r0→r1` or
 * `delay 40 % of all ≤ 20 ms`.
 */
export function linkLabel(
  kind: string,
  fault: AnyLinkFaultFields,
  targetName: string,
  { nameOf } = REPLICAS,
): string {
  const { perMille, message, links, only, most } = fault;
  const endpoint = only && `${only.direction === 'in' ? 'to' : 'from'} ${targetName}`;
  const names = links?.map(({ from, to }) => `${nameOf(from)}→${nameOf(to)}`);
  const affectsAllLinks = names === undefined && endpoint === undefined;
  const next = most === undefined ? '' : `next ${most === 1 ? '' : String(most)}`.trim();
  const qualifiers = [
    next,
    message ?? (affectsAllLinks ? 'all' : ''),
    ...(names ?? []),
    endpoint ?? '',
  ];
  const label = `${kind} ${perMille === 1000 ? '' : `${String(perMille / 10)} % of `}${qualifiers.filter((word) => word !== '').join(' ')}`;
  if (!('maxMs' in fault)) return label;
  return `${label} ${'steady' in fault ? 'by' : '≤'} ${String(fault.maxMs)} ms`;
}
