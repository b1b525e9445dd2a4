/** Words the open questions of a test, with the lines that answer them. */

import { maskSecrets } from '../../secrets/mask.ts';
import { Ignored } from '../oracle/ignored.ts';
import type { Unchecked } from '../outcome/unchecked.ts';
import type { ReportContext } from './finding.ts';
import { toStringLiteral } from './finding.ts';
import { formatExample } from './headline.ts';
import { describeUnchecked } from './unchecked.ts';

const formatArrayLiteral = (entries: readonly string[]): string =>
  `[${[...new Set(entries)].map(toStringLiteral).join(', ')}]`;

/** Leaves out a name that another covers, such as a column of a listed table. */
function namesOf(questions: readonly Unchecked[]): string[] {
  const all = [...new Set(questions.flatMap(({ names = [] }) => names))];
  const covers = (pattern: string, name: string): boolean => new Ignored([pattern]).has(name);
  return all.filter((name) => !all.some((other) => covers(other, name) && !covers(name, other)));
}

/** The line keeps the entries that the test has, so that it can replace them. */
const suggestIgnore = (questions: readonly Unchecked[], { test }: ReportContext): string =>
  `\`ignore: ${formatArrayLiteral([...(test.ignore ?? []), ...namesOf(questions)])}\``;

/** Each `writes` in the result keeps the entries that its service has. */
function suggestWrites(questions: readonly Unchecked[], { services }: ReportContext): string {
  const repeated = questions.flatMap(({ names = [], finding }) =>
    (finding?.run.changes ?? []).filter(({ name }) => names.includes(name)),
  );
  const steps = services.flatMap((service, index) => {
    const added = repeated.filter((each) => each.service === service.name).map(({ name }) => name);
    if (service.kind !== 'server' || added.length === 0) return [];
    const entries = [...service.writes.map(({ text }) => text), ...added];
    return `services[${index}] as \`{ url, writes: ${formatArrayLiteral(entries)} }\``;
  });
  return steps.join(' and ');
}

/** Describes questions with the same code as one. */
export function describeQuestion(
  alike: readonly [Unchecked, ...Unchecked[]],
  context: ReportContext,
): string {
  const text = describeUnchecked(
    { ...alike[0], names: namesOf(alike) },
    { ignore: suggestIgnore(alike, context), writes: suggestWrites(alike, context) },
  );
  const examples = alike.flatMap(({ finding }) => (finding ? formatExample(finding) : []));
  return maskSecrets([text, ...new Set(examples)].join('\n  '));
}

/** Returns one text for each code. The last also gives a line that answers all questions about data. */
export function describeQuestions(
  questions: readonly Unchecked[],
  context: ReportContext,
): string[] {
  const groups = new Map<string, [Unchecked, ...Unchecked[]]>();
  for (const each of questions) groups.set(each.code, [...(groups.get(each.code) ?? []), each]);
  const texts = [...groups.values()].map((alike) => describeQuestion(alike, context));
  const ofData = questions.filter(({ finding, code }) => finding ?? code === 'unjudged-writes');
  if (new Set(ofData.map(({ code }) => code)).size < 2) return texts;
  const all = maskSecrets(`If all of these are harmless, set ${suggestIgnore(ofData, context)}.`);
  return texts.with(-1, `${texts.at(-1)}\n${all}`);
}
