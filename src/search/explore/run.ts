/** One run through the transition tables, event by event. */

import { kindOf, kinds, nodeOf, whatOf, type Event } from './events.ts';
import type { Transition } from './node-table.ts';
import type { Finding, Space } from './space.ts';

export class Run {
  /** Since the first start of all nodes. */
  readonly events: Event[];
  readonly nodes: number[];
  /** Messages stay on the network, so they may arrive late, twice, or never. */
  readonly sent: Set<number>;
  protected readonly space: Space;

  /** Starts at the first start of all nodes, or at the current state of `from`. */
  constructor(space: Space, from: Pick<Run, 'events' | 'nodes' | 'sent'> | null = null) {
    this.space = space;
    this.events = [...(from?.events ?? [])];
    this.nodes = [...(from?.nodes ?? [])];
    this.sent = new Set(from?.sent);
    if (from !== null) return;
    for (const position of space.underTest.nodes.keys()) {
      const { to, sent } = space.table.first(position);
      this.nodes.push(to);
      this.#send(sent);
    }
  }

  /** Applies the event. Returns null, and changes nothing, if it is not enabled. */
  take(event: Event): Transition | null {
    const node = nodeOf(event);
    const from = this.nodes[node] ?? 0;
    if (!this.#can(event, from)) return null;
    const step = this.space.table.step(from, event);
    if (step.to < 0) return null;
    this.events.push(event);
    this.nodes[node] = step.to;
    this.#send(step.sent);
    return step;
  }

  #can(event: Event, from: number): boolean {
    const { hasTimer, isSyncing } = this.space.table.state(from);
    switch (kindOf(event)) {
      case kinds.message:
        return this.sent.has(whatOf(event));
      case kinds.timer:
        return hasTimer;
      case kinds.synced:
        return isSyncing;
      default:
        return true;
    }
  }

  #send(list: number): void {
    for (const message of this.space.lists.items(list)) this.sent.add(message);
  }
}

/** A run that also tracks the client history. */
export class ClientRun extends Run {
  history = 0;

  override take(event: Event): Transition | null {
    const step = super.take(event);
    if (step === null) return null;
    const { histories } = this.space;
    if (kindOf(event) === kinds.request) this.history = histories.afterInvoking(this.history, whatOf(event));
    if (step.replies.length > 0) this.history = histories.answered(this.history, step.replies);
    return step;
  }
}

/** Applies the events in order, skipping those that are not enabled. */
export function follow(space: Space, events: readonly Event[]): Run {
  const run = new Run(space);
  for (const event of events) run.take(event);
  return run;
}

/** The first violation when the events are applied; null if there is none. */
export function firstBroken(space: Space, events: readonly Event[]): Finding | null {
  const run = new ClientRun(space);
  const invariants = space.invariants.begin();
  for (const event of events) {
    const step = run.take(event);
    if (step === null) continue;
    const violation = step.crash ?? space.histories.verdict(run.history) ?? invariants(event);
    if (violation !== null) return { ...violation, events: run.events };
  }
  return null;
}
