// Reads the commands that freeze/record.mjs recorded in a project, with their results.

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';

export interface RecordedCommand {
  readonly program: string;
  readonly args: readonly string[];
  readonly code: number;
  readonly outputs: readonly Readonly<Record<string, unknown>>[];
}

interface CommandResult {
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

function parseJsonLines<T>(text: string): T[] {
  const lines = text.split('\n').filter((line) => line.startsWith('{'));
  return lines.map((line) => JSON.parse(line) as T);
}

export function readTranscript(folder: string): RecordedCommand[] {
  return parseJsonLines(readFileSync(join(folder, 'transcript.jsonl'), 'utf8'));
}

/** Checks the part of a command's result that a later release must keep. */
export function expectSameResult(recorded: RecordedCommand, result: CommandResult): void {
  const message = result.stderr + result.stdout.slice(0, 500);
  const [before] = recorded.outputs;
  const [now] = parseJsonLines<Record<string, unknown>>(result.stdout);
  expect([result.code, now?.['verdict']], message).toEqual([recorded.code, before?.['verdict']]);
  // A replay may name its anomaly more precisely. It then has the saved name as its signature.
  const names = [now?.['anomaly'], now?.['signature'] ?? now?.['anomaly']];
  expect(names, message).toContain(before?.['anomaly']);
}
