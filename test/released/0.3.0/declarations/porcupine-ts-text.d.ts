export { printable } from './shared/printable.js';
declare function bytesOfFile(path: string): Uint8Array;
declare function bytesOfStream(stream: AsyncIterable<Uint8Array>): Promise<Uint8Array>;
declare function eventPartsOfFile(path: string): Generator<string>;
declare function parseExactly(text: string): unknown;
declare function exactNumber(token: string): number | string;
declare function stringifyExactly(value: unknown): string;
declare function endOfString(text: string, from: number): number;
declare class TextError extends Error {
  readonly code = 'text';
  readonly line: number | null;
  readonly column: number | null;
  constructor(
    message: string,
    position: {
      readonly line: number;
      readonly column: number;
    } | null,
  );
}
declare const TEXT_MAX: number;
declare function decodeText(bytes: Uint8Array): string;
export {
  TEXT_MAX,
  TextError,
  bytesOfFile,
  bytesOfStream,
  decodeText,
  endOfString,
  eventPartsOfFile,
  exactNumber,
  stringifyExactly as jsonOf,
  parseExactly,
  stringifyExactly,
  decodeText as textOf,
};
