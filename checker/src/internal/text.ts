/**
 * Decodes files of unknown encoding, parses JSON without rounding numbers, escapes text for
 * terminals, and masks secrets. This is not a public API, and it does not load the checker.
 */

export { bytesOfFile, bytesOfStream } from '../text/read-bytes.ts';
export { headOfFile } from '../text/file-head.ts';
export { exactNumber, stringifyExactly, parseExactly } from '../text/json-token.ts';
export { openContent, textChunks } from '../text/content.ts';
export type { Content } from '../text/content.ts';
export { readJson } from '../text/json-parser.ts';
export { assertKnownOptions, describeUnknownOption } from '../base/option-names.ts';
export { findClosestName } from '../base/nearest.ts';
export { printable } from '../text/printable.ts';
export { TextError } from '../text/text-error.ts';
export { decodeText } from '../text/decode.ts';
export { rememberedValues, rememberSecrets, rememberValues } from '../secrets/known.ts';
export {
  createMasker,
  maskError,
  maskKnownSecrets,
  maskSecrets,
  overwriteSecrets,
} from '../secrets/mask.ts';
export {
  describeMissingSecrets,
  restoreSecrets,
  withNumberedPlaceholders,
  withPlaceholders,
} from '../secrets/placeholders.ts';
export { keepTag, mapStrings } from '../secrets/strings.ts';
