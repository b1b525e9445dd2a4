// Builds the tables of a campaign: verdicts, findings, generated cases, latency and coverage. The
// report renders them and `linlab tables` exports them.

import type { Counts } from '../../lab/campaign/statistics/counts.ts';
import { discoveryCurveOf } from '../../lab/campaign/statistics/discovery.ts';
import { overallResult } from '../../lab/campaign/verdict.ts';
import type { CampaignSummary } from './summary.ts';
import { timeTable } from './over-time.ts';
import { describeStatus } from '../sections/corpus.ts';
import type { Cell, DataTable } from '../tables/data-table.ts';
import { SERVER_FAULTS } from '../../lab/faults/server-faults.ts';
import { KV_KINDS } from '../../lab/narrative/key-value.ts';

type Row = readonly Cell[];

/** Sorts names in the given order. Names that are not in `order` come last, alphabetically. */
function sortByOrder(names: readonly string[], order: readonly string[]): string[] {
  const rank = (name: string): number => {
    const index = order.indexOf(name);
    return index < 0 ? order.length : index;
  };
  const byName = (left: string, right: string): number => (left < right ? -1 : 1);
  return [...names].sort((left, right) => rank(left) - rank(right) || byName(left, right));
}

const FAULT_ORDER: readonly string[] = ['quiet', ...Object.keys(SERVER_FAULTS)];

const percentOf = (part: number, whole: number): number | null =>
  whole === 0 ? null : Math.round((part * 10_000) / whole) / 100;

const sumOf = (counts: Counts): number =>
  Object.values(counts).reduce((sum, value) => sum + value, 0);

function countRows(counts: Counts, whole: number, order: readonly string[] = []): Row[] {
  const names = Object.keys(counts);
  const byCountDescending = (left: string, right: string): number =>
    (counts[right] ?? 0) - (counts[left] ?? 0) || (left < right ? -1 : 1);
  const sorted = order.length > 0 ? sortByOrder(names, order) : names.sort(byCountDescending);
  return sorted.map((name) => [name, counts[name] ?? 0, percentOf(counts[name] ?? 0, whole)]);
}

/** Returns one row per size, in ascending numeric order. */
function sizeRows(counts: Counts, whole: number): Row[] {
  const sizes = Object.keys(counts).sort((left, right) => Number(left) - Number(right));
  return sizes.map((size) => [
    Number(size),
    counts[size] ?? 0,
    percentOf(counts[size] ?? 0, whole),
  ]);
}

/** Builds the table of cases per strategy. Adds each strategy's new coverage if it was recorded. */
function strategyTable(counts: Counts, newCoverage: Counts, cases: number): DataTable {
  const columns = ['Strategy', 'Cases', 'Share (%)'];
  const rows = countRows(counts, cases);
  const table = { id: 'strategies', title: 'Strategies' };
  if (Object.keys(newCoverage).length === 0) return { ...table, columns, rows };
  return {
    ...table,
    columns: [...columns, 'New'],
    rows: rows.map((row) => [...row, newCoverage[String(row[0])] ?? 0]),
  };
}

function mixTables({ mix, discovery, cases }: CampaignSummary): DataTable[] {
  const faults = sortByOrder(Object.keys(mix.planned), FAULT_ORDER).map((kind): Row => {
    const planned = mix.planned[kind] ?? 0;
    const begun = mix.begun[kind] ?? 0;
    return [kind, planned, begun, percentOf(planned, sumOf(mix.planned))];
  });
  const share = ['Cases', 'Share (%)'];
  const sizes = (id: string, title: string, counts: Counts): DataTable => {
    return { id, title, columns: [title, ...share], rows: sizeRows(counts, cases) };
  };
  return [
    strategyTable(mix.strategies, discovery.paid, cases),
    {
      id: 'operations',
      title: 'Operations',
      columns: ['Operation', 'Planned', 'Share (%)'],
      rows: countRows(mix.operations, sumOf(mix.operations), KV_KINDS),
    },
    {
      id: 'faults',
      title: 'Faults',
      columns: ['Fault', 'Planned', 'Began', 'Share (%)'],
      rows: faults,
    },
    {
      id: 'features',
      title: 'Case features',
      columns: ['Cases with', ...share],
      rows: countRows(mix.features, cases),
    },
    sizes('replicas', 'Replicas in all', mix.replicas),
    sizes('clients', 'Clients', mix.clients),
    sizes('operations-a-case', 'Operations in a case', mix.operationsPerCase),
    sizes('faults-a-case', 'Faults in a case', mix.faultsPerCase),
  ];
}

const LATENCIES = ['p50 (ms)', 'p90 (ms)', 'p99 (ms)', 'max (ms)'];

/**
 * Builds the table of successful operations per second, with the overall mean and per-case
 * percentiles.
 */
function throughputTable(during: CampaignSummary['service']['during']): DataTable {
  const rows = sortByOrder(Object.keys(during), FAULT_ORDER).map((kind): Row => {
    const { seconds = 0, okPerSecond = null, okPerSecondByCase } = during[kind] ?? {};
    const { cases = null, p10 = null, p50 = null, p90 = null } = okPerSecondByCase ?? {};
    return [kind, okPerSecond, p10, p50, p90, cases, seconds];
  });
  return {
    id: 'throughput',
    title: 'Throughput by active fault',
    columns: ['While', 'ok a second', 'p10', 'p50', 'p90', 'Cases', 'Seconds'],
    rows,
  };
}

