// Formats the messages that linlab relayed between the nodes of a black-box system, one per line.

import { printable } from 'linlab/porcupine/internal';
import { endpointName } from '../../lab/narrative/names.ts';
import type { Arrival, RecordedMessage } from '../../lab/run/recorded-message.ts';
import type { RunRecord } from '../../lab/run/record.ts';
import { formatTime } from '../../base/numbers.ts';

/** Maximum number of messages to print. The HTML report shows all messages. */
const MESSAGES_MAX = 60;
const CONTENT_MAX = 100;

const LOSS_REASONS = {
  partition: 'lost in a partition',
  crash: 'receiver was down',
  late: 'still in flight when the run ended',
} as const;

const describeArrival = ({ atMs, lost }: Arrival): string =>
  lost === undefined ? formatTime(atMs) : LOSS_REASONS[lost];

function formatMessage(
  record: RunRecord,
  { from, to, type, content, sentMs, arrivals }: RecordedMessage,
): string {
  const preview = content.length > CONTENT_MAX ? `${content.slice(0, CONTENT_MAX)}…` : content;
  const delivery = arrivals.length === 0 ? 'lost' : arrivals.map(describeArrival).join(' and ');
  const sentAt = formatTime(sentMs).padStart(9);
  return printable(
    `${sentAt}  ${endpointName(record, from)} → ${endpointName(record, to)}  ${`${type} ${preview}`.trimEnd()}  (${delivery})`,
  );
}

export function messageLines(record: RunRecord): string[] {
  const { messages = [] } = record;
  if (messages.length === 0) return [];
  const rest = messages.length - MESSAGES_MAX;
  return [
    'Messages (arrival times in parentheses):',
    ...messages.slice(0, MESSAGES_MAX).map((message) => formatMessage(record, message)),
    ...(rest > 0 ? [`  … and ${String(rest)} more; use --report FILE to see all messages`] : []),
  ];
}
