// A campaign for which the user has set no limit must apply every enabled fault. When it reaches its default
// limit, it therefore runs extra cases, each of which is chosen for one fault that is still missing.

import type { FaultKind } from '../../faults/fault.ts';
import { listedKindOf } from '../../faults/fault.ts';
import { composite, sample } from '../../generate/draw.ts';
import type { Generator, Plan } from '../../generate/generate.ts';
import { generateScenario } from '../../generate/generate.ts';
import type { Entry } from '../../plan/entry.ts';
import { openingTable } from '../../plan/opening.ts';
import type { Scenario } from '../../scenario/scenario.ts';
import type { Tally } from '../statistics/tally.ts';
import type { Backend } from './backend.ts';
import type { BatchQueue, Shard } from './batch-queue.ts';

/** A fault is given up after this many cases. A row of the plan aims its fault, and a random case often misses. */
const ATTEMPTS_MAX = { rows: 10, random: 100 } as const;

/** The search for random cases with a fault ends after this many. */
const SEARCHED_CASES_MAX = 5000;

export const enabledFaults = ({ settings }: Generator): readonly FaultKind[] =>
  settings.faultsMax === 0 ? [] : settings.faults;

/** A campaign that cannot pass anyway misses no fault. */
export function missingFaults(generator: Generator, { sum }: Tally): FaultKind[] {
  if (sum.verdicts.violation + sum.verdicts.unknown > 0) return [];
  return enabledFaults(generator).filter((kind) => (sum.evidence?.faults[kind] ?? 0) === 0);
}

/** Yields each row as it is planned, and then variations of them. */
function* rowCases(rows: readonly Entry[], seed: number): Iterator<Scenario, void> {
  for (let nth = 0; nth < ATTEMPTS_MAX.rows; nth++) {
    const { scenario } = rows[nth % rows.length] as Entry;
    yield nth < rows.length ? scenario(null) : sample(composite(scenario), seed, nth);
  }
}

function* randomCases(
  generator: Generator,
  seed: number,
  kind: FaultKind,
): Iterator<Scenario, void> {
  let attempts = 0;
  for (let index = 0; index < SEARCHED_CASES_MAX && attempts < ATTEMPTS_MAX.random; index++) {
    const scenario = generateScenario(generator, seed, index);
    if (!scenario.faults.map(listedKindOf).includes(kind)) continue;
    attempts++;
    yield scenario;
  }
}

interface Settings {
  readonly backend: Backend;
  readonly generator: Generator;
  readonly seed: number;
  readonly shard: Shard;
  readonly tally: Tally;
  readonly signal: AbortSignal;
  /** Called before each case. */
  readonly onStart: () => void;
}

/** The cases for a fault depend only on the seed. They run one at a time, and continue the case numbers. */
export function newExtraQueue(settings: Settings): BatchQueue {
  const { backend, generator, seed, shard, tally, signal, onStart } = settings;
  const table = tally.planner === null ? [] : openingTable(tally.planner.settings);
  const sources = new Map(
    enabledFaults(generator).map((kind) => {
      const rows = table.filter(({ fault }) => fault === kind);
      return [kind, rows.length > 0 ? rowCases(rows, seed) : randomCases(generator, seed, kind)];
    }),
  );
  const nextScenario = (): Scenario | null => {
    for (const kind of missingFaults(generator, tally)) {
      const scenario = sources.get(kind)?.next().value;
      if (scenario) return scenario;
    }
    return null;
  };
  return {
    first() {
      const scenario = signal.aborted ? null : nextScenario();
      if (scenario === null) return null;
      const index = shard.index - 1 + tally.sum.cases * shard.of;
      const plan: Plan = { scenario, isProbe: false };
      tally.extraCases++;
      onStart();
      return { cases: [index], plans: [plan], result: backend.run([index], [plan]) };
    },
    dequeue: () => undefined,
    end: () => undefined,
  };
}
