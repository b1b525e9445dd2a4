// Gives different crashes different signatures, such as `crash: TypeError cannot read @ store.js:35`.
// These text patterns only group failures, and never decide a verdict.

/** Tells one crash from another. */
export interface CrashOrigin {
  /** The error or assertion as the program has printed it, or else the signal or exit code. */
  readonly error: string;
  /** The `file:line` that raised the error, without its directory. */
  readonly site?: string;
  /** A hash of the source text of that line, if the file could be read. */
  readonly code?: string;
}

/** Later words are more often data. In other languages, the site may be a logger that all errors share. */
const WORDS_MAX = { javascript: 3, other: 8 } as const;
const QUOTED = /(?<!\p{L})(?:"[^"]*"|['`][^'`]*['`])/gu;
const WITH_ORIGIN = /^(crash|node-crash|liveness): /;

const wordsOf = (text: string): string[] => text.split(/[\s,:;=()[\]{}<>"']+/);

const stringsIn = (value: unknown): string[] =>
  typeof value === 'string' ? [value] : Object.values(value ?? {}).flatMap(stringsIn);

/** Omits the data that differs between the runs of one bug: numbers, paths, quotes and arguments. */
export function signatureOf(
  anomaly: string,
  origin: CrashOrigin | undefined,
  history: readonly { readonly input?: object | undefined }[],
): string {
  if (origin === undefined) return anomaly;
  const data = new Set(
    history.flatMap(({ input }) => stringsIn({ ...input, kind: null })).flatMap(wordsOf),
  );
  // A parser describes its input in many ways.
  const text = origin.error.replace(/(?<=^SyntaxError).*/, '').replace(QUOTED, '');
  const words = wordsOf(text).filter((word) => /^\p{L}[\p{L}_.-]+$/u.test(word) && !data.has(word));
  const count = WORDS_MAX[/\.[cm]?[jt]sx?:/.test(origin.site ?? '') ? 'javascript' : 'other'];
  const site = origin.site === undefined ? '' : ` @ ${origin.site}`;
  return `${anomaly}: ${words.slice(0, count).join(' ') || 'error'}${site}`;
}

export const withoutOrigin = (signature: string): string =>
  WITH_ORIGIN.exec(signature)?.[1] ?? signature;

const withoutSite = (signature: string): string =>
  WITH_ORIGIN.test(signature) ? signature.replace(/ @ .*/, '') : signature;

const siteOf = (signature: string): string => signature.slice(withoutSite(signature).length);

/** A stored signature may end at the lowest limit of words, where today's goes on. */
const continues = (longer: string, start: string): boolean =>
  withoutSite(start).split(' ').length === 1 + WORDS_MAX.javascript &&
  longer.startsWith(`${withoutSite(start)} `) &&
  siteOf(longer) === siteOf(start);

/**
 * Compares the signatures of one scenario on different versions of a program. An edit can move the site
 * of a crash. A signature without an origin matches every more specific one.
 */
export function isSameSignature(left: string | null, right: string | null): boolean {
  if (left === null || right === null) return left === right;
  return (
    withoutSite(left) === withoutSite(right) ||
    continues(left, right) ||
    continues(right, left) ||
    withoutOrigin(left) === right ||
    left === withoutOrigin(right)
  );
}

/** A finding's signature, with the `code` of its origin. */
interface Located {
  readonly signature: string;
  readonly code: string | undefined;
}

/**
 * Compares failures of different scenarios, which one line cannot be assumed to cause. A crash has only
 * moved if its error and the text of its line are the same.
 */
export const hasMoved = (before: Located, after: Located): boolean =>
  before.code !== undefined &&
  before.code === after.code &&
  withoutSite(before.signature) === withoutSite(after.signature);
