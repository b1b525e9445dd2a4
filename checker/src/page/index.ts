/**
 * Entry point of `porcupine-ts/page`, which renders a checked history or a `race()` failure as a
 * single HTML page.
 */

export {
  renderCoreDiagram,
  /** @deprecated Use `renderCoreDiagram`. */
  renderCoreDiagram as corePicture,
} from './core-diagram.ts';
export { renderPage } from './page.ts';
export type { PageInput } from './page.ts';
export { isRaceFile, parseRaceFile } from './race-file.ts';
export type {
  RaceFile,
  SequenceDiagram,
  /** @deprecated Use `SequenceDiagram`. */
  SequenceDiagram as Scene,
  SequenceDiagramRow,
  /** @deprecated Use `SequenceDiagramRow`. */
  SequenceDiagramRow as SceneRow,
} from './race-file.ts';
export { renderRace } from './race-page.ts';
export { renderIsolationPage } from './isolation-page.ts';
