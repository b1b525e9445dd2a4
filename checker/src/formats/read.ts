/** Detects the format of a history and dispatches to the matching parser. */

import { assertKnownOptions } from '../internal/index.ts';
import { ETCD_LOG_MARKER } from './etcd/log.ts';
import { readEtcdReport } from './etcd/report.ts';
import { errorAt, isStreamed, previewValue } from './format-error.ts';
import type { Source } from './format-error.ts';
import { FORMATS } from './history-file.ts';
import type { FormatName, HistoryFile, ReadOptions } from './history-file.ts';
import { looksLikeJepsenJson } from './jepsen/json.ts';
import { looksLikeJepsenText } from './jepsen/lines.ts';
import { hasKeys } from './jepsen/edn.ts';
import { readJepsen } from './jepsen/history.ts';
import { endOfValue } from './syntax/json-offsets.ts';
import { readLinlab } from './linlab.ts';
import { EXPECTED_HEADER, readLinHist } from './lin-hist.ts';
import { READ_OPTIONS, unusedOptionWarnings, validateOptions } from './options.ts';
import type { ReaderOptions } from './outcomes/outcomes.ts';
import { initialQuestions, resolvePlaceholders } from './outcomes/placeholders.ts';
import { checkSums } from './operations/sums.ts';
import { looksLikeCsv, looksLikeJsonRows } from './table/rows.ts';
import { readTable } from './table/table.ts';
import { headOf } from './syntax/streamed-source.ts';

/** The number of leading characters examined to detect the format. */
export const DETECTION_LENGTH = 1 << 16;
const FORMAT_FIELD_LENGTH = 1024;
const LIN_HIST_HEADER = /"format"\s*:\s*"lin-hist\\?\//;

/**
 * Parses a history in any supported format. `name` identifies the input in error messages. Throws
 * `FormatError` for invalid input.
 *
 * @example
 * ```ts
 * const text = readFileSync('history.edn', 'utf8');
 * const history = readHistory(text, 'history.edn', { model: 'cas-register' });
 * ```
 */
export function readHistory(text: string, name: string, options: ReadOptions = {}): HistoryFile {
  assertKnownOptions('readHistory', options, READ_OPTIONS);
  return readSources([{ name, text }], options);
}

/**
 * Parses one history from one or more files. Only the `etcd-report` format supports multiple files.
 * Throws `FormatError` for invalid input.
 */
export function readSources(sources: readonly Source[], options: ReadOptions = {}): HistoryFile {
  assertKnownOptions('readSources', options, READ_OPTIONS);
  const [source] = sources;
  if (source === undefined)
    throw new TypeError('readSources requires at least one source, but received an empty array');
  const validOptions = validateOptions(options);
  const history = readFormat(sources, validOptions);
  checkSums(source, history);
  const warnings = unusedOptionWarnings(validOptions, history);
  const questions = [...(history.questions ?? []), ...initialQuestions(history)];
  const isOpen = questions.length > 0 || history.possibleKeys !== undefined;
  return {
    ...history,
    ...(warnings.length > 0 && { warnings }),
    ...(questions.length > 0 && { questions }),
    ...(isOpen && { origin: { sources, options: validOptions } }),
  };
}

/** Parses one reading of a history from at least one source. */
export function readFormat(sources: readonly Source[], options: ReaderOptions): HistoryFile {
  return resolvePlaceholders(runParser(sources[0] as Source, sources, options), options);
}

function runParser(source: Source, sources: readonly Source[], options: ReadOptions): HistoryFile {
  const second = sources[1];
  const format = options.format ?? detectFormat(source, source.name);
  if (second !== undefined && format !== 'etcd-report') {
    throw errorAt(
      second,
      0,
      'a second file',
      'a single file, because only the etcd-report format supports several',
    );
  }
  switch (format) {
    case 'jepsen-edn':
    case 'maelstrom':
    case 'kv-text':
    case 'jepsen-text':
    case 'jepsen-json':
    case 'etcd-log':
      return readJepsen(source, format, options);
    case 'lin-hist':
      return isTable(headOf(source)) ? readTable(source, options) : readLinHist(source, options);
    case 'table':
      return readTable(source, options);
    case 'linlab':
      return readLinlab(source, options);
    case 'etcd-report':
      return readEtcdReport(sources, options);
  }
}

/**
 * Detects the format from the content, or from the extension of `name` if the text is blank. Throws
 * `FormatError` if no format matches.
 */
export function detectFormat(text: string | Source, name: string): FormatName {
  const source = typeof text === 'string' ? { name, text } : text;
  const head = headOf(source).slice(0, DETECTION_LENGTH);
  const format = head.trim() === '' ? detectFromExtension(name) : detectFromContent(source, head);
  if (format !== undefined) return format;
  if (/^\s*\[\s*\d+\s*,\s*"/.test(head))
    throw errorAt({ name, text: head }, 0, 'a lin-hist row without a header', EXPECTED_HEADER);
  const found = head.trim() === '' ? 'empty input' : previewValue(head.trimStart().slice(0, 20));
  throw errorAt(
    { name, text: head },
    0,
    found,
    `a history in one of these formats: ${FORMATS.join(', ')} (CSV or JSON rows with the columns op, value, start and end)`,
  );
}

/** JSON keys have no order, so the format of a single object may come after all the events. */
function findDeclaredFormat(source: Source): FormatName | undefined {
  const isLargeObject = isStreamed(source) && endOfValue(source.head, 0) < 0;
  let text = '';
  for (const chunk of isLargeObject ? source.chunks() : [headOf(source)]) {
    text = text.slice(-FORMAT_FIELD_LENGTH) + chunk;
    if (LIN_HIST_HEADER.test(text)) return 'lin-hist';
    if (/"format"\s*:\s*"linlab\\?\/history@/.test(text)) return 'linlab';
  }
  return undefined;
}

function detectFromContent(source: Source, head: string): FormatName | undefined {
  const declared = /^\s*\{\s*"/.test(head) ? findDeclaredFormat(source) : undefined;
  if (declared !== undefined) return declared;
  if (looksLikeJsonRows(head)) return 'table';
  if (/^\s*\{\s*"/.test(head) && /"clientid"\s*:/i.test(head)) return 'etcd-report';
  if (looksLikeJepsenJson(head)) return 'jepsen-json';
  if (/^[\s,\ufeff]*[[({#;]/.test(head) && /:(?:process|type|f)[\s,]/.test(head)) {
    return hasKeys(head) ? 'kv-text' : 'jepsen-edn';
  }
  if (/^[\s,\ufeff]*[[(]\s*[\])]\s*$/.test(head)) return 'jepsen-edn';
  if (head.includes(ETCD_LOG_MARKER)) return 'etcd-log';
  if (looksLikeJepsenText(head)) return 'jepsen-text';
  return looksLikeCsv(head) ? 'table' : undefined;
}

/** The format `lin-hist` also accepts a table, which has named columns in place of the header. */
function isTable(text: string): boolean {
  const head = text.slice(0, DETECTION_LENGTH);
  return !LIN_HIST_HEADER.test(head) && (looksLikeJsonRows(head) || looksLikeCsv(head));
}

function detectFromExtension(name: string): FormatName | undefined {
  if (name.endsWith('.log')) return 'etcd-log';
  if (name.endsWith('.edn')) return 'jepsen-edn';
  return name.endsWith('.txt') ? 'kv-text' : undefined;
}
