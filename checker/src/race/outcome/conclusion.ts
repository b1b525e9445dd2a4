/** Describes what a search with services that found no failure has left unchecked. */

import { describeLongWait } from '../report/hints.ts';
import type { AnyRaceOptions } from '../options.ts';
import { describeServiceLimit } from '../report/service-limits.ts';
import type { Runner } from '../runner.ts';
import { decidesOnData } from '../oracle/judge.ts';

const namesOf = ({ judge }: Runner, wanted: string): string =>
  judge.unchecked.find(({ code }) => code === wanted)?.names.join(', ') ?? '';

/** Returns why a pass would be inconclusive, each reason with its remedy. */
export function serviceGaps(test: AnyRaceOptions, runner: Runner): string[] {
  const { services, observations, dataCheck } = runner;
  if (services === null) return [];
  const gaps = runner.judge.unchecked
    .filter(({ code }) => code === 'unrepeatable-results')
    .map(
      ({ detail }) =>
        `the same calls have different results even without concurrency: ${detail}. Check that \`reset\` restores all state, including caches in memory. If the value depends on time or chance, list it in \`ignore\`, or check the data with \`invariant\`.`,
    );
  if (observations.isAllRejected(test.invariant !== undefined || test.compareData === true))
    gaps.push(
      `${observations.rejections.join(', and ')}. Check the URLs, the credentials and the data that \`reset\` creates.`,
    );
  if (test.compareData === true && dataCheck?.hasCompared === false)
    gaps.push(
      `${['`compareData` found no written data to compare', ...dataLimits(runner)].join('; ')}. Check \`reset\` and \`ignore\`, or use \`invariant\`.`,
    );
  // Calls that only take and release a lock, or renew a timestamp, leave nothing else to compare.
  const hasHiddenData = services.gate.data.unreadable.size > 0 || dataCheck?.hasChanged === true;
  if (
    decidesOnData(test) &&
    observations.hasOnlyAcknowledgments &&
    hasHiddenData &&
    dataCheck?.hasCompared === false
  )
    gaps.push(
      `${['the results show only that the calls succeeded, and their data could not be compared', ...dataLimits(runner)].join('; ')}. Read the data in \`then\` or \`invariant\`. If a race would make a call throw or hang, set \`compareData: false\`.`,
    );
  return gaps;
}

export const describeClockGap = (waitMsMax: number): string =>
  `the runs depend on a server's clock or on work that started before the race, so they wait in real time, and ${describeLongWait(waitMsMax)}`;

function dataLimits(runner: Runner): string[] {
  const { services, dataCheck, comparesData } = runner;
  if (!comparesData || services === null || dataCheck === null) return [];
  const varying = namesOf(runner, 'varying-data');
  const surplus = namesOf(runner, 'retry-traces') || namesOf(runner, 'fault-traces');
  return [
    ...[...services.gate.data.unreadable].map(([name, why]) => `${name} was not compared: ${why}`),
    ...(varying === ''
      ? []
      : [`data that varies without concurrency was not compared: ${varying}`]),
    ...(surplus === ''
      ? []
      : [`retries added to ${surplus}, so set \`compareData\` unless that data records attempts`]),
  ].map(services.redact);
}

export function serviceLimits(test: AnyRaceOptions, runner: Runner): string[] {
  const { services, observations, dataCheck } = runner;
  if (services === null) return [];
  const limits = [...observations.rejections, ...dataLimits(runner)];
  const untraced = namesOf(runner, 'assumed-ids');
  const unstable = namesOf(runner, 'unstable-results');
  if (unstable !== '') limits.push(`results vary without concurrency in ${unstable}`);
  if (untraced !== '') limits.push(`IDs of unknown origin were renamed in ${untraced}`);
  if (test.crashes === true) limits.push('crashes did not clear the variables of modules');
  if (observations.hasLedServer)
    limits.push('timers skipped time that did not pass on the servers');
  const subject = observations.hasVaried ? ` of ${runner.silentWriters.join(', ')}` : '';
  if (runner.comparesData && test.compareData !== true && dataCheck?.hasCompared === false)
    limits.push(`the results${subject} never varied, and no written data could be compared`);
  return [
    ...limits,
    ...services.unchecked.filter(({ code }) => code !== 'unseen-writes').map(describeServiceLimit),
  ];
}

/** Says in the summary how the written data was checked. */
export function dataRemarks(test: AnyRaceOptions, runner: Runner): string[] {
  const { observations, comparesData, dataCheck } = runner;
  const compared = comparesData && dataCheck?.hasCompared ? ['written data compared'] : [];
  const writers = [...observations.varied].filter((method) => runner.mayWrite(method));
  if (writers.length === 0 || !decidesOnData(test)) return compared;
  return [
    ...compared,
    `the writes of ${writers.join(', ')} were checked only through results (see \`compareData\`)`,
  ];
}
