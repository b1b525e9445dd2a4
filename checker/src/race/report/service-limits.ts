/** Words the limits of services. */

import type { ServiceLimit } from '../services/host.ts';
import { BACKGROUND_MS } from '../services/shared-clock.ts';

const DESCRIPTIONS: Record<ServiceLimit['code'], (name: string, detail: string) => string> = {
  'unseen-writes': (name, reason) => `${name} was not compared: ${reason}`,
  'untraced-writes': (name, reason) => `indirect writes to ${name} may have been missed: ${reason}`,
  pooler: () =>
    'PostgreSQL is behind a connection pooler, so lock waits were estimated. Connect directly for exact replays.',
  'hidden-lock-waits': (_, privilege) =>
    `The database user lacks ${privilege}, so lock waits were guessed. Grant it for faster runs.`,
  'real-blocking-timeouts': () =>
    'The Redis user may not run CLIENT INFO, LIST and UNBLOCK, so blocking commands timed out in real time. Allow `+client` for faster runs.',
  'other-code': (name) =>
    `Code that the test did not start sent requests to ${name}, which were not scheduled. To schedule a worker, start it in \`object\`.`,
  overtaken: (name) =>
    `Other events overtook slow requests to ${name}, so those runs depended on real time.`,
  'interrupted-transaction': () =>
    'Other code used a connection after `race` had rolled back its open transaction, so `race` closed that connection. Give the calls their own pool.',
  'faults-withheld': (name) =>
    `No faults were injected into connections to ${name} that carried the requests or transactions of other code. Give the calls their own connections.`,
  'crash-kept-connection': (name) =>
    `A crashed instance kept a connection to ${name} that other code was using. Give the calls their own connections.`,
  'slow-recovery': () =>
    `No instance crashed once its workers were active, because they need more than ${BACKGROUND_MS} ms to recover a job. Shorten their intervals, such as BullMQ's \`lockDuration\` and \`stalledInterval\`.`,
};

export const describeServiceLimit = ({ code, names = [], detail = '' }: ServiceLimit): string =>
  DESCRIPTIONS[code](names.join(', '), detail);
