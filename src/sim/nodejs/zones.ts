/** The time zone of a program: its `TZ` variable, or UTC. Node has only one zone for all threads. */

import { running } from '../os/process.ts';

const { DateTimeFormat } = Intl;
const formats = new Map<string, Intl.DateTimeFormat>();

function textAt(ms: number, timeZone: string, timeZoneName: 'long' | 'longOffset'): string {
  const key = `${timeZoneName} ${timeZone}`;
  const format = formats.getOrInsertComputed(key, () => new DateTimeFormat('en-US', { timeZone, timeZoneName }));
  return format.format(ms).replace(/^.*?, /, '');
}

export function zoneNow(): string {
  const process = running();
  const requested = (process?.self as Partial<NodeJS.Process> | undefined)?.env?.['TZ'] ?? '';
  const zone = requested.replace(/^:/, '') || 'UTC';
  try {
    if (zone !== 'UTC' && !formats.has(`long ${zone}`)) textAt(0, zone, 'long');
    return zone;
  } catch {
    process?.announce(`TZ=${zone}`, 'the time zone is unknown, so local time is UTC');
    return 'UTC';
  }
}

/** `Central European Summer Time` */
export const zoneNameAt = (ms: number): string => textAt(ms, zoneNow(), 'long');

/** How far local time is ahead of UTC at that moment, in ms. */
export function aheadAt(ms: number): number {
  const zone = zoneNow();
  if (zone === 'UTC' || !(Math.abs(ms) <= 8.64e15)) return 0;
  const [, sign = '+', ...parts] = /([+-])(\d+):(\d+)(?::(\d+))?/.exec(textAt(ms, zone, 'longOffset')) ?? [];
  return Number(`${sign}1000`) * [3600, 60, 1].reduce((sum, unit, i) => sum + unit * Number(parts[i] ?? 0), 0);
}

const dayMs = 86_400_000;

/** Converts a local time to UTC. Where clocks skip or repeat an hour, the offset before the change applies. */
export function fromLocal(shownMs: number): number {
  const [before, after] = [aheadAt(shownMs - dayMs), aheadAt(shownMs + dayMs)];
  const isAfter = aheadAt(shownMs - before) !== before && aheadAt(shownMs - after) === after;
  return shownMs - (isAfter ? after : before);
}
