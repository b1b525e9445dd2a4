// Checks every export of `porcupine-ts/race` against its released type. See ../../README.md.

import * as now from 'porcupine-ts/race';
import type * as then from '../declarations/porcupine-ts-race.d.ts';
import type { Both, Input, Output } from '../../compatible.ts';

interface Store {
  get(key: string): Promise<string | null>;
  put(key: string, value: string): Promise<void>;
}

export type CallOf = Both<then.CallOf<Store>, now.CallOf<Store>>;
export type Calls = Input<then.Calls<Store>, now.Calls<Store>>;
export type Choice = Input<then.Choice, now.Choice>;
export type Joined = Input<then.Joined, now.Joined>;
export type Like = Input<then.Like<Store>, now.Like<Store>>;
export type Mishap = Both<then.Mishap, now.Mishap>;
export type Opening = Both<then.Opening<string>, now.Opening<string>>;
export type Race = Both<then.Race<Store, string>, now.Race<Store, string>>;
export const RaceError: typeof then.RaceError = now.RaceError;
export type RaceError = [
  Output<then.RaceError, now.RaceError>,
  Input<ConstructorParameters<typeof then.RaceError>, ConstructorParameters<typeof now.RaceError>>,
];
export type Raced = Output<then.Raced, now.Raced>;
export type RealWork = Output<then.RealWork, now.RealWork>;
export type Schedule = Both<then.Schedule, now.Schedule>;
export type Slow = Both<then.Slow, now.Slow>;
export type SlowOptions = Input<then.SlowOptions, now.SlowOptions>;
export type Thrown = Both<then.Thrown, now.Thrown>;
export type Turn = Both<then.Turn, now.Turn>;
export type When = Output<then.When, now.When>;
// The class is exported as a type only.
export type World = Output<then.World, now.World>;
export const inVirtualTime: typeof then.inVirtualTime = now.inVirtualTime;
export const mayWait: typeof then.mayWait = now.mayWait;
export const race: typeof then.race = now.race;
export const realWorkOf: typeof then.realWorkOf = now.realWorkOf;
