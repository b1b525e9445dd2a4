/**
 * The vocabulary in which test harnesses record outcomes. A text that makes an operation count as
 * answered must match as a whole, so that "leader not found" is never a missing key.
 */

/**
 * What a text says. `error` gives no cause, `unknown` gives one that is unrelated to the data, and
 * `refused` is a false precondition.
 */
export type Meaning =
  | 'none'
  | 'true'
  | 'false'
  | 'ok'
  | 'missing'
  | 'empty'
  | 'refused'
  | 'fail'
  | 'error'
  | 'unknown';

const either = (list: string): string => `(?:${list.trim().split(/\s+/).join('|')})`;
const whole = (list: string): RegExp => new RegExp(`^${either(list)}$`, 'i');
const anyWord = (list: string): RegExp => new RegExp(`\\b${either(list)}\\b`);

/** The ways to print a variable that has no value. */
export const NULL_WORD = whole(String.raw`
  [<(]?(?:null|nil|none|undefined)[>)]? nan nat <na> \\N optional\.empty %!\w\(<nil>\)`);

/** These patterns match the words of a text, joined without spaces. */
const PHRASES: readonly (readonly [Meaning, RegExp])[] = [
  ['none', whole('na noerr(?:ors?)? noexception err(?:or)?(?:none|nil)')],
  ['true', whole('true t yes y')],
  ['false', whole('false f no n')],
  [
    'ok',
    whole(`(?:status|statuscode|codes?)?ok okay success(?:ful)? succeeded completed? done ack
      acked acknowledged committed applied stored created deleted fulfilled found hit
      (?:http)?20[014](?:ok|created|nocontent)?`),
  ],
  ['fail', whole('fail failed failure aborted rejected')],
  ['error', whole('err error errored exception axioserror errbadrequest')],
  ['unknown', whole('info unknown pending indeterminate timeout timedout')],
  ['empty', whole('(?:err)?(?:queue|stack)?(?:is)?(?:empty|exhausted)(?:queue|stack)?')],
];

/** Words that libraries put around the cause of an error. */
const FILLER = whole(`err error exception rpc code codes desc status http the specified requested
  was is java util etcdserver leveldb pebble badger memcache nats sql mongo kv get`);
const ITEM = '(?:key|item|entry|record|document|object|element|value)';
const MISSING = new RegExp(
  `^5?${either(`${ITEM}?(?:notfound|(?:does)?notexists?|doesntexist|notpresent|absent|missing)
    nosuch${ITEM} nokey missingkey (?:cache)?miss 404 enoent redisnil novaluepresent
    norows(?:inresultset)? nodocuments(?:inresult)? nosuchfileordirectory`)}{1,3}$`,
);
const REFUSED = new RegExp(
  `^9?${either(`412 failedprecondition didnotsucceed (?:cas|value|version)?mismatch badversion
    (?:compare|comparison|(?:pre)?condition|conditional(?:check|request))failed valuechanged
    (?:cas|compareandswap)conflict wronglastsequence`)}{1,3}$`,
);

/** Messages in which a library states the cause at a fixed place, and the rest adds nothing. */
const WRAPPERS = [
  /^(?:[\w.]+: )?An error occurred \((\w+)\) when calling the \w+ operation:/,
  /^(?:[\w.$]+: )?KeeperErrorCode = (\w+)(?: for \S+)?$/,
  /^(?:\w+: )?Request failed with status code (\d+)$/,
  /^10[01]: ([\w ]+) \(.*\) \[\d+\]$/,
  /^nats: (?:API error \d+: )?(wrong last sequence): \d+$/,
  /^(?:[a-z]\w*\.)+(?:\w+\$)?([A-Z]\w+(?:Exception|Error)\b.*)$/,
];

/** Failures of the network, the cluster or the client. */
const OUTAGE = anyWord(String.raw`time\s?outs? timed\sout deadline cancell?ed cancellation
  interrupted conns? connect(?:ion|ions|ed)? disconnected socket network unreachable unavailable
  not\savailable broken\spipe eof econn\w+ etimedout epipe e\w+unreach enotfound dial leader
  leadership primary quorum partition(?:ed)? crash(?:ed)? shut(?:ting)?\s?down overloaded throttled
  busy too\smany abort(?:ed)? rollback deadlock fetch\sfailed bad\sgateway internal\s(?:server\s)?error
  no\s(?:response|reply|route) (?:node|server)\s(?:is\s)?down err\smaybe
  (?<=^|http\s|status\s|code\s)(?:50[0234]|408|429)$`);
