// `Temporal` agrees with `Date` about the time and the time zone.
import { statSync, writeFileSync } from 'node:fs';
import vm from 'node:vm';

const near = (ms) => Math.abs(ms - Date.now()) < 5000;
for (const zone of ['UTC', 'Etc/UTC', 'Europe/Berlin', 'Pacific/Kiritimati']) {
  process.env.TZ = zone;
  const { Now } = Temporal;
  const inZone = (plain, its = Now.timeZoneId()) => plain.toZonedDateTime(its).epochMilliseconds;
  console.log(Now.timeZoneId(), Now.zonedDateTimeISO().timeZoneId, Now.zonedDateTimeISO('Asia/Tokyo').offset);
  console.log(
    near(Now.instant().epochMilliseconds),
    near(Now.zonedDateTimeISO().epochMilliseconds),
    near(inZone(Now.plainDateTimeISO())),
    near(inZone(Now.plainDateTimeISO('Asia/Tokyo'), 'Asia/Tokyo')),
    near(inZone(Now.plainDateISO().toPlainDateTime(Now.plainTimeISO()))),
    near(vm.runInNewContext('Temporal.Now.instant().epochMilliseconds')),
    near(new Function('return Temporal.Now.instant().epochMilliseconds')()),
  );
  const moment = Temporal.Instant.from('1999-12-31T23:30:00Z');
  console.log(moment.toLocaleString(), moment.toZonedDateTimeISO('Asia/Tokyo').toLocaleString());
  console.log(
    new Intl.DateTimeFormat().format(moment),
    Temporal.PlainDateTime.from('2020-02-03T04:05').toLocaleString(),
  );
  const date = new Date(moment.epochMilliseconds);
  console.log(date.getYear(), date.setYear(98), date.toTemporalInstant().toString());
}
writeFileSync('file', '');
console.log(near(statSync('file').mtimeInstant.epochMilliseconds));
try {
  Temporal.Now.plainDateISO('Nowhere');
} catch ({ name }) {
  console.log(name);
}
