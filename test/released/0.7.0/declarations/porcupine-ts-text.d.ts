export { printable } from './shared/printable.js';
declare function bytesOfFile(path: string): Uint8Array;
declare function bytesOfStream(stream: AsyncIterable<Uint8Array>): Promise<Uint8Array>;
declare function eventPartsOfFile(path: string): Generator<string>;
declare function parseExactly(text: string): unknown;
declare function exactNumber(token: string): number | string;
declare function stringifyExactly(value: unknown): string;
declare function endOfString(text: string, from: number): number;
interface Content {
  readonly size: number;
  readonly data: string | Uint8Array[];
}
declare function openContent(
  input: string | AsyncIterable<Uint8Array> | Iterable<Uint8Array>,
): Promise<Content>;
declare const textChunks: (content: Content) => Iterable<string>;
type MemberOffsets = ReadonlyMap<
  string,
  {
    readonly key: number;
    readonly value: number;
  }
>;
interface SyntaxProblem {
  readonly offset: number;
  readonly expected: string;
  readonly got: string;
}
interface ParsedJson {
  readonly value: unknown;
  readonly start: number;
  readonly offsets: ReadonlyMap<object, MemberOffsets>;
}
interface JsonOptions {
  readonly tracksOffsets?: boolean;
  readonly only?: ReadonlySet<string> | null;
  readonly isCheckOnly?: boolean;
  readonly depthMax?: number;
  readonly parseNumber?: (digits: string, name: string, offset: number) => unknown;
}
declare function readJson(
  text: string | Iterable<string>,
  options?: JsonOptions,
): ParsedJson | SyntaxProblem;
declare function findClosestName(text: string, names: readonly string[]): string | null;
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
  findClosestName,
  stringifyExactly as jsonOf,
  openContent,
  parseExactly,
  readJson,
  stringifyExactly,
  textChunks,
  decodeText as textOf,
};
export type { Content };
