// Reads just enough SQL to split a script, and to find the statements that name a file.

import { refuse } from '../process.ts';

const TOKEN =
  /--[^\n]*|\/\*[^]*?(?:\*\/|$)|('[^']*'|"[^"]*"|`[^`]*`|\[[^\]]*\]|(?!\uFEFF)[\w$\P{ASCII}]+|\S)/gu;

const TRIGGER = /^(?:explain (?:query plan )?)?create (?:temp |temporary )?trigger /;
const ATTACHED_FILE = /^attach (?!(?:database )?'(?::memory:)?' as )/;

/** These settings belong to the SQLite library, so they would affect other nodes and later runs. */
const GLOBAL_PRAGMA =
  /^(?:explain (?:query plan )?)?pragma (?:\S+ \. )?\W?(\w+_store_directory|\w+_heap_limit)\W? [=(]/;

/** The SQL function that maps a simulated path to its working copy. */
export const PATH_FUNCTION = 'linlab_path';

export interface Sql {
  readonly text: string;
  /** The tokens in lowercase, each followed by a space. */
  readonly words: string;
}

/** Splits a script into statements. As in `sqlite3_complete`, a trigger ends with `; END ;`. */
export function* statementsOf(script: string): Generator<Sql, undefined> {
  let start = 0;
  let words = '';
  for (const { 1: token, index } of script.matchAll(TOKEN)) {
    if (token === undefined || (token === ';' && words === '')) continue;
    if (token !== ';' || (TRIGGER.test(words) && !words.endsWith(' ; end '))) {
      words += `${token.toLowerCase()} `;
      continue;
    }
    yield { text: script.slice(start, index + 1), words };
    start = index + 1;
    words = '';
  }
  if (words !== '' || start === 0) yield { text: script.slice(start), words };
}

/** Returns the text to run in place of a statement, so that it cannot reach a real file. */
export function confine({ text, words }: Sql): string {
  const pragma = GLOBAL_PRAGMA.exec(words)?.[1];
  if (pragma !== undefined) refuse(`SQLite's PRAGMA ${pragma}`);
  // The name `:memory:` is case-sensitive.
  const isMiscased = text.match(/:memory:/gi)?.some((name) => name !== ':memory:') === true;
  if (ATTACHED_FILE.test(words) || (words.startsWith('attach ') && isMiscased))
    refuse("SQLite's ATTACH with a file");
  if (!words.startsWith('vacuum ')) return text;
  const into = [...text.matchAll(TOKEN)].find(([, token]) => token?.toLowerCase() === 'into');
  if (into === undefined) return text;
  const end = into.index + 'into'.length;
  return `${text.slice(0, end)} ${PATH_FUNCTION}(${text.slice(end).replace(/;$/, '')}\n);`;
}
