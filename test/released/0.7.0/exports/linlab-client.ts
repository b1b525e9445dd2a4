// Checks every export of `linlab/client` against its released type. See ../../README.md.

import * as now from 'linlab/client';
import type * as then from '../declarations/linlab-client.d.ts';
import type { Both, Input, Output } from '../../compatible.ts';

export type CallOptions = Both<then.CallOptions, now.CallOptions>;
export type Commit = Both<then.Commit, now.Commit>;
export type CommitResult = Output<then.CommitResult, now.CommitResult>;
export type ConnectOptions = Both<then.ConnectOptions, now.ConnectOptions>;
export type Ending = Both<then.Ending, now.Ending>;
export type Entry = Output<then.Entry, now.Entry>;
export type ExpiryOptions = Both<then.ExpiryOptions, now.ExpiryOptions>;
export type GetOptions = Both<then.GetOptions, now.GetOptions>;
export type KeyRange = Both<then.KeyRange, now.KeyRange>;
export type KvClient = Both<then.KvClient, now.KvClient>;
export const KvError: typeof then.KvError = now.KvError;
export type KvError = [
  Output<then.KvError, now.KvError>,
  Input<ConstructorParameters<typeof then.KvError>, ConstructorParameters<typeof now.KvError>>,
];
export type PutOptions = Both<then.PutOptions, now.PutOptions>;
export type ReadMode = Both<then.ReadMode, now.ReadMode>;
export type WatchEvent = Output<then.WatchEvent, now.WatchEvent>;
export type WatchOptions = Both<then.WatchOptions, now.WatchOptions>;
// Programs cannot construct the connection argument, so only the result is checked.
export const clientOver: (...args: never[]) => then.KvClient = now.clientOver;
export const connect: typeof then.connect = now.connect;
