// Checks every export of `porcupine-ts/generate` against its released type. See ../../README.md.

import * as now from 'porcupine-ts/generate';
import type * as then from '../declarations/porcupine-ts-generate.d.ts';
import type { Input, Output } from '../../compatible.ts';

// Classes are added: none may leave.
export type ClassName = Input<then.ClassName, now.ClassName>;
export type GenerateOptions = Input<then.GenerateOptions, now.GenerateOptions>;
export type Generated = Output<
  then.Generated<
    | 'set'
    | 'counter'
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
    | 'set-once'
  >,
  now.Generated<
    | 'set'
    | 'counter'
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
    | 'set-once'
  >
>;
export const classes: typeof then.classes = now.classes;
// The compiler does not compare types that depend on a class which is still open.
export const generate: typeof then.generate<then.ClassName> = now.generate;
