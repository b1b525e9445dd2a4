/** Redirects the functions that read the time, such as `Date.now`, to a virtual clock. */

import type { Replacements } from '../replacements.ts';
import type { CurrentClock, VirtualClock } from './clock.ts';
import type { Route } from './route.ts';
import { NATIVE, createRoute } from './route.ts';

const NANOS_PER_SECOND = 1_000_000_000n;

const unixMs = (clock: VirtualClock): number => clock.epochMs + Math.floor(clock.read());
const uptimeMs = (clock: VirtualClock): number => clock.uptimeMs + clock.read();
const uptimeNanos = (clock: VirtualClock): bigint =>
  BigInt(clock.uptimeMs * 1e6) + clock.readNanos();

function hrtime(clock: VirtualClock, since: [number, number] = [0, 0]): unknown {
  if (!Array.isArray(since) || since.length !== 2) return NATIVE;
  const now = uptimeNanos(clock);
  const seconds = Number(now / NANOS_PER_SECOND) - since[0];
  const nanos = Number(now % NANOS_PER_SECOND) - since[1];
  return nanos < 0 ? [seconds - 1, nanos + 1e9] : [seconds, nanos];
}

function replaceDate(replacements: Replacements, current: CurrentClock): void {
  replacements.replace(globalThis, 'Date', (native) => {
    const virtual = new Proxy(native, {
      construct(target, args, subclass): object {
        const clock = args.length === 0 ? current() : undefined;
        const actual = clock === undefined ? args : [unixMs(clock)];
        return Reflect.construct(target, actual, subclass === virtual ? target : subclass);
      },
      apply: (): string => new virtual().toString(),
    });
    replacements.replace(
      native.prototype as { constructor: unknown },
      'constructor',
      () => virtual,
    );
    return virtual;
  });
}

/** `Intl.DateTimeFormat` formats the current time when it is given no date. */
function replaceFormats(replacements: Replacements, current: CurrentClock): void {
  const { prototype } = Intl.DateTimeFormat;
  const orNow = (date?: Date | number): Date | number | undefined => {
    const clock = date === undefined ? current() : undefined;
    return clock === undefined ? date : unixMs(clock);
  };
  replacements.replaceGetter(
    prototype,
    'format',
    (format) => (date?: Date | number) => format(orNow(date)),
  );
  replacements.replace(
    prototype,
    'formatToParts',
    (native) =>
      function formatToParts(this: Intl.DateTimeFormat, date?: Date | number) {
        return native.call(this, orNow(date));
      },
  );
}

type ZonedDateTime = Record<`toPlain${'DateTime' | 'Date' | 'Time'}`, () => unknown>;

/** The part of `Temporal` used here. Older versions of Node do not have it. */
interface TemporalApi {
  readonly Now: { timeZoneId(): string };
  readonly Instant: {
    fromEpochMilliseconds(ms: number): { toZonedDateTimeISO(zone: unknown): ZonedDateTime };
  };
}

function routeTemporal(route: Route, { Now, Instant }: TemporalApi): void {
  const zoned = (clock: VirtualClock, zone: unknown = Now.timeZoneId()): ZonedDateTime =>
    Instant.fromEpochMilliseconds(unixMs(clock)).toZonedDateTimeISO(zone);
  route(Now, 'instant', (clock) => Instant.fromEpochMilliseconds(unixMs(clock)));
  route(Now, 'zonedDateTimeISO', zoned);
  for (const part of ['DateTime', 'Date', 'Time'] as const) {
    route(Now, `plain${part}ISO`, (clock, zone: unknown) => zoned(clock, zone)[`toPlain${part}`]());
  }
}

export function replaceReadings(replacements: Replacements, current: CurrentClock): void {
  const route = createRoute(replacements, current);
  route(Date, 'now', unixMs);
  replaceDate(replacements, current);
  replaceFormats(replacements, current);
  route(performance, 'now', uptimeMs);
  replacements.replaceGetter(performance, 'timeOrigin', (native) => {
    const clock = current();
    return clock === undefined ? native : clock.epochMs - clock.uptimeMs;
  });
  route(process, 'uptime', (clock) => uptimeMs(clock) / 1000);
  route(process.hrtime, 'bigint', uptimeNanos);
  route(process, 'hrtime', hrtime);
  const { Temporal } = globalThis as { Temporal?: TemporalApi };
  if (Temporal !== undefined) routeTemporal(route, Temporal);
}
