/**
 * Entry point of `porcupine-ts/text`, which decodes files of unknown encoding, parses JSON without
 * rounding numbers, and escapes text for terminals.
 */

export { bytesOfFile, bytesOfStream, eventPartsOfFile } from './read-bytes.ts';
export {
  endOfString,
  exactNumber,
  stringifyExactly,
  /** @deprecated Use `stringifyExactly`. */
  stringifyExactly as jsonOf,
  parseExactly,
} from './json-token.ts';
export { openContent, textChunks } from './content.ts';
export type { Content } from './content.ts';
export { readJson } from './json-parser.ts';
export { findClosestName } from './nearest.ts';
export { TEXT_MAX } from './limit.ts';
export { printable } from './printable.ts';
export { TextError } from './text-error.ts';
export {
  decodeText,
  /** @deprecated Use `decodeText`. */
  decodeText as textOf,
} from './decode.ts';
