// Several hot functions spell out the fields of the settings. None may omit or swap one.

import { expect, it } from 'vitest';
import { copyWrittenBytes, newReader, newWriter } from '../../../src/base/bytes.ts';
import type { ClusterSettings } from '../../../src/kvpaxos/protocol/cluster-settings.ts';
import {
  clusterSettingsOf,
  NUMERIC_CLUSTER_SETTINGS,
  sameSettings,
} from '../../../src/kvpaxos/protocol/cluster-settings.ts';
import { readSettings, writeSettings } from '../../../src/kvpaxos/protocol/codec/configuration.ts';
import { DEFAULT_SETTINGS, withFixedShape } from '../../../src/kvpaxos/protocol/settings.ts';

const numbered = (names: readonly string[]) =>
  Object.fromEntries(names.map((name, index) => [name, index + 1]));

const DISTINCT = { reads: 'lease', ...numbered(NUMERIC_CLUSTER_SETTINGS) } as ClusterSettings;

it.each(Object.keys(DISTINCT))('sameSettings notices a different %s', (name) => {
  expect(sameSettings(DISTINCT, { ...DISTINCT })).toBe(true);
  expect(sameSettings(DISTINCT, { ...DISTINCT, [name]: 0 })).toBe(false);
});

it('every cluster setting survives extraction and encoding', () => {
  const writer = newWriter();
  writeSettings(writer, clusterSettingsOf({ ...DEFAULT_SETTINGS, ...DISTINCT }));
  expect(readSettings(newReader(copyWrittenBytes(writer)))).toEqual(DISTINCT);
});

it('withFixedShape copies every setting', () => {
  const settings = {
    ...DEFAULT_SETTINGS,
    ...numbered(Object.keys(withFixedShape(DEFAULT_SETTINGS))),
  };
  expect(withFixedShape(settings)).toEqual(settings);
});
