/** Reads and checks one history of transactions, in whichever thread. */

import { checkTransactionText } from '../formats/verdict/check-stream.ts';
import { HistoryError } from '../index.ts';
import { Refusal } from './errors.ts';
import type { LoadedFile, LoadedHistory } from './load.ts';
import { streamFile } from './load.ts';

export type IsolationReport = ReturnType<typeof checkTransactionText>;

/** Throws `Refusal` or `FormatError` for invalid input. `onProgress` receives the characters read. */
export function checkIsolation(
  { files }: LoadedHistory,
  options: Parameters<typeof checkTransactionText>[2],
  onProgress?: (length: number) => void,
): IsolationReport {
  const [file] = files as [LoadedFile];
  function* open(): Generator<string> {
    let length = 0;
    for (const chunk of streamFile(file)) {
      onProgress?.((length += chunk.length));
      yield chunk;
    }
  }
  try {
    return checkTransactionText(open, file.name, options);
  } catch (error) {
    if (!(error instanceof HistoryError)) throw error;
    const [, line = '1', problem = error.message] = /^line (\d+): (.*)/s.exec(error.message) ?? [];
    throw new Refusal('file', `${file.name}:${line}: ${problem}`, `${file.name}:${line}`);
  }
}
