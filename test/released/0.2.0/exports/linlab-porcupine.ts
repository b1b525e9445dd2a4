// Checks that `linlab/porcupine` has the same exports as `porcupine-ts`.

import type * as mainAlias from 'linlab/porcupine';
import type * as main from 'porcupine-ts';
import type * as formatsAlias from 'linlab/porcupine/formats';
import type * as formats from 'porcupine-ts/formats';
import type * as generateAlias from 'linlab/porcupine/generate';
import type * as generate from 'porcupine-ts/generate';
import type * as pageAlias from 'linlab/porcupine/page';
import type * as page from 'porcupine-ts/page';
import type * as raceAlias from 'linlab/porcupine/race';
import type * as race from 'porcupine-ts/race';
import type * as recordAlias from 'linlab/porcupine/record';
import type * as record from 'porcupine-ts/record';
import type * as textAlias from 'linlab/porcupine/text';
import type * as text from 'porcupine-ts/text';
import 'linlab/porcupine/vitest';
import type { Output } from '../../compatible.ts';

export type Main = Output<typeof main, typeof mainAlias>;
export type Formats = Output<typeof formats, typeof formatsAlias>;
export type Generate = Output<typeof generate, typeof generateAlias>;
export type Page = Output<typeof page, typeof pageAlias>;
export type Race = Output<typeof race, typeof raceAlias>;
export type Record = Output<typeof record, typeof recordAlias>;
export type Text = Output<typeof text, typeof textAlias>;
