// A test of a program's own: its history has to be linearizable.

import { kvModel } from 'porcupine-ts';
import type { History, KvInput, KvOutput } from 'porcupine-ts';
import 'porcupine-ts/vitest';
import { expect } from 'vitest';

export function expectLinearizable(history: History<KvInput, KvOutput>): void {
  expect(history).toBeLinearizable(kvModel, { maxStates: 1000 });
}
