/**
 * A bounded liveness check: from every reached state, a client must get a response once faults stop, even if all
 * messages in flight are lost. A failure is only a suspicion, because another fault-free schedule might succeed.
 */

import type { Reached } from './bounds.ts';
import type { Event } from './events.ts';
import { FaultFreeRun } from './fault-free.ts';
import { follow, Run } from './run.ts';
import { leaveOut } from './shrink.ts';
import type { Space } from './space.ts';

export interface Suspicion {
  /** The events that led to the state. */
  readonly events: readonly Event[];
  /** The events of the fault-free period after it. */
  readonly after: readonly Event[];
}

export interface Tried {
  /** The number of states from which a client got a response. */
  readonly states: number;
  readonly suspicion: Suspicion | null;
}

/** How long clients keep retrying. */
export const livenessTimeoutMs = 10_000;
/** The interval between two rounds of requests to every node. */
const roundMs = 200;
/** Stops a run whose timers fire without time passing. */
const eventsMost = 100_000;

/** Tries all states, in the order in which they were reached. Yields after each. */
export function* stuckStates(space: Space, { states, paths }: Reached): Generator<Tried, void> {
  /** The global states that are known to lead to a response. */
  const good = new Set<string>();
  const tuple = new Int32Array(states.width);
  let tried = 0;
  for (let index = 0; index < states.size; index++) {
    states.read(index, tuple);
    const run = new Run(space, {
      events: [],
      nodes: [...tuple.subarray(0, space.underTest.nodes.length)],
      sent: new Set(),
    });
    if (good.has(run.nodes.join())) continue;
    if (isAnswered(space, run, good)) yield { states: ++tried, suspicion: null };
    else {
      yield* shorten(space, { events: paths.to(index), after: run.events }, tried);
      return;
    }
  }
}

function* shorten(space: Space, suspicion: Suspicion, states: number): Generator<Tried, void> {
  let best = suspicion;
  const attempt = (events: readonly Event[]): readonly Event[] | null => {
    const { nodes, events: happened } = follow(space, events);
    const run = new Run(space, { events: [], nodes, sent: new Set() });
    if (isAnswered(space, run, new Set())) return null;
    best = { events: happened, after: run.events };
    return happened;
  };
  yield { states, suspicion: best };
  for (const _ of leaveOut(suspicion.events, attempt)) yield { states, suspicion: best };
}

/** Sends requests to each node in turn until one succeeds. On success, adds all states on the way to `good`. */
function isAnswered(space: Space, run: Run, good: Set<string>): boolean {
  const faultFree = new FaultFreeRun(space, run, []);
  const way: string[] = [];
  const count = run.nodes.length;
  const requests = space.underTest.requests.length;
  for (let sent = 0; faultFree.nowMs < livenessTimeoutMs && run.events.length < eventsMost;) {
    const askMs = Math.floor(sent / count) * roundMs;
    let isReached = false;
    if (faultFree.isQuiet) {
      const here = run.nodes.join();
      isReached = good.has(here);
      way.push(here);
    }
    const isTime = faultFree.isQuiet && faultFree.nowMs >= askMs;
    // Requests also take turns. Without the shift, a node might only ever get one that it has to refuse.
    const node = (sent + Math.floor(sent / (count * requests))) % count;
    const step = isTime ? faultFree.ask(node, requests + sent++) : faultFree.next(askMs);
    if (step === null) faultFree.wait(askMs);
    if (!isReached && step?.replies.some(({ response }) => response.type === 'ok') !== true) continue;
    for (const each of way) good.add(each);
    return true;
  }
  return false;
}
