// Warnings about options that are accepted for compatibility but have no effect.

import { findClosestName } from 'linlab/porcupine/internal/text';
import type { Doubt } from './doubts.ts';
import { describeDoubt } from './doubts.ts';

/** Emits a process warning. `owner` names the function that received the option. */
export function warnIgnoredOption(owner: string, option: string, reason: string): void {
  process.emitWarning(`${owner}: \`${option}\` has no effect: ${reason}`, 'LinlabWarning');
}

/** Warns about every property of `options` that is set and is not in `known`. */
export function warnUnknownOptions(owner: string, options: object, known: readonly string[]): void {
  for (const [option, value] of Object.entries(options)) {
    if (value === undefined || known.includes(option)) continue;
    const closest = findClosestName(option, known);
    const reason =
      closest === null ? `the options are ${known.join(', ')}` : `did you mean \`${closest}\`?`;
    warnIgnoredOption(owner, option, reason);
  }
}

/** Emits a process warning for each doubt. `owner` names the function and the system. */
export function warnOfDoubts(owner: string, doubts: readonly Doubt[]): void {
  for (const doubt of doubts)
    process.emitWarning(`${owner}: doubt: ${describeDoubt(doubt)}`, 'LinlabWarning');
}
