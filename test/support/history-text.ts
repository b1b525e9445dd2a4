/** Checks the text of a history file as the command line does. */

import { checkFile, readHistory } from '../../checker/src/formats/index.ts';
import type { ReadOptions } from '../../checker/src/formats/index.ts';

/** Returns the verdict, or its cause if it is `unknown`. */
export function verdictOf(text: string, options: ReadOptions = {}): string {
  const { result } = checkFile(readHistory(text, 'h', options));
  return result.verdict === 'unknown' ? result.cause : result.verdict;
}

/** Returns the reason why a file has no verdict. */
export const reasonOf = (text: string, options: ReadOptions = {}): string =>
  checkFile(readHistory(text, 'h', options)).sentences.join(' ');

/** Returns the two EDN events of an operation. */
export const call = (
  process: number | string,
  f: string,
  request: string,
  response = request,
  type = 'ok',
): string =>
  `{:process ${process} :type :invoke :f :${f} :value ${request}}\n{:process ${process} :type :${type} :f :${f} :value ${response}}\n`;

/** Returns a CSV table of sequential operations. */
export const table = (columns: string, ...rows: string[]): string =>
  `start,end,op,key,value,${columns}\n${rows.map((row, i) => `${2 * i},${2 * i + 1},${row}`).join('\n')}`;

/** Returns a JSON table of sequential operations. */
export const rows = (...list: object[]): string =>
  JSON.stringify(list.map((row, i) => ({ ...row, start: 2 * i, end: 2 * i + 1 })));
