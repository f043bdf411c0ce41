/** Random walks through the same tables, for bugs beyond the exhaustive bound. Each walk draws its own fault rates. */

import { random, type Random } from '../../core/random.ts';
import { costOf, left, type Bounds } from './bounds.ts';
import { eventOf, kinds, longMs, lost, nodeOf, slow, type Event } from './events.ts';
import { ClientRun, firstBroken, type Run } from './run.ts';
import type { Finding, Space } from './space.ts';

export interface Walked {
  readonly walks: number;
  readonly finding: Finding | null;
}

const stepsMost = 100;

/** An endless, deterministic sequence of walks. Yields after each. */
export function* randomWalks(space: Space, bounds: Bounds, start: Run): Generator<Walked, void> {
  for (let walks = 1; ; walks++) {
    const finding = walk(space, bounds, start, random(walks, 'walk'));
    yield { walks, finding };
    if (finding !== null) return;
  }
}

function walk(space: Space, bounds: Bounds, start: Run, draw: Random): Finding | null {
  const { table, lists, histories, invariants, underTest } = space;
  const run = new ClientRun(space, start);
  const [faults, disorder, haste] = [draw.next() ** 2 / 5, draw.next(), draw.next()];
  const steps = 10 + draw.int(stepsMost);
  /** Messages in flight, and delivered messages, which may be duplicated. */
  const fresh = [...start.sent];
  const old: number[] = [];
  let used = 0;
  let seen = 0;

  const next = (): Event => {
    const may = left(used, bounds);
    const node = draw.int(run.nodes.length);
    const { hasTimer, isSyncing } = table.state(run.nodes[node] ?? 0);
    if (draw.next() < faults) {
      if (may.crash && draw.next() < 0.5) return eventOf(node, kinds.crash);
      if (may.timer && hasTimer) return eventOf(node, kinds.timer, draw.next() < 0.5 ? longMs : 0);
    }
    if (isSyncing && draw.next() < 0.3) return eventOf(node, kinds.synced);
    const disk = draw.next() >= faults ? 0 : draw.next() < 0.5 ? (may.crash ? lost : 0) : may.slowSync ? slow : 0;
    const request = histories.made(run.history);
    if (request < underTest.requests.length && (fresh.length === 0 || draw.next() < haste / 4))
      return eventOf(node, kinds.request + disk, request);
    const again = old.length > 0 && draw.next() < disorder / 10;
    const from = again ? old : fresh;
    const [message] = from.splice(again || draw.next() < disorder ? draw.int(from.length) : 0, 1);
    if (message === undefined) return may.timer && hasTimer ? eventOf(node, kinds.timer) : eventOf(node, kinds.synced);
    old.push(message);
    return eventOf(table.receiver(message), kinds.message + disk, message);
  };

  for (let i = 0; i < steps; i++) {
    const event = next();
    const from = run.nodes[nodeOf(event)] ?? 0;
    const step = run.take(event);
    if (step === null) continue;
    used += costOf(event, bounds);
    fresh.push(...lists.items(step.sent));
    seen = invariants.seen(seen, from, step.to, step);
    const violation = step.crash ?? histories.verdict(run.history);
    if (violation !== null) return { ...violation, events: run.events };
  }
  return invariants.isNew(seen) ? firstBroken(space, run.events) : null;
}
