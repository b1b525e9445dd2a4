// Checks every export of `linlab/replica` against its released type. See ../../README.md.

import * as now from 'linlab/replica';
import type * as then from '../declarations/linlab-replica.d.ts';
import type { Both } from '../../compatible.ts';

export type Level = Both<then.Level, now.Level>;
export type Logger = Both<then.Logger, now.Logger>;
export type ReplicaAddress = Both<then.ReplicaAddress, now.ReplicaAddress>;
export type ReplicaConfig = Both<then.ReplicaConfig, now.ReplicaConfig>;
export type ReplicaKeys = Both<then.ReplicaKeys, now.ReplicaKeys>;
export type ReplicaStatus = Both<then.ReplicaStatus, now.ReplicaStatus>;
export type RunningReplica = Both<then.RunningReplica, now.RunningReplica>;
export type StartOptions = Both<then.StartOptions, now.StartOptions>;
export type Tell = Both<then.Tell, now.Tell>;
export const formatMetrics: typeof then.formatMetrics = now.formatMetrics;
export const metricsOf: typeof then.metricsOf = now.metricsOf;
export const startReplica: typeof then.startReplica = now.startReplica;