/** A text with one of these words may report an answer, whatever else it says. */
const ANSWER = anyWord(String.raw`ok success\w* succeeded recovered none nil null false without 0$
  no\s(?:err\w*|exceptions?|fail\w*|time\w*|key|value|data|rows?) found exists? missing absent
  no\ssuch(?!\shost) empty 404 mismatch key\serror`);
const TROUBLE = anyWord('err error exception failed failure cannot unable denied refused conflict');

const toWords = (text: string): string[] =>
  text
    .replace(/([a-z])([A-Z])|([A-Z])([A-Z][a-z])/g, '$1$3 $2$4')
    .toLowerCase()
    .match(/[\p{L}\p{N}]+/gu) ?? [];

function causeOf(words: readonly string[]): Meaning | undefined {
  const cause = words.filter((word) => !FILLER.test(word)).join('');
  if (MISSING.test(cause) || words.join('') === 'keyerror') return 'missing';
  return REFUSED.test(cause) ? 'refused' : undefined;
}

/** Returns the meaning of a text that is known as a whole. The text may quote `key`. */
export function meaningOf(text: string, key = ''): Meaning | undefined {
  if (/^\s*-?\s*$/.test(text) || NULL_WORD.test(text)) return 'none';
  if (/^[01](?:\.0)?$/.test(text)) return Number(text) === 1 ? 'true' : 'false';
  if (text.startsWith('!')) return undefined;
  const cause = WRAPPERS.find((pattern) => pattern.test(text))?.exec(text)?.[1] ?? text;
  // As separate words, these could describe the cluster.
  if (/^(?:Err|Z)?NoNode(?:Error|Exception)?(?:\(\))?$/i.test(cause)) return 'missing';
  if (cause === 'ErrVersion') return 'refused';
  const words = toWords(cause);
  const joined = words.join('');
  return (
    PHRASES.find(([, pattern]) => pattern.test(joined))?.[0] ??
    causeOf(words) ??
    (key === '' ? undefined : causeOf(omitKey(words, key).split(' ')))
  );
}

const omitKey = (words: readonly string[], key: string): string =>
  ` ${words.join(' ')} `.replace(` ${toWords(key).join(' ')} `, ' ').trim();

/** Classifies free text. `error` is a failure whose cause may be the state of the data. */
export function troubleOf(text: string, key = ''): 'unknown' | 'error' | undefined {
  const words = omitKey(toWords(text), key);
  if (ANSWER.test(words)) return undefined;
  return OUTAGE.test(words) ? 'unknown' : TROUBLE.test(words) ? 'error' : undefined;
}

/** Whether a text that is not known as a whole has a word for a missing key. */
export const suggestsAbsence = (text: string): boolean =>
  /not.?found|no.?(?:such|key|value)|exist|missing|absent|\b404\b/i.test(text);

/** The purpose of a column or field. A `remark` may or may not concern the outcome. */
export type Role =
  | 'status'
  | 'flag'
  | 'swapped'
  | 'error'
  | 'timeout'
  | 'found'
  | 'missing'
  | 'remark';

/**
 * The text of one cell or field. An `unclear` one is ambiguous whatever it says, and an `omitted` one
 * stands for a flag that the row lacks.
 */
export type Report = readonly [role: Role | 'unclear' | 'omitted', text: string];

/** Matches a text that suggests a failure even in a column of unknown purpose. */
export const FAILURE_REMARK =
  /\berr|error|exception|fail(?!over)|not.?found|no.?such|not.exist|time[d _-]*out|deadline|refused|reset|unavailable|abort|reject|cancel|unknown|pending/i;

const ROLES: readonly (readonly [Role, RegExp])[] = [
  ['status', whole('(?:http|grpc|response)?status(?:code)? (?:http|response)code outcome')],
  [
    'flag',
    whole('(?:is|was)?(?:ok|success(?:ful)?|succeeded|acked|acknowledged|applied|committed)'),
  ],
  [
    'error',
    whole(`(?:is|has)?(?:err|errors?|exc|exception|failed|failure|fail)(?:msg|message|text|str|string|code|type|name|kind|class|reason)?
      errno code rc reason`),
  ],
  ['swapped', whole('(?:is|was)?swapped')],
  ['timeout', whole('(?:is|was)?(?:unknown|timedout|timeout|indeterminate)')],
  ['found', whole('(?:is|was|key)?(?:found|exists|present) hasvalue')],
  ['missing', whole('(?:is|was|key)?(?:notfound|missing|absent) isnil isnull nokey')],
  ['remark', whole('result output response')],
];

/** Returns the role of a column or field that reports the outcome. */
export function roleOf(name: string): Role | undefined {
  const letters = name.replace(/[^a-z]/gi, '');
  return ROLES.find(([, pattern]) => pattern.test(letters))?.[0];
}
