// Compares the findings, coverage and statistics of two campaigns. The HTML, text and JSON outputs
// of `linlab compare` are all built from the result.

import { findDifferingSettings } from './differing-settings.ts';
import { campaignTables } from './tables.ts';
import type { CampaignSummary } from './summary.ts';
import type { Cell, DataTable } from '../tables/data-table.ts';
import type { Totals } from '../../lab/campaign/whole-campaign.ts';
import { totalsOf } from '../../lab/campaign/whole-campaign.ts';
import { hasMoved } from '../../lab/run/signature.ts';

export interface ComparableCampaign extends CampaignSummary {
  /** The `code` of each crash's origin, by signature. Default: none is known. */
  readonly crashCodes?: ReadonlyMap<string, string>;
}

/**
 * The members of two sets, grouped by whether they occur in the first set, the second set or both.
 */
export interface SetComparison {
  readonly onlyFirst: readonly string[];
  readonly onlySecond: readonly string[];
  readonly both: readonly string[];
}

export interface Comparison {
  /**
   * The settings that differ between the campaigns. Empty if the results are directly comparable.
   */
  readonly asked: readonly string[];
  /** The failure signatures that each campaign found. */
  readonly findings: SetComparison;
  /** The coverage points that each campaign reached. */
  readonly marks: SetComparison;
  /**
   * The number of abstract states that each campaign reached. Null if the state counts are
   * unavailable.
   */
  readonly states: {
    readonly onlyFirst: number;
    readonly onlySecond: number;
    readonly both: number;
  } | null;
  /** Tables with separate columns for the first and the second campaign. */
  readonly tables: readonly DataTable[];
}

function compareSets(first: Iterable<string>, second: Iterable<string>): SetComparison {
  const firstSet = new Set(first);
  const secondSet = new Set(second);
  return {
    onlyFirst: [...firstSet].filter((name) => !secondSet.has(name)).sort(),
    onlySecond: [...secondSet].filter((name) => !firstSet.has(name)).sort(),
    both: [...firstSet].filter((name) => secondSet.has(name)).sort(),
  };
}

function compareStates(first: CampaignSummary, second: CampaignSummary): Comparison['states'] {
  if (first.counts === undefined || second.counts === undefined) return null;
  const sets = compareSets(Object.keys(first.counts.states), Object.keys(second.counts.states));
  const { onlyFirst, onlySecond, both } = sets;
  if (onlyFirst.length + onlySecond.length + both.length === 0) return null;
  return { onlyFirst: onlyFirst.length, onlySecond: onlySecond.length, both: both.length };
}

const roundToHundredths = (value: number): number => Math.round(value * 100) / 100;

/**
 * Returns the change from `first` to `second` in percent, or null if `first` is zero or either cell
 * is not a number.
 */
function percentChange(first: Cell, second: Cell): number | null {
  if (typeof first !== 'number' || typeof second !== 'number' || first === 0) return null;
  return roundToHundredths(((second - first) * 100) / first);
}

type Metric = readonly [
  label: string,
  valueOf: (campaign: CampaignSummary) => number | null,
  /**
   * Set if the metric grows with the number of cases. The percentage change is then shown only if
   * both campaigns ran the same number of cases.
   */
  grows?: 'with cases',
];

const percent = (part: number, whole: number): number | null =>
  whole === 0 ? null : roundToHundredths((part * 100) / whole);

const shareOf = (verdict: 'violation' | 'unknown', { verdicts, cases }: Totals): number | null =>
  percent(verdicts[verdict], cases);

const METRICS: readonly Metric[] = [
  ['Cases', (campaign) => totalsOf(campaign).cases, 'with cases'],
  ['Cases a second', (campaign) => totalsOf(campaign).casesPerSecond],
  ['Operations', (campaign) => totalsOf(campaign).operations, 'with cases'],
  [
    'Virtual seconds',
    (campaign) => roundToHundredths(totalsOf(campaign).virtualSeconds),
    'with cases',
  ],
  ['Violations (% of cases)', (campaign) => shareOf('violation', totalsOf(campaign))],
  ['Unknown (% of cases)', (campaign) => shareOf('unknown', totalsOf(campaign))],
  ['Findings', ({ findings }) => findings.length, 'with cases'],
  [
    'Operations ok (%)',
    ({ coverage }) => percent(coverage.ok, coverage.ok + coverage.fail + coverage.info),
  ],
  [
    'Cases in which a fault met a write (%)',
    ({ coverage, cases }) => percent(coverage.faultyWrites, cases),
  ],
  [
    'Cases in which the leader changed (%)',
    ({ coverage, cases }) => {
      const changes = coverage.leaderChanges;
      return changes === null ? null : percent(changes, cases);
    },
  ],
  ['Marks reached', ({ coverage }) => Object.keys(coverage.marks).length, 'with cases'],
  ['States seen', ({ discovery }) => discovery.states?.seen ?? null, 'with cases'],
  [
    'Chance that the next case shows a new state (%)',
    ({ discovery }) => {
      const probability = discovery.states?.chance ?? null;
      return probability === null ? null : roundToHundredths(probability * 100);
    },
    'with cases',
  ],
];

