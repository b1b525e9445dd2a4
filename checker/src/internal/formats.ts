/**
 * Internals of the history readers and writers. They are not a public API.
 */

export type { PlainValue } from '../formats/syntax/edn.ts';
export { FORMATS, MODEL_NAMES, ORDERS } from '../formats/history-file.ts';
export type { Fault, FormatName, ModelName, Note } from '../formats/history-file.ts';
export { InitialValueError } from '../formats/verdict/checkable.ts';
export type { InvariantCheck } from '../formats/verdict/invariants.ts';
export { toCheckable } from '../formats/verdict/rounding.ts';
export { findMissingEvidence } from '../formats/verdict/review.ts';
export { assertUnambiguous } from '../formats/verdict/settle.ts';
export { parseKey, parseNames } from '../formats/options.ts';
export { parseRename } from '../formats/operations/rename.ts';
export { detectFormat } from '../formats/read.ts';
export { OUTPUT_FORMATS, originalProcesses, streamHistory } from '../formats/write.ts';
export type { OutputFormat } from '../formats/write.ts';
