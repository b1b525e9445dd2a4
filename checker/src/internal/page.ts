/**
 * Internals of the HTML pages. They are not a public API.
 */

export { isCheckerPage } from '../page/own-page.ts';
export { isRaceFile, parseRaceFile } from '../page/race-file.ts';
export type { RaceFile } from '../page/race-file.ts';
export { renderRace } from '../page/race-page.ts';
export { formatOperationLabel } from '../page/data.ts';
