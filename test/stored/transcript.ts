// Reads the commands that freeze/record.mjs recorded in a project, with their results.

import { readFileSync } from 'node:fs';
import { join } from 'node:path';

export interface RecordedCommand {
  readonly program: string;
  readonly args: readonly string[];
  readonly code: number;
  readonly outputs: readonly Readonly<Record<string, unknown>>[];
}

function parseJsonLines<T>(text: string): T[] {
  const lines = text.split('\n').filter((line) => line.startsWith('{'));
  return lines.map((line) => JSON.parse(line) as T);
}

export function readTranscript(folder: string): RecordedCommand[] {
  return parseJsonLines(readFileSync(join(folder, 'transcript.jsonl'), 'utf8'));
}

/** Returns the part of a command's result that a later release must keep. */
export function promisedResult(code: number | null, outputs: string | RecordedCommand['outputs']) {
  const [output] =
    typeof outputs === 'string' ? parseJsonLines<Record<string, unknown>>(outputs) : outputs;
  return { code, verdict: output?.['verdict'], anomaly: output?.['anomaly'] };
}
