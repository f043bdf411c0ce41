/**
 * Makes ids from the time, the node and a sequence number.
 * The bug: if the clock goes back, the generator follows it, and repeats ids.
 */

import { readJson, replaceDurably } from './files.ts';
import { configuration, serve } from './http.ts';

const { hasBug, directory, index } = configuration();
const path = `${directory}/reserved`;
const reservationMs = 1000;

/** No id has a time as late as this. A restart begins here, whatever the clock says. */
let reservedUntil = readJson(path, 0);
let lastTime = reservedUntil;
let sequence = 0;

function generate(): string {
  const time = hasBug ? Date.now() : Math.max(Date.now(), lastTime);
  sequence = time === lastTime ? sequence + 1 : 0;
  lastTime = time;
  if (time >= reservedUntil) {
    reservedUntil = time + reservationMs;
    replaceDurably(path, JSON.stringify(reservedUntil));
  }
  return `${time}-${index}-${sequence}`;
}

serve({ generate });
