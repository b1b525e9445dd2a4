/**
 * Parses the logs of Jepsen's early etcd tests. Each event line gives the process, type, function
 * and value for a single cas-register that is initially absent. Other lines are skipped.
 *
 * Source: Porcupine's test data.
 */

import { isList } from '../syntax/edn.ts';
import { errorAt, previewValue } from '../format-error.ts';
import type { Tally } from '../history-file.ts';
import { kindOf } from '../jepsen/fields.ts';
import type { LocatedFields } from '../jepsen/fields.ts';
import { lineFields } from '../jepsen/lines.ts';
import { linesIn } from '../syntax/lines.ts';
import type { SourceLine } from '../syntax/lines.ts';
import type { TextWindow } from '../syntax/text-window.ts';

export const ETCD_LOG_MARKER = 'jepsen.util - ';
const LINE = /^(\S+)(\s+:(\w+)\s+:([\w-]+)\s+)(\S.*)$/;

export function* readEtcdEvents(window: TextWindow, tally: Tally): Generator<LocatedFields> {
  for (const line of linesIn(window)) {
    const event = parseLine(line);
    if (event !== null) yield event;
    else tally.count('lines without a client operation');
  }
}

function parseLine({ line, at, part: source, from }: SourceLine): LocatedFields | null {
  const markerIndex = line.indexOf(ETCD_LOG_MARKER);
  if (markerIndex < 0) return null;
  const offset = from + markerIndex + ETCD_LOG_MARKER.length;
  const eventText = source.text.slice(offset, from + line.length);
  const [, process = '', between = '', name, f = '', value = ''] = LINE.exec(eventText) ?? [];
  const type = kindOf(name);
  if (!/^\d/.test(eventText) && (type === undefined || process === ':nemesis')) return null;
  if (type === undefined) {
    throw errorAt(source, offset, previewValue(eventText), 'process, type, function and value');
  }
  const begin = offset + process.length + between.length;
  const fields = lineFields(process, type, f, source, begin, begin + value.length);
  // A keyword such as `:timed-out` in place of an unsuccessful event's value is its error.
  const { value: form = null } = fields;
  const isError =
    (type === 'fail' || type === 'info') &&
    form !== null &&
    typeof form === 'object' &&
    !isList(form) &&
    form.kind === 'keyword';
  return [at + offset - from, isError ? { ...fields, value: null, error: form } : fields];
}
