/** Combines and words the questions that keep a file from having a verdict. */

import type { HistoryFile, Question, Reading } from '../history-file.ts';
import { quoteForShell } from '../history-file.ts';

/** Thrown in place of one reading of a file whose verdict depends on the reading. */
export class AmbiguityError extends Error {
  readonly code = 'ambiguous';

  constructor(message: string) {
    super(message);
    this.name = 'AmbiguityError';
  }
}

/** Returns the reading with the other answer to each question, or undefined if one cannot be tried. */
export function readingOf(questions: readonly Question[]): Reading | undefined {
  if (questions.some(({ reading }) => reading === undefined)) return undefined;
  return Object.assign({}, ...questions.map(({ reading }) => reading)) as Reading;
}

export const QUESTIONS_MAX = 10;

/** `isCertain` tells whether another reading is known to have the opposite verdict. */
export function describeQuestions(questions: readonly Question[], isCertain: boolean): string {
  const verb = isCertain ? 'depends' : 'may depend';
  return questions
    .slice(0, QUESTIONS_MAX)
    .map(({ subject, remedy }) => `The verdict ${verb} on ${subject}. ${remedy}`)
    .join(' ');
}

/** Asks whether `names`, which are among the possible keys of a history, belong to its key. */
export function keyQuestion(history: HistoryFile, names: readonly string[]): Question {
  const { format, model, isKeyed, possibleKeys = [] } = history;
  const noun = format === 'table' || format === 'lin-hist' ? 'column' : 'field';
  const list = (all: readonly string[]): string =>
    all.map((name) => JSON.stringify(name.slice(0, 40))).join(', ');
  const own = isKeyed || model === 'kv' ? ['key'] : [];
  const flag = (all: readonly string[]): string => `--key ${quoteForShell(all.join() || 'none')}`;
  const others = possibleKeys.filter((name) => !names.includes(name));
  const rest = others.length > 0 ? ` The key could also include ${list(others)}.` : '';
  const [plural, verb] = names.length > 1 ? ['s', 'belong'] : ['', 'belongs'];
  return {
    subject: `whether the ${noun}${plural} ${list(names)} ${verb} to the key`,
    remedy: `If so, use ${flag([...names, ...own])}. Otherwise use ${flag(own)}.${rest}`,
    affects: 'both',
  };
}