function serviceTables({ service }: CampaignSummary): DataTable[] {
  const operations = sortByOrder(Object.keys(service.operations), KV_KINDS).map((kind): Row => {
    const stats = service.operations[kind];
    if (stats === undefined) return [kind];
    const { ok, fail, info, latencyMs } = stats;
    const { p50, p90, p99, max } = latencyMs;
    return [kind, ok, fail, info, percentOf(ok, ok + fail + info), p50, p90, p99, max];
  });
  const during = sortByOrder(Object.keys(service.during), FAULT_ORDER).map((kind): Row => {
    const stats = service.during[kind];
    if (stats === undefined) return [kind];
    const { ok, fail, info, latencyMs } = stats;
    const { p50, p90, p99, max } = latencyMs;
    return [kind, ok, fail, info, percentOf(ok, ok + fail + info), p50, p90, p99, max];
  });
  const counts = ['ok', 'fail', 'info', 'ok (%)'];
  return [
    {
      id: 'latency',
      title: 'Service by operation',
      columns: ['Operation', ...counts, ...LATENCIES],
      rows: operations,
    },
    {
      id: 'availability',
      title: 'Service by fault under way',
      columns: ['While', ...counts, ...LATENCIES],
      rows: during,
    },
    throughputTable(service.during),
  ];
}

function coveragePointRows({ coverage, counts, cases }: CampaignSummary): Row[] {
  const marks = Object.entries(coverage.marks);
  marks.sort(
    ([left, leftCount], [right, rightCount]) => leftCount - rightCount || (left < right ? -1 : 1),
  );
  return marks.map(([mark, times]) => [
    mark,
    times,
    percentOf(times, cases),
    counts?.firstSeen[`mark:${mark}`] ?? null,
  ]);
}

function coverageTables(campaign: CampaignSummary): DataTable[] {
  const states = Object.values(campaign.counts?.states ?? {});
  const steps = discoveryCurveOf(states.map(([first]) => first));
  return [
    {
      id: 'marks',
      title: 'Coverage points',
      columns: ['Mark', 'Cases', 'Share (%)', 'First in case'],
      rows: coveragePointRows(campaign),
    },
    {
      id: 'states-by-case',
      title: 'States seen by case',
      columns: ['Case', 'States seen'],
      rows: steps.map(([index, seen]) => [index, seen]),
    },
  ];
}

function findingTable({ findings }: CampaignSummary): DataTable {
  const rows = findings.map((finding): Row => {
    const {
      signature,
      anomaly,
      cases = null,
      firstCase,
      shrunk,
      shrinkRuns,
      scenario,
      confirmed,
    } = finding;
    const { operations, faults, overrides, replicas } = shrunk;
    const confirmations = Object.entries(confirmed).map(
      ([host, isConfirmed]) =>
        `${host}: ${isConfirmed === true ? 'yes' : isConfirmed === false ? 'no' : 'the host failed'}`,
    );
    const sizes = [operations, faults, overrides, replicas];
    return [
      signature,
      anomaly,
      cases,
      firstCase,
      ...sizes,
      shrinkRuns,
      confirmations.join(', '),
      scenario,
    ];
  });
  const sizes = ['Operations', 'Faults', 'Overrides', 'Replicas'];
  return {
    id: 'findings',
    title: 'Findings',
    columns: [
      'Signature',
      'Anomaly',
      'Cases',
      'First in case',
      ...sizes,
      'Runs',
      'Confirmed',
      'Scenario',
    ],
    rows,
  };
}

function verdictTable({ verdicts, guarantees, cases }: CampaignSummary): DataTable {
  const counts = { ...verdicts, holds: verdicts.holds ?? 0 };
  const kinds = guarantees === undefined ? (['linearizable'] as const) : (['holds'] as const);
  const rows = [...kinds, 'violation' as const, 'unknown' as const].map((kind): Row => {
    return [kind, counts[kind], percentOf(counts[kind], cases)];
  });
  return { id: 'verdicts', title: 'Verdicts', columns: ['Verdict', 'Cases', 'Share (%)'], rows };
}

function otherTables({
  guarantees = [],
  corpus = [],
  unknowns = [],
}: CampaignSummary): DataTable[] {
  return [
    {
      id: 'guarantees',
      title: 'Guarantees',
      columns: ['Guarantee', 'Holds', 'Broken', 'Unknown'],
      rows: guarantees.map((result) => [
        result.guarantee,
        result.holds,
        result.violation,
        result.unknown,
      ]),
    },
    {
      id: 'corpus',
      title: 'Corpus',
      columns: ['Scenario', 'Verdict', 'Signature', 'Over the commits'],
      rows: corpus.map(overallResult).map(({ scenario, verdict, signature, status }) => {
        return [scenario, verdict, signature, status === undefined ? null : describeStatus(status)];
      }),
    },
    {
      id: 'unknowns',
      title: 'Undecided cases',
      columns: ['Case', 'Why', 'Find out with'],
      rows: unknowns.map(({ case: index, why, command }) => [index, why, command]),
    },
  ];
}

/** Returns all non-empty tables of a campaign. */
export function campaignTables(campaign: CampaignSummary): DataTable[] {
  return [
    verdictTable(campaign),
    findingTable(campaign),
    ...otherTables(campaign),
    ...mixTables(campaign),
    ...serviceTables(campaign),
    timeTable(campaign),
    ...coverageTables(campaign),
  ].filter(({ rows }) => rows.length > 0);
}
