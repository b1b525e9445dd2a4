// Checks every export of `porcupine-ts/race` against its released type. See ../../README.md.

import * as now from 'porcupine-ts/race';
import type * as then from '../declarations/porcupine-ts-race.d.ts';
import type { Both, Input, Output } from '../../compatible.ts';

interface Store {
  get(key: string): Promise<string | null>;
  put(key: string, value: string): Promise<void>;
}

export type Arbitrary = Both<then.Arbitrary<string>, now.Arbitrary<string>>;
export type CallOf = Both<then.CallOf<Store>, now.CallOf<Store>>;
export type CallTiming = Output<then.CallTiming, now.CallTiming>;
export type Calls = Both<then.Calls<Store>, now.Calls<Store>>;
export type Choice = Both<then.Choice, now.Choice>;
export type CompletedCall = Output<then.CompletedCall, now.CompletedCall>;
export type Coverage = Output<then.Coverage, now.Coverage>;
export const InconclusiveError: typeof then.InconclusiveError = now.InconclusiveError;
export type InconclusiveError = [
  Output<then.InconclusiveError, now.InconclusiveError>,
  Input<
    ConstructorParameters<typeof then.InconclusiveError>,
    ConstructorParameters<typeof now.InconclusiveError>
  >,
];
export type InterleavedEvent = Both<then.InterleavedEvent, now.InterleavedEvent>;
export type Joined = Both<then.Joined, now.Joined>;
export type Like = Both<then.Like<Store>, now.Like<Store>>;
export type Mishap = Both<then.Mishap, now.Mishap>;
export type Opening = Both<then.Opening<string>, now.Opening<string>>;
export type PendingEvent = Both<then.PendingEvent, now.PendingEvent>;
export type Race = Both<then.Race<Store, string>, now.Race<Store, string>>;
export const RaceError: typeof then.RaceError = now.RaceError;
export type RaceError = [
  Output<then.RaceError, now.RaceError>,
  Input<ConstructorParameters<typeof then.RaceError>, ConstructorParameters<typeof now.RaceError>>,
];
export type RaceFinding = Both<then.RaceFinding, now.RaceFinding>;
export type RaceOptions = Both<then.RaceOptions<Store, string>, now.RaceOptions<Store, string>>;
export type RaceResult = Output<then.RaceResult, now.RaceResult>;
export type Raced = Output<then.Raced, now.Raced>;
export type RealIo = Output<then.RealIo, now.RealIo>;
export type RealWork = Output<then.RealWork, now.RealWork>;
export type ReferenceImplementation = Both<
  then.ReferenceImplementation<Store>,
  now.ReferenceImplementation<Store>
>;
export type RequestFault = Both<then.RequestFault, now.RequestFault>;
export type Schedule = Both<then.Schedule, now.Schedule>;
export type ServiceOptions = Both<then.ServiceOptions, now.ServiceOptions>;
export type SimulatedTimeSource = Both<then.SimulatedTimeSource, now.SimulatedTimeSource>;
export type Slow = Both<then.Slow, now.Slow>;
export type SlowOptions = Both<then.SlowOptions, now.SlowOptions>;
export type Thrown = Both<then.Thrown, now.Thrown>;
export type Turn = Both<then.Turn, now.Turn>;
export type VirtualClock = Both<then.VirtualClock, now.VirtualClock>;
export type VirtualTimeOptions = Both<
  then.VirtualTimeOptions<string>,
  now.VirtualTimeOptions<string>
>;
export type When = Output<then.When, now.When>;
// The class is exported as a type only.
export type World = Output<then.World, now.World>;
export const detectRealIo: typeof then.detectRealIo = now.detectRealIo;
export const inVirtualTime: typeof then.inVirtualTime = now.inVirtualTime;
export const mayWait: typeof then.mayWait = now.mayWait;
// The compiler cannot compare these conditional types until the type parameters are fixed.
export const race: typeof then.race<Store, string> = now.race<Store, string>;
export const realWorkOf: typeof then.realWorkOf = now.realWorkOf;
export const resultOf: typeof then.resultOf = now.resultOf;
export const withSimulatedTime: typeof then.withSimulatedTime = now.withSimulatedTime;
