// Removes the secrets from results on their way to a file or a screen. Runs, checks and shrinking use
// the real values, so nothing here decides a verdict.

import {
  createMasker,
  mapStrings,
  maskSecrets,
  overwriteSecrets,
  withNumberedPlaceholders,
  withPlaceholders,
} from 'linlab/porcupine/internal/text';
import type { NodeFile, RunOutcome } from './outcome.ts';

export { maskSecrets, rememberSecrets } from 'linlab/porcupine/internal/text';

/** A replay or a resumed campaign reads these fields again, so it must be able to restore them. */
const INPUT_FIELDS = new Set(['system', 'systemGiven', 'observations', 'knowledge', 'planStart']);
/** As strings, these fields are linlab's own tags and paths, which must work whatever they contain. */
const OWN_FIELDS = new Set(['format', 'scenario', 'run', 'out']);

function maskHistory(history: RunOutcome['history'], scenario: unknown): RunOutcome['history'] {
  const mask = createMasker();
  return withNumberedPlaceholders(history, scenario).map((event) =>
    event.note === undefined ? event : { ...event, note: mask(event.note) },
  );
}

/** Masks a run record, a campaign's summary, a checkpoint or any other result that is plain data. */
export function withoutSecrets<T extends object>(result: T): T {
  const { scenario } = result as { readonly scenario?: unknown };
  return mapStrings(result, createMasker(), (key, value) => {
    if (typeof value === 'string' && OWN_FIELDS.has(key)) return value;
    if (key === 'scenario' || INPUT_FIELDS.has(key)) return withPlaceholders(value);
    if (!Array.isArray(value)) return undefined;
    if (key === 'history') return maskHistory(value as RunOutcome['history'], scenario);
    // A trace is long, and has no values other than those of its scenario.
    if (key === 'trace') return withPlaceholders(scenario) === scenario ? value : withPlaceholders(value);
    return key === 'nodeFiles' ? value : undefined;
  });
}

/** A data file keeps its size and layout. */
export function maskNodeFile(file: NodeFile): NodeFile {
  const bytes = Buffer.from(file.base64, 'base64');
  const isInDataDirectory = file.path.includes('/');
  if (isInDataDirectory) {
    overwriteSecrets(bytes);
    return { ...file, base64: bytes.toString('base64') };
  }
  const text = Buffer.from(maskSecrets(bytes.toString()));
  return { ...file, size: text.length, base64: text.toString('base64') };
}
