// Finds a change to a file that a failure has lost for want of a sync.

import { posix } from 'node:path';
import type { Fault } from '../faults/fault.ts';
import { isPass } from '../run/check-run.ts';
import type { CauseStep } from '../run/cause.ts';
import type { FaultPeriod } from '../run/outcome.ts';
import type { RecordedStep } from '../run/recording.ts';
import { toRow } from './rows.ts';
import type { RecordedRun, Trail } from './trail.ts';
import type { WindowSearch } from './window.ts';

const fileOf = ({ text }: RecordedStep): string => text.split(' ', 1)[0] ?? '';

/**
 * Returns the unsynced changes to the lost files that a message of their node has followed. A later
 * change may have been about to be synced, so its loss is no mistake.
 */
function exposedChanges({ recording, outcome }: RecordedRun, period: FaultPeriod): RecordedStep[] {
  const { replica, fromMs, lostFiles = [] } = period;
  const node = outcome.nodeNames?.[replica ?? -1];
  const names = new Set(lostFiles.map((path) => posix.basename(path)));
  const steps = recording.steps.filter(({ atMs }) => atMs <= fromMs);
  const lastSend = steps
    .flatMap((step) => [step.peer === undefined ? [] : step, step.reply ?? []].flat())
    .filter((transfer) => transfer.node === node && transfer.atMs <= fromMs)
    .reduce((latest, { order }) => Math.max(latest, order), -1);
  const calls = steps.filter((step) => step.kind === 'file' && step.node === node);
  const syncs = calls.filter(({ label }) => label === 'fsync');
  const isSynced = (change: RecordedStep): boolean =>
    syncs.some(
      (sync) =>
        sync.order > change.order && (change.label !== 'write' || fileOf(sync) === fileOf(change)),
    );
  return calls.filter(
    (call) =>
      call.label !== 'fsync' && names.has(fileOf(call)) && call.order < lastSend && !isSynced(call),
  );
}

const mostTelling = (trail: Trail, changes: readonly RecordedStep[]): RecordedStep | undefined =>
  changes.findLast((change) => trail.carries(change)) ??
  changes.findLast(({ label }) => label === 'write') ??
  changes.at(-1);

/** Returns such a change only if the scenario passes when the same fault loses nothing. */
export async function findUnsynced(
  { trail, scenario, failing, run }: WindowSearch,
  periods: readonly FaultPeriod[],
): Promise<CauseStep | null> {
  for (const period of periods) {
    const change = mostTelling(trail, exposedChanges(failing, period));
    if (change === undefined) continue;
    const lossless = { ...scenario.faults[period.fault], lost: {} } as Fault;
    const control = await run({
      ...scenario,
      faults: scenario.faults.with(period.fault, lossless),
    });
    if (control !== null && isPass(control.judgement.verdict)) return toRow(trail, change).step;
  }
  return null;
}
