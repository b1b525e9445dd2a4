/**
 * Looks up texts and column names in the vocabulary. A text must match as a whole, so that
 * "leader not found" is neither a missing key nor an outage.
 */

import { MESSAGES, OUTAGE_PREFIXES, PREFIXES, SPELLINGS } from './vocabulary.ts';

export type Meaning = keyof typeof SPELLINGS;

const either = (list: string): string => `(?:${list.trim().split(/\s+/).join('|')})`;
const whole = (list: string): RegExp => new RegExp(`^${either(list)}$`, 'i');

/** The ways to print a variable that has no value. */
export const NULL_WORD = whole(String.raw`
  [<(]?(?:null|nil|none|undefined)[>)]? nan nat <na> \\N optional\.empty %!\w\(<nil>\)`);

/** Bounds the work for one text. No library's message is longer. */
const LENGTH_MAX = 1000;
const NESTING_MAX = 4;

const SLOTS: Readonly<Record<string, string>> = {
  cause: '(.+?)',
  outage: '(.+?)',
  status: String.raw`(\d{3})`,
  key: `["']?(.+?)["']?`,
  n: String.raw`(\d+)`,
  time: String.raw`([\d.]+ ?(?:ms|s|seconds|milliseconds)?)`,
  word: String.raw`(\S+)`,
  text: '(.*)',
};

interface Template {
  readonly pattern: RegExp;
  readonly slots: readonly string[];
  readonly meaning: Meaning | undefined;
}

function compile(template: string, meaning?: Meaning): Template {
  const slots: string[] = [];
  const source = template.replace(/[.()[\]]/g, '\\$&').replace(/\{(\w+)\}/g, (_, slot: string) => {
    slots.push(slot);
    return SLOTS[slot] ?? '';
  });
  return { pattern: new RegExp(`^${source}$`, 'is'), slots, meaning };
}

