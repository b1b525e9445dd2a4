// Defines the legend for the symbols on replica lifelines in a diagram.

import type { RunView } from './view/run-view.ts';

/** The label of a `failing` period in which the disk only delays its calls. */
export const SLOW_DISK_LABEL = 'slow disk';

type LegendEntry = readonly [used: boolean, kind: string, description: string];

/**
 * Returns an entry for each symbol: whether the diagram uses it, its CSS class and its description.
 */
export function lifelineLegend({ periods, events }: RunView): LegendEntry[] {
  const hasPeriod = (kind: string): boolean => periods.some((item) => item.kind === kind);
  const hasEvent = (kind: string): boolean => events.some((item) => item.kind === kind);
  const diskPeriods = periods.filter(({ kind }) => kind === 'failing');
  const diskStates = new Set(
    diskPeriods.map(({ label }) =>
      label === SLOW_DISK_LABEL ? 'its disk is slow or hangs' : 'every write to its disk fails',
    ),
  );
  return [
    [
      hasPeriod('leads'),
      'leads',
      periods.some(({ label }) => label === 'leader') ? 'leader' : 'leader, with its ballot',
    ],
    [hasPeriod('down'), 'down', 'down'],
    [hasPeriod('paused'), 'paused', 'paused'],
    [hasPeriod('failing'), 'failing', `dashed frame: ${[...diskStates].join(', or ')}`],
    [hasEvent('promise'), 'promise', 'promises a ballot'],
    [hasEvent('written'), 'written', 'writes an acceptance to its disk'],
    [hasEvent('synced'), 'synced', 'the acceptance is synced: it survives a crash'],
    [hasEvent('unsaved'), 'unsaved', 'sends an acceptance that is not on disk'],
    [hasEvent('decide'), 'decide', 'a slot is decided'],
    [hasEvent('configure'), 'configure', 'learns a new configuration'],
    [hasEvent('life'), 'life', 'starts a new acceptor generation'],
    [hasEvent('snapshot'), 'snapshot', 'a snapshot is written or installed'],
    [hasEvent('operator'), 'operator', 'an operator requests a change'],
    [hasEvent('mark'), 'mark', 'hits a coverage point'],
    [hasEvent('log'), 'log', 'prints a line'],
  ];
}
