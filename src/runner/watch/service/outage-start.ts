/** Relates outages to faults: when an outage began, and which faults only met an outage and so tested nothing. */

import type { Verdict } from '../../../../checkers/verdict.ts';
import { commonKey, type ServiceTable } from './table.ts';
import { boundsOf, gapsIn } from '../../../../checkers/outages.ts';
import type { CompactHistory } from '../../../history/compact-history.ts';

/** An outage must have lasted this long when the fault begins. */
const leadMs = 3000;

/** Whether no call has succeeded from shortly before `fromNs` until `toNs`, although clients tried. */
export function isOutage(
  history: CompactHistory,
  background: readonly string[],
  fromNs: number,
  toNs: number,
): boolean {
  const bounds = boundsOf(history, fromNs - leadMs * 1e6, toNs);
  const [gap] = gapsIn(history, bounds, { background });
  return fromNs >= leadMs * 1e6 && gap?.to === bounds[1] && gap.lastIndex >= 0;
}

/** Empty unless updates have been failing for a while. */
export function outageStart(table: ServiceTable, nowMs: number): Pick<Verdict, 'outageStart'> {
  const { updates, all, keyUpdates } = table;
  const { atMs: fromMs = 0, call } = updates.last ?? {};
  if (nowMs - fromMs < leadMs) return {};
  const { served, failedMs = Infinity } = keyUpdates.get(commonKey(updates.attempts) ?? '') ?? {};
  // Other keys were served until Clew began to retry this one.
  if (failedMs < fromMs) return served === undefined ? {} : { outageStart: { fromMs: served.atMs, toMs: failedMs } };
  // Reads count, since they replace the updates after some crashes.
  const later = [...updates.attempts, ...all.attempts].sort((a, b) => a.atMs - b.atMs);
  // A standby refuses updates all the time.
  const first = later.find((one) => one.call.node === call?.node) ?? later[0];
  return first === undefined ? {} : { outageStart: { fromMs, toMs: first.atMs } };
}
