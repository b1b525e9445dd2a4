// Checks every export of `porcupine-ts/record` against its released type. See ../../README.md.

import * as now from 'porcupine-ts/record';
import type * as then from '../declarations/porcupine-ts-record.d.ts';
import type { Both } from '../../compatible.ts';

export type RecordOptions = Both<then.RecordOptions, now.RecordOptions>;
export type Recorder = Both<
  then.Recorder<string, string, string>,
  now.Recorder<string, string, string>
>;
export const record: typeof then.record = now.record;