/** Removes case and punctuation. A number keeps its sign and its fraction. */
const normalize = (text: string): string =>
  /[a-z]/i.test(text)
    ? text.toLowerCase().replace(/[\s_.:/'"()<>[\]-]|^\+|!$/g, '')
    : text.replace(/\.0$/, '');

const PHRASES = new Map<string, { meaning: Meaning; isOneWord: boolean }>();
const TEMPLATES: Template[] = [];
for (const meaning of Object.keys(SPELLINGS) as Meaning[]) {
  for (const spelling of SPELLINGS[meaning]) {
    if (spelling.includes('{')) TEMPLATES.push(compile(spelling, meaning));
    else PHRASES.set(normalize(spelling), { meaning, isOneWord: !spelling.includes(' ') });
  }
}
TEMPLATES.push(
  ...MESSAGES.map((message) => compile(message)),
  ...PREFIXES.map((prefix) => compile(`${prefix}: {cause}`)),
  ...OUTAGE_PREFIXES.map((prefix) => compile(`${prefix}: {outage}`)),
);

const isOutage = (meaning: Meaning | undefined): boolean =>
  meaning === 'timeout' || meaning === 'unknown';

const isCause = (meaning: Meaning | undefined): boolean =>
  isOutage(meaning) || meaning === 'missing' || meaning === 'empty' || meaning === 'refused';

/** Whether a meaning says that an operation did not simply succeed. */
export const isFailure = (meaning: Meaning | undefined): boolean =>
  isCause(meaning) || meaning === 'fail' || meaning === 'info' || meaning === 'error';

function phraseMeaning(text: string): Meaning | undefined {
  const phrase = PHRASES.get(normalize(text));
  // As separate words, a name such as NoNode could describe the cluster.
  return phrase?.isOneWord && text.includes(' ') ? undefined : phrase?.meaning;
}

/** An exception as runtimes print it: a class with its package, and optionally a message. */
export const EXCEPTION =
  /^(?:\w+[.$])*((?:[A-Z]\w*)?(?:Error|Exception))(?:: (.*)|\(["']?(.*?)["']?\))?$/s;

/** Returns the cause that a name such as `kv.ErrNotFound` or `TimeoutException` spells. */
function nameMeaning(text: string): Meaning | undefined {
  const name = /^(?:\w+\.)*(err(?:or)?(\w+)|(\w+)(?:error|exception))$/i.exec(text);
  if (name === null) return undefined;
  return [name[1], name[2] ?? name[3]].map((part = '') => phraseMeaning(part)).find(isCause);
}

function exceptionMeaning(text: string, key: string, depth: number): Meaning | undefined {
  const [, name, afterColon, message = afterColon] = EXCEPTION.exec(text) ?? [];
  if (name === undefined) return undefined;
  const named = nameMeaning(name);
  if (!message || message === key) return named;
  const stated = lookUp(message, key, depth + 1);
  if (isOutage(named)) return isCause(stated) && !isOutage(stated) ? undefined : named;
  // The class may be about something other than the key, as in "BucketError: not found".
  return named === stated || (named === undefined && isOutage(stated)) ? stated : undefined;
}

/** Returns the meaning on which all parts of a matching template agree. */
function templateMeaning(
  template: Template,
  text: string,
  key: string,
  depth: number,
): Meaning | undefined {
  const parts = template.pattern.exec(text)?.slice(1);
  if (parts === undefined) return undefined;
  if (template.slots.some((slot, index) => slot === 'key' && parts[index] !== key))
    return undefined;
  let { meaning } = template;
  for (const [index, slot] of template.slots.entries()) {
    if (slot !== 'cause' && slot !== 'outage' && slot !== 'status') continue;
    const part = lookUp(parts[index] ?? '', key, depth + 1);
    const fits = slot === 'outage' ? isOutage(part) : isCause(part) || part === 'ok';
    meaning ??= part;
    if (!fits || (part !== meaning && !(isOutage(part) && isOutage(meaning)))) return undefined;
  }
  return meaning;
}

function lookUp(text: string, key: string, depth: number): Meaning | undefined {
  if (depth > NESTING_MAX) return undefined;
  let meaning = phraseMeaning(text) ?? nameMeaning(text) ?? exceptionMeaning(text, key, depth);
  if (!/ |\.\D/.test(text)) return meaning;
  for (const template of TEMPLATES) meaning ??= templateMeaning(template, text, key, depth);
  return meaning;
}

/** Returns the meaning of a text that is known as a whole. The text may quote `key`. */
export function meaningOf(text: string, key = ''): Meaning | undefined {
  const trimmed = text.trim();
  if (trimmed === '' || NULL_WORD.test(trimmed)) return 'none';
  return trimmed.length > LENGTH_MAX ? undefined : lookUp(trimmed, key, 0);
}

/**
 * The purpose of a column or field. A `reason` explains a failure but does not state one. A `result`
 * is a field beside an event's value. A `remark` has no known purpose.
 */
export type Role =
  | 'status'
  | 'flag'
  | 'swapped'
  | 'error'
  | 'timeout'
  | 'found'
  | 'missing'
  | 'reason'
  | 'result'
  | 'remark';

/**
 * The text of one cell or field. An `unclear` one is ambiguous whatever it says, and an `omitted` one
 * stands for a flag that the row lacks.
 */
export type Report = readonly [role: Role | 'unclear' | 'omitted', text: string];

const ROLES: readonly (readonly [Role, RegExp])[] = [
  ['status', whole('(?:http|grpc|response)?status(?:code)? (?:http|response)code outcome')],
  [
    'flag',
    whole('(?:is|was)?(?:ok|success(?:ful)?|succeeded|acked|acknowledged|applied|committed)'),
  ],
  [
    'error',
    whole(`(?:is|has)?(?:err|errors?|exc|exception|failed|failure|fail)(?:msg|message|text|str|string|code|type|name|kind|class|reason)?
      errno code rc`),
  ],
  ['reason', whole('reason')],
  ['swapped', whole('(?:is|was)?swapped')],
  ['timeout', whole('(?:is|was)?(?:unknown|timedout|timeout|indeterminate)')],
  ['found', whole('(?:is|was|key)?(?:found|exists|present) hasvalue')],
  ['missing', whole('(?:is|was|key)?(?:notfound|missing|absent) isnil isnull nokey')],
  ['result', whole('result output response')],
];

/** Returns the role of a column or field that reports the outcome. */
export function roleOf(name: string): Role | undefined {
  const letters = name.replace(/[^a-z]/gi, '');
  return ROLES.find(([, pattern]) => pattern.test(letters))?.[0];
}
