// Checks every export of `linlab/client` against its released type. See ../../README.md.

import * as now from 'linlab/client';
import type * as then from '../declarations/linlab-client.d.ts';
import type { Both, Input, Output } from '../../compatible.ts';

export type ConnectOptions = Input<then.ConnectOptions, now.ConnectOptions>;
export type GetOptions = Input<then.GetOptions, now.GetOptions>;
// Known break: 0.2.0 added three required methods. Making them optional would break its callers.
export type KvClient = Both<then.KvClient, Omit<now.KvClient, 'commit' | 'entries' | 'watch'>>;
export const KvError: typeof then.KvError = now.KvError;
export type KvError = [
  Output<then.KvError, now.KvError>,
  Input<ConstructorParameters<typeof then.KvError>, ConstructorParameters<typeof now.KvError>>,
];
export type ReadMode = Both<then.ReadMode, now.ReadMode>;
// Programs cannot make the connection that it takes, so what they are given is all there is to hold.
export const clientOver: (...given: never[]) => then.KvClient = now.clientOver;
export const connect: typeof then.connect = now.connect;
