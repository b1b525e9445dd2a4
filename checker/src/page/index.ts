/**
 * Entry point of `porcupine-ts/page`, which renders a checked history or a `race()` failure as a
 * single HTML page.
 */

export { renderPage } from './page.ts';
export type { PageInput } from './page.ts';
export { renderIsolationPage } from './isolation-page.ts';
