/** Where a search begins: at the first start of all nodes, or once the system has settled. */

import type { Event } from './events.ts';
import { FaultFreeRun } from './fault-free.ts';
import { follow, Run } from './run.ts';
import { leaveOut } from './shrink.ts';
import type { Space } from './space.ts';

/**
 * Runs the system without faults for `afterMs`, so that it can elect a leader, for example. Then it keeps only the
 * events that are needed to serve requests.
 */
export function settled(space: Space, afterMs: number): Run {
  const run = new Run(space);
  if (afterMs === 0) return run;
  const faultFree = new FaultFreeRun(space, run, run.sent);
  while (faultFree.next(afterMs) !== null);
  faultFree.wait(afterMs);
  let events: readonly Event[] = run.events;
  const ready = answered(space, run);
  const attempt = (fewer: readonly Event[]): readonly Event[] | null => {
    const shorter = follow(space, fewer);
    return answered(space, shorter) >= ready ? shorter.events : null;
  };
  // If no request is served, shrinking would remove every event.
  if (ready > 0) for (const shorter of leaveOut(events, attempt)) events = shorter;
  const start = follow(space, events);
  // Messages of the settling period are not delivered again.
  start.sent.clear();
  return start;
}

/** Most systems have elected their leaders by then. */
const settledMs = 1500;

/** Zero, unless the system serves more requests after settling. */
export function defaultStartMs(space: Space): number {
  const [now, later] = [0, settledMs].map((afterMs) => answered(space, settled(space, afterMs)));
  return (later ?? 0) > (now ?? 0) ? settledMs : 0;
}

/** How many of the requests some node would serve now, without any timer firing. */
export function answered(space: Space, from: Run): number {
  return space.underTest.requests.filter((_, request) =>
    from.nodes.some((_id, node) => isAnswered(space, from, request, node)),
  ).length;
}

function isAnswered(space: Space, from: Run, request: number, node: number): boolean {
  const faultFree = new FaultFreeRun(space, new Run(space, from), []);
  let step = faultFree.ask(node, request);
  for (let i = 0; i < eventsMax && step !== null; i++) {
    if (step.replies.some(({ response }) => response.type === 'ok')) return true;
    step = faultFree.next(0);
  }
  return false;
}

/** Serving a request takes fewer events than this. */
const eventsMax = 1000;
