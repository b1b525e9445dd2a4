// Checks every export of `porcupine-ts/page` against its released type. See ../../README.md.

import * as now from 'porcupine-ts/page';
import type * as then from '../declarations/porcupine-ts-page.d.ts';
import type { Input } from '../../compatible.ts';

export type PageInput = Input<
  then.PageInput<string, string, string>,
  now.PageInput<string, string, string>
>;
export const corePicture: typeof then.corePicture = now.corePicture;
export const renderPage: typeof then.renderPage = now.renderPage;
