// Checks every export of `porcupine-ts/record` against its released type. See ../../README.md.

import * as now from 'porcupine-ts/record';
import type * as then from '../declarations/porcupine-ts-record.d.ts';
import type { Both, Output } from '../../compatible.ts';

export type RecordOptions = Both<then.RecordOptions, now.RecordOptions>;
// Known break: 0.2.0 changed the signature of `call`, which affects implementations but no callers.
export type Recorder = Output<
  then.Recorder<string, string, string>,
  now.Recorder<string, string, string>
>;
export const record: typeof then.record = now.record;
