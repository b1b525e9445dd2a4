/** Records, for each method, its results and writes and the checks that judged them. */

import type { AnyRaceOptions } from '../options.ts';
import type { Comparability } from '../oracle/data-check.ts';
import { Ignored } from '../oracle/ignored.ts';
import type { Runner } from '../runner.ts';

interface CheckedWrite {
  /** A table, a group of keys or files, or a service. */
  readonly name: string;
  /** The data is `unread` with `compareData: false`. */
  readonly state: Comparability | 'unreadable' | 'unread';
  /** Whether a method whose results vary uses the data. */
  readonly isReadBack: boolean;
  /** Whether a race would cause the code `repeated-requests` or `unrestored-data`. */
  readonly isWatched: boolean;
}

export interface CheckedMethod {
  readonly method: string;
  /** `constant` results are compared too, but have never depended on another call. */
  readonly results: 'compared' | 'constant' | 'none';
  readonly writes: readonly CheckedWrite[];
}

type Attributed = CheckedWrite & { readonly methods: readonly string[] };

function listWrites(runner: Runner, ignored: Ignored): Attributed[] {
  const { services, dataCheck, observations } = runner;
  if (services === null) return [];
  const { data, dataUse } = services.gate;
  const { varied } = observations;
  const writes: Attributed[] = [];
  const isCounted = (service: string): boolean =>
    data.usesHttp(service) &&
    [...data.requests.uncounted].every(([name, owner]) => owner !== service || ignored.has(name));
  // No request of a call names the writes of a worker or of an embedded database.
  const add = (names: string[], state: CheckedWrite['state'], suspects: Iterable<string>): void => {
    const [name = ''] = names;
    const writers = dataUse.methodsThat('written', names);
    writes.push({
      name,
      state: ignored.has(name) ? 'ignored' : state,
      isReadBack: dataUse.methodsThat('named', names).some((method) => varied.has(method)),
      isWatched: isCounted(name) || dataCheck?.comparesAmounts(name) === true,
      methods: writers.length > 0 ? writers : [...suspects],
    });
  };
  const writers = runner.methods.filter((method) => runner.mayWrite(method));
  if (dataCheck === null) {
    for (const name of services.names) add([name], 'unread', writers);
    return writes;
  }
  for (const name of data.unreadable.keys())
    add([name], 'unreadable', writers.length > 0 ? writers : runner.methods);
  for (const [name, { change, methods }] of dataCheck.written)
    if (data.isReadable(change))
      add([name, change.service], dataCheck.comparabilityOf(name), methods);
  return writes;
}

export function listChecked(test: AnyRaceOptions, runner: Runner): CheckedMethod[] {
  const { services, evidence } = runner;
  const { varied } = runner.observations;
  const ignored = new Ignored(test.ignore);
  const writes = listWrites(runner, ignored);
  const resultsOf = (method: string): CheckedMethod['results'] => {
    if (test.model !== undefined) return 'compared';
    if (ignored.has(method) || !evidence.methodsWithResults.has(method)) return 'none';
    const isEvidence = services === null ? runner.variety.revealsState : varied.has(method);
    return isEvidence ? 'compared' : 'constant';
  };
  const methods = new Set([...runner.methods, ...writes.flatMap((write) => write.methods)]);
  return [...methods].map((method) => ({
    method,
    results: resultsOf(method),
    writes: writes.filter((write) => write.methods.includes(method)),
  }));
}

export const hasComparedData = (checked: readonly CheckedMethod[]): boolean =>
  checked.some(({ writes }) => writes.some(({ state }) => state === 'compared'));
