/**
 * Searches all runs with a bounded number of deviations from the fault-free schedule, after delay-bounded scheduling
 * (Emmi, Qadeer, Rakamarić 2011). In the fault-free schedule, each message is delivered once and in order, and clients
 * send requests when the system is idle. The deviations are:
 * - a message is delayed until the system is idle, or forever;
 * - a node crashes, or loses power before a sync;
 * - a sync is delayed until the system is idle, or the power fails then;
 * - a timer fires.
 *
 * The length of runs is not bounded, but their number is still finite.
 */

import { costOf, left as leftOf, type Bounds, type Seen } from './bounds.ts';
import { eventOf, isSlow, kindOf, kinds, longMs, lost, nodeOf, slow, type Event } from './events.ts';
import { noEvent, Paths } from './paths.ts';
import { Run } from './run.ts';
import type { Finding, Space } from './space.ts';
import { Tuples } from '../../core/tuples.ts';
import type { Violation } from './violation.ts';

/** The number of states between two progress reports. */
const yieldEvery = 1024;

/**
 * Searches with 0, 1, 2, … deviations, so the first finding needs the fewest. Yields after each bound, and regularly in
 * between, so that the caller can do other work or stop.
 */
export function* deviations(space: Space, bounds: Bounds, start = new Run(space)): Generator<Seen, void> {
  const { states, paths, result, select, check, expandFaultFree, expandDeviations } = statesFrom(space, bounds, start);
  const seen = (bound: number, isWhole: boolean): Seen => {
    return { isWhole, bound, states: states.size, reached: { states, paths }, ...result };
  };
  let done = 0;
  let from = 0;
  for (let bound = 0; ; bound++) {
    // First exhaust the states that need no further deviation, depth first. All remaining ones need one more.
    const seeds = states.size;
    for (let seed = from; seed < seeds; seed++) {
      const open = [seed];
      while (open.length > 0 && result.finding === null) {
        select(open.pop() ?? 0);
        check();
        const known = states.size;
        expandFaultFree(0);
        for (let at = states.size - 1; at >= known; at--) open.push(at);
        if (++done % yieldEvery === 0) yield seen(bound, false);
      }
    }
    yield seen(bound, result.finding === null);
    const to = states.size;
    for (let index = from; index < to && result.finding === null; index++) {
      select(index);
      expandDeviations();
      if (index % yieldEvery === 0) yield seen(bound + 1, false);
    }
    if (result.finding !== null) yield seen(bound + 1, false);
    if (result.finding !== null || states.size === to) return;
    from = to;
  }
}

/** The set of states reached from `start`, and functions that expand the current one. */
function statesFrom(space: Space, bounds: Bounds, start: Run) {
  const { table, histories, invariants, lists, underTest } = space;
  const { length: count } = underTest.nodes;
  // The layout of a state: node states, messages in flight, delayed messages, client history, used bounds.
  const [queue, late, history, used] = [count, count + 1, count + 2, count + 3];
  const states = new Tuples(count + 4);
  const state = new Int32Array(count + 4);
  const next = new Int32Array(count + 4);
  const paths = new Paths(start.events);
  /** By state, the id of the sequence that the invariants have observed. */
  const watched = [0];
  const result: { finding: Finding | null } = { finding: null };
  let index = 0;

  const found = (violation: Violation | null, at: number): void => {
    if (violation !== null) result.finding ??= { ...violation, events: paths.to(at) };
  };
  const enter = (event: Event, seen: number, crash: Violation | null): void => {
    if (!states.add(next)) return;
    paths.add(index, event);
    watched.push(seen);
    found(crash ?? histories.verdict(next[history] ?? 0), states.size - 1);
  };
  /** Applies the event. `rest` and `left` are the messages in flight and the delayed messages that remain. */
  const act = (event: Event, rest: number, left: number): void => {
    const node = nodeOf(event);
    const from = state[node] ?? 0;
    // A disk that is already slow can't become slow again.
    if (isSlow(event) && table.state(from).isSyncing) return;
    const step = table.step(from, event);
    if (step.to < 0) return;
    next.set(state);
    next[node] = step.to;
    next[queue] = lists.join(rest, step.sent);
    next[late] = left;
    next[used] = (state[used] ?? 0) + costOf(event, bounds);
    if (kindOf(event) === kinds.request) next[history] = histories.afterInvoking(next[history] ?? 0);
    if (step.replies.length > 0) next[history] = histories.answered(next[history] ?? 0, step.replies);
    enter(event, invariants.seen(watched[index] ?? 0, from, step.to, step), step.crash);
  };

  /** Expands the fault-free successors. `also` is added to the event kind, for a slow disk or a power loss. */
  const expandFaultFree = (also: number): void => {
    const [rest, left] = [state[queue] ?? 0, state[late] ?? 0];
    const [head] = lists.items(rest);
    if (head !== undefined) {
      act(eventOf(table.receiver(head), kinds.message + also, head), lists.rest(rest), left);
      return;
    }
    const may = leftOf(state[used] ?? 0, bounds);
    const request = histories.made(state[history] ?? 0);
    for (let node = 0; node < count; node++) {
      if (request < underTest.requests.length) act(eventOf(node, kinds.request + also, request), 0, left);
      if (also !== 0 || !table.state(state[node] ?? 0).isSyncing) continue;
      act(eventOf(node, kinds.synced), 0, left);
      if (may.crash) act(eventOf(node, kinds.crash), 0, left);
    }
    for (const message of lists.items(left)) {
      act(eventOf(table.receiver(message), kinds.message + also, message), 0, lists.remove(left, message));
    }
  };
  const expandDeviations = (): void => {
    const may = leftOf(state[used] ?? 0, bounds);
    const [rest, left] = [state[queue] ?? 0, state[late] ?? 0];
    const [head] = lists.items(rest);
    if (head !== undefined) {
      next.set(state);
      next[queue] = lists.rest(rest);
      next[late] = lists.add(left, head);
      enter(noEvent, watched[index] ?? 0, null);
    }
    if (may.crash) expandFaultFree(lost);
    if (may.slowSync) expandFaultFree(slow);
    for (let node = 0; node < count; node++) {
      if (may.crash) act(eventOf(node, kinds.crash), rest, left);
      const { hasTimer } = table.state(state[node] ?? 0);
      if (!hasTimer || !may.timer) continue;
      act(eventOf(node, kinds.timer), rest, left);
      if (head === undefined) act(eventOf(node, kinds.timer, longMs), rest, left);
    }
  };

  next.set(start.nodes);
  next[queue] = lists.idOf([...start.sent]);
  states.add(next);

  return {
    states,
    paths,
    result,
    expandFaultFree,
    expandDeviations,
    select(at: number): void {
      index = at;
      states.read(index, state);
    },
    /** Checks the invariants along the path to the current state. */
    check: (): void => found(invariants.broken(watched[index] ?? 0, index, paths), index),
  };
}