function metricTable(first: CampaignSummary, second: CampaignSummary): DataTable {
  const isSameSize = totalsOf(first).cases === totalsOf(second).cases;
  const rows = METRICS.map(([label, valueOf, grows]): Cell[] => {
    const firstValue = valueOf(first);
    const secondValue = valueOf(second);
    return [
      label,
      firstValue,
      secondValue,
      isSameSize || grows === undefined ? percentChange(firstValue, secondValue) : null,
    ];
  });
  return {
    id: 'numbers',
    title: 'Numbers',
    columns: ['What', 'First', 'Second', 'Change (%)'],
    rows,
  };
}

/** The heading and index of each compared column of the availability and latency tables. */
const SERVICE_COLUMNS = [
  ['ok (%)', 4],
  ['p50 (ms)', 5],
  ['p99 (ms)', 7],
] as const;

function compareServiceTables(
  id: string,
  first: CampaignSummary,
  second: CampaignSummary,
): DataTable[] {
  const [firstTable, secondTable] = [first, second].map((campaign) =>
    campaignTables(campaign).find((table) => table.id === id),
  );
  if (firstTable === undefined || secondTable === undefined) return [];
  const names = [...new Set([...firstTable.rows, ...secondTable.rows].map(([name]) => name ?? ''))];
  const rows = names.map((name): Cell[] => {
    const [left, right] = [firstTable, secondTable].map(({ rows: all }) =>
      all.find(([rowName]) => rowName === name),
    );
    return [
      name,
      ...SERVICE_COLUMNS.flatMap(([, column]) => [left?.[column] ?? null, right?.[column] ?? null]),
    ];
  });
  const columns = SERVICE_COLUMNS.flatMap(([label]) => [`${label}, first`, `second`]);
  return [
    { id, title: firstTable.title, columns: [firstTable.columns[0] ?? '', ...columns], rows },
  ];
}

function findingTable(first: CampaignSummary, second: CampaignSummary): DataTable {
  const firstCaseBySignature = ({ findings }: CampaignSummary): Map<string, number> =>
    new Map(findings.map(({ signature, firstCase }) => [signature, firstCase]));
  const firstFindings = firstCaseBySignature(first);
  const secondFindings = firstCaseBySignature(second);
  const names = [...new Set([...firstFindings.keys(), ...secondFindings.keys()])].sort();
  return {
    id: 'findings',
    title: 'Findings',
    columns: ['Signature', 'First in case, first', 'second'],
    rows: names.map((name) => [
      name,
      firstFindings.get(name) ?? null,
      secondFindings.get(name) ?? null,
    ]),
  };
}

function coveragePointTable(
  first: CampaignSummary,
  second: CampaignSummary,
  { onlyFirst, onlySecond }: SetComparison,
): DataTable {
  const names = [...onlyFirst, ...onlySecond].sort();
  const cases = ({ coverage }: CampaignSummary, mark: string): number => coverage.marks[mark] ?? 0;
  return {
    id: 'marks',
    title: 'Marks that only one reached',
    columns: ['Mark', 'Cases, first', 'second'],
    rows: names.map((mark) => [mark, cases(first, mark), cases(second, mark)]),
  };
}

/** Gives a finding of `later` the signature that it has in `first`, if an edit has moved its crash. */
function withEarlierSignatures(
  first: ComparableCampaign,
  later: ComparableCampaign,
): CampaignSummary {
  const lacks = ({ findings }: CampaignSummary, wanted: string): boolean =>
    findings.every(({ signature }) => signature !== wanted);
  const locate = ({ crashCodes }: ComparableCampaign, signature: string) => ({
    signature,
    code: crashCodes?.get(signature),
  });
  const unmatched = first.findings
    .map(({ signature }) => signature)
    .filter((each) => lacks(later, each));
  const findings = later.findings.map((finding) => {
    const after = locate(later, finding.signature);
    const index = unmatched.findIndex((each) => hasMoved(locate(first, each), after));
    const [signature = finding.signature] =
      index >= 0 && lacks(first, finding.signature) ? unmatched.splice(index, 1) : [];
    return { ...finding, signature };
  });
  return { ...later, findings };
}

export function compareCampaigns(first: ComparableCampaign, later: ComparableCampaign): Comparison {
  const second = withEarlierSignatures(first, later);
  const signatures = ({ findings, others = [] }: CampaignSummary): string[] =>
    [...findings, ...others].map(({ signature }) => signature);
  const coveragePointsOf = ({ coverage }: CampaignSummary): string[] => Object.keys(coverage.marks);
  const marks = compareSets(coveragePointsOf(first), coveragePointsOf(second));
  const tables = [
    metricTable(first, second),
    findingTable(first, second),
    coveragePointTable(first, second, marks),
    ...compareServiceTables('availability', first, second),
    ...compareServiceTables('latency', first, second),
  ];
  return {
    asked: findDifferingSettings(first, second),
    findings: compareSets(signatures(first), signatures(second)),
    marks,
    states: compareStates(first, second),
    tables: tables.filter(({ rows }) => rows.length > 0),
  };
}
