/** Plays the primitive faults of a recorded run. */

import type { NemesisTarget } from './fault.ts';
import type { Nemesis } from './nemesis.ts';
import { isSiteHold, type FaultRecord, type Trouble } from './target/primitive-faults.ts';
import { begin } from './target/records.ts';

export interface FaultList {
  readonly faults: readonly FaultRecord[];
  readonly healMs: readonly number[];
}

/** Schedules each start, end and healing, whose times count from `nowMs` ago. The order of the list breaks ties. */
export function playList(
  nemesis: Nemesis,
  target: NemesisTarget,
  { faults, healMs }: FaultList,
  { nowMs, onError }: { readonly nowMs: number; readonly onError: (error: unknown) => void },
): void {
  const at = (ms: number, action: () => void): void => void target.clock.after(ms - nowMs, action);
  for (const [id, record] of faults.entries()) {
    const { atMs, untilMs, ...fields } = record;
    const primitive = fields as Trouble;
    // A hold at a site enters the history only when a program reaches it.
    const start = async (): Promise<() => Promise<unknown>> =>
      isSiteHold(record) ? begin(primitive, target) : (await nemesis.inject({ primitives: [primitive], id })).end;
    let started: Promise<() => Promise<unknown>> | undefined;
    at(atMs, () => void (started = start()).catch(onError));
    if (untilMs !== null) at(untilMs, () => void started?.then((end) => end()).catch(onError));
  }
  for (const atMs of healMs) at(atMs, () => void nemesis.healAtOnce().catch(onError));
}
