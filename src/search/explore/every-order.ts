/**
 * Breadth-first search over all event orders, so the first finding is the shortest. Messages stay on the network
 * forever, which covers delay, duplication, reordering and loss without separate events for them.
 */

import { costOf, left, type Bounds, type Seen } from './bounds.ts';
import { eventOf, kindOf, kinds, longMs, lost, nodeOf, slow, type Event } from './events.ts';
import { Paths } from './paths.ts';
import { Run } from './run.ts';
import type { Finding, Space } from './space.ts';
import { Tuples } from '../../core/tuples.ts';

const yieldEvery = 1024;

/** Searches runs of 1, 2, 3, … steps. Yields after each depth, and regularly in between. */
export function* everyOrder(space: Space, bounds: Bounds, start = new Run(space)): Generator<Seen, void> {
  const { table, histories, invariants, lists, underTest } = space;
  const { length: count } = underTest.nodes;
  // The layout of a state: node states, all messages ever sent, client history, used bounds.
  const [network, history, used] = [count, count + 1, count + 2];
  const states = new Tuples(count + 3);
  const state = new Int32Array(count + 3);
  const next = new Int32Array(count + 3);
  const paths = new Paths(start.events);
  const reached = { states, paths };
  const watched = [0];
  const result: { finding: Finding | null } = { finding: null };
  let index = 0;

  const withSent = (known: number, sent: number): number => {
    let all = known;
    for (const message of lists.items(sent)) if (!lists.items(all).includes(message)) all = lists.add(all, message);
    return all;
  };
  const act = (event: Event): void => {
    const node = nodeOf(event);
    const from = state[node] ?? 0;
    const step = table.step(from, event);
    if (step.to < 0 || result.finding !== null) return;
    next.set(state);
    next[node] = step.to;
    next[network] = withSent(state[network] ?? 0, step.sent);
    if (kindOf(event) === kinds.request) next[history] = histories.afterInvoking(next[history] ?? 0);
    if (step.replies.length > 0) next[history] = histories.answered(next[history] ?? 0, step.replies);
    // Skip an event that changes nothing: it would only use up a bound.
    if (next.every((value, i) => value === state[i])) return;
    next[used] = (state[used] ?? 0) + costOf(event, bounds);
    if (!states.add(next)) return;
    paths.add(index, event);
    const seen = invariants.seen(watched[index] ?? 0, from, step.to, step);
    watched.push(seen);
    const at = states.size - 1;
    const violation = step.crash ?? histories.verdict(next[history] ?? 0) ?? invariants.broken(seen, at, paths);
    if (violation !== null) result.finding = { ...violation, events: paths.to(at) };
  };
  /** Applies the event normally, with a power loss, and with a slow disk. */
  const actAnyhow = (node: number, kind: number, what = 0): void => {
    const may = left(state[used] ?? 0, bounds);
    act(eventOf(node, kind, what));
    if (may.crash) act(eventOf(node, kind + lost, what));
    if (may.slowSync && !table.state(state[node] ?? 0).isSyncing) act(eventOf(node, kind + slow, what));
  };
  const expand = (): void => {
    const may = left(state[used] ?? 0, bounds);
    for (const message of lists.items(state[network] ?? 0)) actAnyhow(table.receiver(message), kinds.message, message);
    const request = histories.made(state[history] ?? 0);
    for (let node = 0; node < count; node++) {
      const { hasTimer, isSyncing } = table.state(state[node] ?? 0);
      if (hasTimer && may.timer) for (const passMs of [0, longMs]) actAnyhow(node, kinds.timer, passMs);
      if (isSyncing) act(eventOf(node, kinds.synced));
      if (may.crash) act(eventOf(node, kinds.crash));
      if (request < underTest.requests.length) actAnyhow(node, kinds.request, request);
    }
  };

  next.set(start.nodes);
  next[network] = lists.idOf([...start.sent].sort((a, b) => a - b));
  states.add(next);
  for (let bound = 1; ; bound++) {
    const to = states.size;
    for (; index < to && result.finding === null; index++) {
      states.read(index, state);
      expand();
      if (index % yieldEvery === 0) yield { isWhole: false, bound, states: states.size, reached, ...result };
    }
    yield { isWhole: result.finding === null, bound, states: states.size, reached, ...result };
    if (result.finding !== null || states.size === to) return;
  }
}
