// Checks the message kinds, record kinds and coverage points in a scenario against those that the
// system defines. Without this check, a trigger with a misspelled name would silently never fire.

import { findClosestName } from 'linlab/porcupine/internal/text';
import type { Trigger } from '../faults/fault.ts';
import { releaseTriggerOf } from '../faults/fault.ts';
import type { MessageAddress, Override, Scenario } from './scenario.ts';
import { clusterSize } from './size.ts';

/**
 * The names that a system's scenarios may use in triggers, faults and overrides. If a list is
 * omitted, any name is accepted in that category.
 */
export interface Vocabulary {
  /** The kinds of messages that replicas send to peers and clients. */
  readonly replicasSend?: readonly string[];
  /** Kinds of the messages that clients send. */
  readonly clientsSend?: readonly string[];
  /** Kinds of the records that replicas write to their disks. */
  readonly records?: readonly string[];
  /** The names of the system's coverage points. */
  readonly marks?: readonly string[];
}

/** A scenario field that can have no effect. `text` explains why and has no final period. */
export interface ScenarioProblem {
  readonly path: readonly PropertyKey[];
  readonly text: string;
}

interface WithPath<T> {
  readonly item: T;
  readonly path: readonly PropertyKey[];
}

function triggersOf({ faults, clients }: Scenario): WithPath<Trigger>[] {
  const all = [
    ...faults.map(({ after }, index) => ({ it: after, path: ['faults', index, 'after'] })),
    ...faults.map((fault, index) => ({
      it: releaseTriggerOf(fault),
      path: ['faults', index, 'until'],
    })),
    ...clients.flatMap(({ operations }, client) =>
      operations.map(({ after }, index) => {
        return { it: after, path: ['clients', client, 'operations', index, 'after'] };
      }),
    ),
  ];
  return all.flatMap(({ it: item, path }) => (item === undefined ? [] : [{ item, path }]));
}

type MessageOverride = Extract<Override, MessageAddress>;

function messageOverridesOf({ overrides }: Scenario): WithPath<MessageOverride>[] {
  return overrides.flatMap((item, index) =>
    'message' in item ? [{ item, path: ['overrides', index] }] : [],
  );
}

function describeUnknownName(category: string, name: string, known: readonly string[]): string {
  const suggestion = findClosestName(name, known);
  const hint =
    suggestion === null
      ? `valid names are ${known.join(', ')}`
      : `did you mean ${JSON.stringify(suggestion)}?`;
  return `the system has no ${category} ${JSON.stringify(name)}; ${hint}`;
}

/** Finds the names in a scenario that the system does not define. */
export function findUnknownNames(scenario: Scenario, vocabulary: Vocabulary): ScenarioProblem[] {
  const { replicasSend, clientsSend, records, marks } = vocabulary;
  const messages = replicasSend && clientsSend && [...replicasSend, ...clientsSend];
  const problems: ScenarioProblem[] = [];
  const check = (
    category: string,
    name: string | undefined,
    known: readonly string[] | undefined,
    path: readonly PropertyKey[],
  ): void => {
    if (name === undefined || known === undefined || known.includes(name)) return;
    problems.push({ path, text: describeUnknownName(category, name, known) });
  };
  for (const { item, path } of triggersOf(scenario)) {
    if (item.event === 'sends') check('message', item.message, messages, [...path, 'message']);
    if (item.event === 'syncs') check('record', item.record, records, [...path, 'record']);
    if (item.event === 'marks') check('coverage point', item.mark, marks, [...path, 'mark']);
  }
  scenario.faults.forEach((fault, index) => {
    if ('perMille' in fault)
      check('message', fault.message, messages, ['faults', index, 'message']);
  });
  for (const { item, path } of messageOverridesOf(scenario)) {
    check('message', item.message, messages, [...path, 'message']);
  }
  return problems;
}

/** Explains why an override can never match a message, or returns null if it might match. */
function explainUnmatchable(
  item: MessageOverride,
  size: number,
  { replicasSend, clientsSend }: Vocabulary,
): string | null {
  for (const endpoint of [item.from, item.to]) {
    if (endpoint.startsWith('r') && Number(endpoint.slice(1)) >= size)
      return describeMissingReplica(endpoint, size);
  }
  const [senderRole, otherRoleKinds] = item.from.startsWith('r')
    ? ['replicas', clientsSend]
    : ['clients', replicasSend];
  const senderKinds = item.from.startsWith('r') ? replicasSend : clientsSend;
  const hasWrongSender =
    senderKinds?.includes(item.message) === false &&
    otherRoleKinds?.includes(item.message) === true;
  return hasWrongSender ? `${senderRole} do not send ${item.message} messages` : null;
}

const describeMissingReplica = (endpoint: string, size: number): string =>
  `${endpoint} does not exist in a cluster of size ${String(size)}`;

/** Finds triggers, faults and overrides that use valid names but can never take effect. */
export function findIneffectiveFields(
  scenario: Scenario,
  vocabulary: Vocabulary,
): ScenarioProblem[] {
  const size = clusterSize(scenario);
  const problems: ScenarioProblem[] = [];
  const report = (path: readonly PropertyKey[], reason: string | null): void => {
    if (reason !== null) problems.push({ path, text: `this can never take effect: ${reason}` });
  };
  for (const { item, path } of triggersOf(scenario)) {
    const isClientMessage =
      item.event === 'sends' && vocabulary.clientsSend?.includes(item.message) === true;
    if (isClientMessage)
      report([...path, 'message'], `${item.message} messages are sent by clients, not by replicas`);
  }
  for (const { item, path } of messageOverridesOf(scenario))
    report(path, explainUnmatchable(item, size, vocabulary));
  scenario.overrides.forEach((item, index) => {
    if ('message' in item || item.replica < size) return;
    report(
      ['overrides', index, 'replica'],
      describeMissingReplica(`r${String(item.replica)}`, size),
    );
  });
  scenario.faults.forEach((fault, index) => {
    if (!('perMille' in fault)) return;
    if (fault.perMille === 0)
      report(['faults', index, 'perMille'], 'perMille is 0, so no messages are affected');
    if (fault.links?.length === 0) report(['faults', index, 'links'], 'the list of links is empty');
  });
  return problems;
}
