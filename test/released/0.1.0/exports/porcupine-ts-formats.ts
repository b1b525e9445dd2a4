// Checks every export of `porcupine-ts/formats` against its released type. See ../../README.md.

import * as now from 'porcupine-ts/formats';
import type * as then from '../declarations/porcupine-ts-formats.d.ts';
import type { Both, Input, Output } from '../../compatible.ts';

export type Checkable = Output<then.Checkable, now.Checkable>;
export const FORMATS: typeof then.FORMATS = now.FORMATS;
export const FormatError: typeof then.FormatError = now.FormatError;
export type FormatError = [
  Output<then.FormatError, now.FormatError>,
  Input<
    ConstructorParameters<typeof then.FormatError>,
    ConstructorParameters<typeof now.FormatError>
  >,
];
export type FormatName = Input<
  'jepsen-edn' | 'maelstrom' | 'etcd-log' | 'kv-text' | 'lin-hist' | 'etcd-report' | 'linlab',
  now.FormatName
>;
export type HistoryFile = Both<then.HistoryFile, now.HistoryFile>;
export type HistoryOf = Both<
  then.HistoryOf<
    | 'set'
    | 'register'
    | 'kv'
    | 'cas-register'
    | 'counter'
    | 'setall'
    | 'queue'
    | 'stack'
    | 'pqueue'
    | 'mutex'
    | 'multi-register'
  >,
  now.HistoryOf<
    | 'set'
    | 'register'
    | 'kv'
    | 'cas-register'
    | 'counter'
    | 'setall'
    | 'queue'
    | 'stack'
    | 'pqueue'
    | 'mutex'
    | 'multi-register'
  >
>;
export const InitialError: typeof then.InitialError = now.InitialError;
export type InitialError = [
  Output<then.InitialError, now.InitialError>,
  Input<
    ConstructorParameters<typeof then.InitialError>,
    ConstructorParameters<typeof now.InitialError>
  >,
];
export const MODEL_NAMES: typeof then.MODEL_NAMES = now.MODEL_NAMES;
// Models are added: none may leave.
export type ModelName = Input<
  | 'register'
  | 'cas-register'
  | 'kv'
  | 'counter'
  | 'set'
  | 'setall'
  | 'queue'
  | 'stack'
  | 'pqueue'
  | 'mutex'
  | 'multi-register',
  now.ModelName
>;
export type Note = Both<then.Note, now.Note>;
export type Place = Both<then.Place, now.Place>;
export type Plain = Both<then.Plain, now.Plain>;
export type ReadOptions = Input<then.ReadOptions, now.ReadOptions>;
export type Shapes = Both<then.Shapes, now.Shapes>;
export type Source = Input<then.Source, now.Source>;
export const WRITTEN_FORMATS: typeof then.WRITTEN_FORMATS = now.WRITTEN_FORMATS;
export type WrittenFormat = Both<then.WrittenFormat, now.WrittenFormat>;
export const checkable: typeof then.checkable = now.checkable;
export const detectFormat: typeof then.detectFormat = now.detectFormat;
export const placeAt: typeof then.placeAt = now.placeAt;
export const readHistory: typeof then.readHistory = now.readHistory;
export const readSources: typeof then.readSources = now.readSources;
export const writeEdn: typeof then.writeEdn = now.writeEdn;
export const writeHistory: typeof then.writeHistory = now.writeHistory;
export const writeLinHist: typeof then.writeLinHist = now.writeLinHist;
export const writeLinlab: typeof then.writeLinlab = now.writeLinlab;
