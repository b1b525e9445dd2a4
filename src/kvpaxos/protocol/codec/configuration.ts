// Encodes and decodes cluster configurations and change requests.

import { assert, unreachable } from '../../../base/assert.ts';
import type { Reader, Writer } from '../../../base/bytes.ts';
import { readInt, readWide, writeInt, writeU8, writeWide } from '../../../base/bytes.ts';
import type { Change, Configuration, Member } from '../configuration.ts';
import { readFormat } from './envelope.ts';
import { readFlag, readList, readReplica, writeList } from './fields.ts';
import type { ClusterSettings } from '../cluster-settings.ts';
import { NUMERIC_CLUSTER_SETTINGS } from '../cluster-settings.ts';
import { SETTINGS_FORMAT } from '../configuration.ts';

const CHANGE_KINDS = ['add', 'remove', 'replace', 'set', 'quorums', 'transfer'] as const;

/** The wire code of each change kind, which is its index in `CHANGE_KINDS`. */
const CHANGE_CODE = {
  add: 0,
  remove: 1,
  replace: 2,
  set: 3,
  quorums: 4,
  transfer: 5,
} as const satisfies Record<Change['kind'], number>;

function writeMember(writer: Writer, member: Member): void {
  writeInt(writer, member.replica);
  writeInt(writer, member.life);
}

function readMember(reader: Reader): Member {
  return { replica: readReplica(reader), life: readInt(reader) };
}

const READS = ['log', 'index', 'lease'] as const;

export function writeSettings(writer: Writer, settings: ClusterSettings): void {
  writeU8(writer, READS.indexOf(settings.reads));
  for (const name of NUMERIC_CLUSTER_SETTINGS) writeWide(writer, settings[name]);
}

export function readSettings(reader: Reader): ClusterSettings {
  const reads = READS[readFlag(reader, READS.length, 'read method')] as ClusterSettings['reads'];
  return {
    reads,
    leaseMs: readWide(reader),
    clockDriftPerMille: readWide(reader),
    clockSkewMs: readWide(reader),
    sessionTtlMs: readWide(reader),
    sessionsMax: readWide(reader),
    pipelineMax: readWide(reader),
    keyUnitsMax: readWide(reader),
    valueUnitsMax: readWide(reader),
  };
}

export function writeConfiguration(writer: Writer, configuration: Configuration): void {
  writeInt(writer, configuration.number);
  writeList(writer, configuration.voters, writeMember);
  writeInt(writer, configuration.phase1);
  writeInt(writer, configuration.phase2);
  writeU8(writer, configuration.format);
  if (configuration.format < SETTINGS_FORMAT) return;
  assert(configuration.settings !== undefined, 'a configuration of format 4 must have settings');
  writeSettings(writer, configuration.settings);
}

export function readConfiguration(reader: Reader): Configuration {
  const configuration = {
    number: readInt(reader),
    voters: readList(reader, 2, readMember),
    phase1: readInt(reader),
    phase2: readInt(reader),
    format: readFormat(reader),
  };
  if (configuration.format < SETTINGS_FORMAT) return configuration;
  return Object.assign(configuration, { settings: readSettings(reader) });
}

export function writeChange(writer: Writer, change: Change): void {
  writeU8(writer, CHANGE_CODE[change.kind]);
  switch (change.kind) {
    case 'add':
    case 'remove':
      writeInt(writer, change.replica);
      return;
    case 'replace':
      writeInt(writer, change.remove);
      writeInt(writer, change.add);
      return;
    case 'set':
      writeList(writer, change.voters, writeInt);
      return;
    case 'quorums':
      writeInt(writer, change.phase1);
      writeInt(writer, change.phase2);
      return;
    case 'transfer':
      writeInt(writer, change.to);
      return;
  }
  unreachable(change);
}

export function readChange(reader: Reader): Change {
  const kind = CHANGE_KINDS[readFlag(reader, CHANGE_KINDS.length, 'change')] ?? 'add';
  switch (kind) {
    case 'add':
    case 'remove':
      return { kind, replica: readReplica(reader) };
    case 'replace':
      return { kind, remove: readReplica(reader), add: readReplica(reader) };
    case 'set':
      return { kind, voters: readList(reader, 1, readReplica) };
    case 'quorums':
      return { kind, phase1: readInt(reader), phase2: readInt(reader) };
    case 'transfer':
      return { kind, to: readReplica(reader) };
  }
  return unreachable(kind);
}
