// Checks every export of `porcupine-ts/page` against its released type. See ../../README.md.

import * as now from 'porcupine-ts/page';
import type * as then from '../declarations/porcupine-ts-page.d.ts';
import type { Both } from '../../compatible.ts';

export type PageInput = Both<
  then.PageInput<string, string, string>,
  now.PageInput<string, string, string>
>;
export type RaceFile = Both<then.RaceFile, now.RaceFile>;
export type Scene = Both<then.Scene, now.Scene>;
export type SceneRow = Both<then.SceneRow, now.SceneRow>;
export type SequenceDiagram = Both<then.SequenceDiagram, now.SequenceDiagram>;
export type SequenceDiagramRow = Both<then.SequenceDiagramRow, now.SequenceDiagramRow>;
export const corePicture: typeof then.corePicture = now.corePicture;
export const isRaceFile: typeof then.isRaceFile = now.isRaceFile;
export const parseRaceFile: typeof then.parseRaceFile = now.parseRaceFile;
export const renderCoreDiagram: typeof then.renderCoreDiagram = now.renderCoreDiagram;
export const renderIsolationPage: typeof then.renderIsolationPage = now.renderIsolationPage;
export const renderPage: typeof then.renderPage = now.renderPage;
export const renderRace: typeof then.renderRace = now.renderRace;
