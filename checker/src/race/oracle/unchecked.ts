/** Names the parts of results and data that were not compared exactly. */

import { inspect } from 'node:util';
import type { Observations } from './observations.ts';
import type { Tolerance } from './tolerance.ts';
import type { Variation } from './variation.ts';

export interface UncheckedValues {
  readonly code:
    | 'generated-values'
    | 'unstable-results'
    | 'unrepeatable-results'
    | 'varying-data'
    | 'assumed-ids';
  readonly names: readonly string[];
  readonly detail?: string;
}

function namesOf(variations: readonly Variation[]): string[] {
  const names = variations.map(({ place: { path }, kind }) =>
    kind === 'order' ? `${path} (order)` : path,
  );
  return [...new Set(names)];
}

export function listVariations(
  ofResults: Tolerance,
  ofData: Tolerance,
  { varied, hasVaried }: Observations,
  hasComparedData: boolean,
): UncheckedValues[] {
  const assumedIds = [ofResults, ofData].flatMap(({ serialIds }) => [...serialIds.assumedPaths]);
  const inData = [...ofData.variations.values()].filter(
    ({ place, kind, example }) => place.area === 'data' && kind !== 'time' && !example[0].idOf,
  );
  const inResults = [...ofResults.variations.values()].filter(({ place }) => place.area !== 'data');
  const generated = inResults.filter(({ kind }) => kind === 'time' || kind === 'token');
  const unstable = inResults.filter((each) => !generated.includes(each));
  // State that survives `reset` looks like a generated value, and may be all that a race would change.
  const blinding = unstable.filter(({ kind, place, example: [{ provenance }] }) => {
    if (place.area === 'error' || kind === 'order') return false;
    if (kind === 'arbitrary') return place.field === '' || !varied.has(place.source);
    return !hasVaried && !hasComparedData && !(kind === 'counter' && provenance.ids?.isOpaque);
  });
  const [first, second] = blinding[0]?.example.map(({ value }) => inspect(value)) ?? [];
  return [
    { code: 'generated-values', names: namesOf(generated) },
    { code: 'unstable-results', names: namesOf(unstable) },
    {
      code: 'unrepeatable-results',
      names: namesOf(blinding),
      detail: `${blinding[0]?.place.path} is ${first} in one execution and ${second} in another`,
    },
    { code: 'varying-data', names: namesOf(inData) },
    { code: 'assumed-ids', names: [...new Set(assumedIds)] },
  ];
}
