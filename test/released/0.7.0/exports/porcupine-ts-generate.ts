// Checks every export of `porcupine-ts/generate` against its released type. See ../../README.md.

import * as now from 'porcupine-ts/generate';
import type * as then from '../declarations/porcupine-ts-generate.d.ts';
import type { Both, Output } from '../../compatible.ts';

export type ClassName = Both<then.ClassName, now.ClassName>;
export type GenerateOptions = Both<then.GenerateOptions, now.GenerateOptions>;
export type Generated = Output<
  then.Generated<
    | 'counter'
    | 'set'
    | 'setall'
    | 'queue'
    | 'stack'
    | 'pqueue'
    | 'register-unique'
    | 'register-few'
    | 'cas-unique'
    | 'cas-few'
    | 'kv-hot'
    | 'kv-100-keys'
    | 'queue-few'
    | 'stack-few'
    | 'pqueue-few'
    | 'kv-few'
    | 'set-once'
  >,
  now.Generated<
    | 'counter'
    | 'set'
    | 'setall'
    | 'queue'
    | 'stack'
    | 'pqueue'
    | 'register-unique'
    | 'register-few'
    | 'cas-unique'
    | 'cas-few'
    | 'kv-hot'
    | 'kv-100-keys'
    | 'queue-few'
    | 'stack-few'
    | 'pqueue-few'
    | 'kv-few'
    | 'set-once'
  >
>;
export type GeneratedHistory = Output<
  then.GeneratedHistory<
    | 'counter'
    | 'set'
    | 'setall'
    | 'queue'
    | 'stack'
    | 'pqueue'
    | 'register-unique'
    | 'register-few'
    | 'cas-unique'
    | 'cas-few'
    | 'kv-hot'
    | 'kv-100-keys'
    | 'queue-few'
    | 'stack-few'
    | 'pqueue-few'
    | 'kv-few'
    | 'set-once'
  >,
  now.GeneratedHistory<
    | 'counter'
    | 'set'
    | 'setall'
    | 'queue'
    | 'stack'
    | 'pqueue'
    | 'register-unique'
    | 'register-few'
    | 'cas-unique'
    | 'cas-few'
    | 'kv-hot'
    | 'kv-100-keys'
    | 'queue-few'
    | 'stack-few'
    | 'pqueue-few'
    | 'kv-few'
    | 'set-once'
  >
>;
export const classes: typeof then.classes = now.classes;
// The compiler cannot compare these conditional types until the type parameter is fixed.
export const generate: typeof then.generate<then.ClassName> = now.generate;
