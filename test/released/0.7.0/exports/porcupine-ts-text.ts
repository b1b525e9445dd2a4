// Checks every export of `porcupine-ts/text` against its released type. See ../../README.md.

import * as now from 'porcupine-ts/text';
import type * as then from '../declarations/porcupine-ts-text.d.ts';
import type { Both, Input, Output } from '../../compatible.ts';

export type Content = Both<then.Content, now.Content>;
export const TEXT_MAX: typeof then.TEXT_MAX = now.TEXT_MAX;
export const TextError: typeof then.TextError = now.TextError;
export type TextError = [
  Output<then.TextError, now.TextError>,
  Input<ConstructorParameters<typeof then.TextError>, ConstructorParameters<typeof now.TextError>>,
];
export const bytesOfFile: typeof then.bytesOfFile = now.bytesOfFile;
export const bytesOfStream: typeof then.bytesOfStream = now.bytesOfStream;
export const decodeText: typeof then.decodeText = now.decodeText;
export const endOfString: typeof then.endOfString = now.endOfString;
export const eventPartsOfFile: typeof then.eventPartsOfFile = now.eventPartsOfFile;
export const exactNumber: typeof then.exactNumber = now.exactNumber;
export const findClosestName: typeof then.findClosestName = now.findClosestName;
export const jsonOf: typeof then.jsonOf = now.jsonOf;
export const openContent: typeof then.openContent = now.openContent;
export const parseExactly: typeof then.parseExactly = now.parseExactly;
export const printable: typeof then.printable = now.printable;
export const readJson: typeof then.readJson = now.readJson;
export const stringifyExactly: typeof then.stringifyExactly = now.stringifyExactly;
export const textChunks: typeof then.textChunks = now.textChunks;
export const textOf: typeof then.textOf = now.textOf;
