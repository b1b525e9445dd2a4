/** Words the options that turn a warning about repeated HTTP requests into a failure. */

import type { Change } from '../engine/changes.ts';
import type { Unchecked } from '../outcome/unchecked.ts';
import type { ReportContext } from './finding.ts';
import { toStringLiteral } from './finding.ts';

export const isRepeatedRequest = ({ code }: Unchecked): boolean => code === 'repeated-requests';

const requestsOf = ({ names = [], finding }: Unchecked): Change[] =>
  (finding?.run.changes ?? []).filter(
    ({ name, requests }) => requests === 'unknown' && names.includes(name),
  );

/** Each `writes` in the result keeps the entries that its service has, so that it can replace them. */
export function suggestWrites(warnings: readonly Unchecked[], { services }: ReportContext): string {
  const repeated = warnings.flatMap(requestsOf);
  const steps = services.flatMap((service, index) => {
    const added = repeated.filter((each) => each.service === service.name).map(({ name }) => name);
    if (service.kind !== 'server' || added.length === 0) return [];
    const entries = new Set([...service.writes.map(({ text }) => text), ...added]);
    const list = [...entries].map(toStringLiteral).join(', ');
    return `list services[${index}] as { url, writes: [${list}] }`;
  });
  return steps.join(' and ');
}
