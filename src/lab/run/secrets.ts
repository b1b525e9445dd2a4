// Removes the secrets from results on their way to a file or a screen. Runs, checks and shrinking use
// the real values, so nothing here decides a verdict.

import { isUtf8 } from 'node:buffer';
import {
  createMasker,
  keepTag,
  mapStrings,
  maskSecrets,
  overwriteSecrets,
  withNumberedPlaceholders,
  withPlaceholders,
} from 'linlab/porcupine/internal/text';
import type { NodeFile, RunOutcome } from './outcome.ts';

export { maskError, maskSecrets, rememberSecrets } from 'linlab/porcupine/internal/text';

/** A replay or a resumed campaign reads these fields again, so it must be able to restore them. */
const INPUT_FIELDS = new Set(['system', 'systemGiven', 'observations', 'planStart']);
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
  const run: {
    readonly [Key in 'format' | 'scenario' | 'history' | 'trace' | 'nodeFiles']?: unknown;
  } = result;
  return mapStrings(result, createMasker(), (key, value) => {
    if (typeof value === 'string' && OWN_FIELDS.has(key)) return value;
    if (key === 'scenario' || INPUT_FIELDS.has(key)) return withPlaceholders(value);
    // A system's state may have fields with the same names as those of a run.
    if (Array.isArray(value)) {
      if (value === run.history) return maskHistory(value as RunOutcome['history'], run.scenario);
      if (value === run.nodeFiles) return value;
      // The trace of kvpaxos is long, and has no values other than those of its scenario.
      if (value === run.trace && run.format === 'linlab/run@1')
        return withPlaceholders(run.scenario) === run.scenario ? value : withPlaceholders(value);
    }
    return keepTag(key, value);
  });
}

/** Masks a log or a text file. A binary data file stays as it is, because it may have checksums. */
export function maskNodeFile(file: NodeFile): NodeFile {
  const bytes = Buffer.from(file.base64, 'base64');
  const isInDataDirectory = file.path.includes('/');
  if (isInDataDirectory) {
    if (bytes.includes(0) || !isUtf8(bytes)) return file;
    overwriteSecrets(bytes);
    return { ...file, base64: bytes.toString('base64') };
  }
  const log = bytes.toString();
  const masked = maskSecrets(log);
  if (masked === log) return file;
  return {
    ...file,
    size: Buffer.byteLength(masked),
    base64: Buffer.from(masked).toString('base64'),
  };
}
