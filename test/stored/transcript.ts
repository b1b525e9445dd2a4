// Compares the current result of a command with the result that freeze/record.mjs recorded.

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import type { Json } from './fields.ts';
import { findBrokenFields } from './fields.ts';

export interface RecordedCommand {
  readonly program: string;
  readonly args: readonly string[];
  readonly code: number;
  readonly outputs: readonly Readonly<Record<string, Json>>[];
}

interface CommandResult {
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

/** These fields must keep their value. All other fields must only keep their type. */
const EXACT_FIELDS = ['format', 'verdict', 'outcome', 'key', 'keys', 'value', 'values'];

function parseJsonLines<T>(text: string): T[] {
  const lines = text.split('\n').filter((line) => line.startsWith('{'));
  return lines.map((line) => JSON.parse(line) as T);
}

export function readTranscript(folder: string): RecordedCommand[] {
  return parseJsonLines(readFileSync(join(folder, 'transcript.jsonl'), 'utf8'));
}

export function expectSameResult(recorded: RecordedCommand, result: CommandResult): void {
  const message = `${recorded.args.join(' ')}\n${result.stderr}${result.stdout.slice(0, 500)}`;
  const outputs = parseJsonLines<Json>(result.stdout);
  const exact = recorded.outputs.map((output) =>
    Object.fromEntries(Object.entries(output).filter(([name]) => EXACT_FIELDS.includes(name))),
  );
  expect(result.code, message).toBe(recorded.code);
  expect(outputs, message).toMatchObject(exact);
  expect(findBrokenFields(recorded.outputs, outputs), message).toStrictEqual([]);
}
