// Checks every export of `porcupine-ts/formats` against its released type. See ../../README.md.

import * as now from 'porcupine-ts/formats';
import type * as then from '../declarations/porcupine-ts-formats.d.ts';
import type { Both, Input, Output } from '../../compatible.ts';

export type Checkable = Output<then.Checkable, now.Checkable>;
export const FORMATS: typeof then.FORMATS = now.FORMATS;
export type Fault = Both<then.Fault, now.Fault>;
export type FileCheck = Both<then.FileCheck, now.FileCheck>;
export type FileCheckOptions = Both<then.FileCheckOptions, now.FileCheckOptions>;
export const FormatError: typeof then.FormatError = now.FormatError;
export type FormatError = [
  Output<then.FormatError, now.FormatError>,
  Input<
    ConstructorParameters<typeof then.FormatError>,
    ConstructorParameters<typeof now.FormatError>
  >,
];
export type FormatName = Both<then.FormatName, now.FormatName>;
export type HistoryFile = Both<then.HistoryFile, now.HistoryFile>;
export type HistoryOf = Both<
  then.HistoryOf<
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
    | 'multi-register'
    | 'bank'
    | 'reentrant-mutex'
    | 'semaphore'
    | 'swap-register'
    | 'job'
    | 'lease'
  >,
  now.HistoryOf<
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
    | 'multi-register'
    | 'bank'
    | 'reentrant-mutex'
    | 'semaphore'
    | 'swap-register'
    | 'job'
    | 'lease'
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
export const InitialValueError: typeof then.InitialValueError = now.InitialValueError;
export type InitialValueError = [
  Output<then.InitialValueError, now.InitialValueError>,
  Input<
    ConstructorParameters<typeof then.InitialValueError>,
    ConstructorParameters<typeof now.InitialValueError>
  >,
];
export type InvariantCheck = Both<then.InvariantCheck, now.InvariantCheck>;
export const MODEL_NAMES: typeof then.MODEL_NAMES = now.MODEL_NAMES;
export type ModelName = Both<then.ModelName, now.ModelName>;
export type ModelOperationTypes = Both<then.ModelOperationTypes, now.ModelOperationTypes>;
export type Note = Both<then.Note, now.Note>;
export const ORDERS: typeof then.ORDERS = now.ORDERS;
export const OUTPUT_FORMATS: typeof then.OUTPUT_FORMATS = now.OUTPUT_FORMATS;
export type OrderBy = Both<then.OrderBy, now.OrderBy>;
export type OutputFormat = Both<then.OutputFormat, now.OutputFormat>;
export type Place = Both<then.Place, now.Place>;
export type Plain = Both<then.Plain, now.Plain>;
export type PlainValue = Both<then.PlainValue, now.PlainValue>;
export type ReadOptions = Both<then.ReadOptions, now.ReadOptions>;
export type RecordedTransactionEvent = Output<
  then.RecordedTransactionEvent,
  now.RecordedTransactionEvent
>;
export type ReviewOptions = Both<then.ReviewOptions, now.ReviewOptions>;
export type Shapes = Both<then.Shapes, now.Shapes>;
export type Source = Both<then.Source, now.Source>;
export type TextPosition = Both<then.TextPosition, now.TextPosition>;
export type VerdictDoubt = Both<then.VerdictDoubt, now.VerdictDoubt>;
export const WRITTEN_FORMATS: typeof then.WRITTEN_FORMATS = now.WRITTEN_FORMATS;
export type WrittenFormat = Both<then.WrittenFormat, now.WrittenFormat>;
export const checkFile: typeof then.checkFile = now.checkFile;
export const checkable: typeof then.checkable = now.checkable;
export const detectFormat: typeof then.detectFormat = now.detectFormat;
export const explainFile: typeof then.explainFile = now.explainFile;
export const nilWarnings: typeof then.nilWarnings = now.nilWarnings;
export const openSource: typeof then.openSource = now.openSource;
export const parseOutcomes: typeof then.parseOutcomes = now.parseOutcomes;
export const parseRename: typeof then.parseRename = now.parseRename;
export const placeAt: typeof then.placeAt = now.placeAt;
export const positionAt: typeof then.positionAt = now.positionAt;
export const readHistory: typeof then.readHistory = now.readHistory;
export const readSources: typeof then.readSources = now.readSources;
export const readTransactions: typeof then.readTransactions = now.readTransactions;
export const reviewVerdict: typeof then.reviewVerdict = now.reviewVerdict;
export const streamHistory: typeof then.streamHistory = now.streamHistory;
export const streamTransactions: typeof then.streamTransactions = now.streamTransactions;
export const writeEdn: typeof then.writeEdn = now.writeEdn;
export const writeHistory: typeof then.writeHistory = now.writeHistory;
export const writeLinHist: typeof then.writeLinHist = now.writeLinHist;
export const writeLinlab: typeof then.writeLinlab = now.writeLinlab;
