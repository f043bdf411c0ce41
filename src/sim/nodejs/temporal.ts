/** `Temporal.Now` for simulated programs: it uses the simulated host's clock and the program's time zone. */

import { memoized } from '../../core/memoize.ts';
import { replaceFunction, type Method, type Replaced } from '../os/isolation/replace.ts';
import { running, type Process } from '../os/process.ts';
import { zoneNow } from './zones.ts';

const { Instant } = Temporal;
const { DateTimeFormat } = Intl;

/** The canonical name of a zone, such as `UTC` for `Etc/UTC`. */
const canonical = memoized((timeZone: string) => new DateTimeFormat('en-US', { timeZone }).resolvedOptions().timeZone);
const timeZoneId = (): string => canonical(zoneNow());

const instant = (): Temporal.Instant => new Instant(BigInt((running() as Process).clocks().wallUs()) * 1000n);
const zoned = (zone: Temporal.TimeZoneLike = timeZoneId()): Temporal.ZonedDateTime =>
  instant().toZonedDateTimeISO(zone);

const now = {
  instant,
  timeZoneId,
  zonedDateTimeISO: zoned,
  plainDateTimeISO: (zone?: Temporal.TimeZoneLike) => zoned(zone).toPlainDateTime(),
  plainDateISO: (zone?: Temporal.TimeZoneLike) => zoned(zone).toPlainDate(),
  plainTimeISO: (zone?: Temporal.TimeZoneLike) => zoned(zone).toPlainTime(),
};

export const temporal = (): readonly Replaced[] =>
  Object.entries(now).map(([name, own]) => replaceFunction(Temporal.Now, name, own as Method));
