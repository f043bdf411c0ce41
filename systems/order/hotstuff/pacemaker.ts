/**
 * The part of the pacemaker that the paper leaves open: the next height, its leader, and view timeouts. It is
 * responsible for liveness only, never for safety. A leader keeps its view as long as it commits the commands that
 * others wait for.
 */

import type { Env, NodeId } from '../../../src/definitions/protocol.ts';
import type { Command } from '../../machines/machine.ts';
import type { Entry } from './messages.ts';
import type { HotStuffSettings } from './settings.ts';

/** The heights in one view: height 3000012 is the 12th of view 3. A view change skips the unused heights. */
const viewLength = 1_000_000;

export const viewOf = (height: number): number => Math.floor((height - 1) / viewLength);
export const firstOf = (view: number): number => view * viewLength + 1;

/** `3:12` is the 12th height of view 3. */
export const inView = (height: number): string =>
  height === 0 ? 'the root' : `${viewOf(height)}:${height - firstOf(viewOf(height)) + 1}`;

export class Pacemaker {
  /** The height of the next block, as far as this replica knows. */
  height = 1;
  /** The proof that this height may start, unless the previous height's certificate is that proof. */
  entry: Entry | null = null;
  readonly #env: Pick<Env<never>, 'monotonicNow' | 'setTimer'>;
  readonly #nodes: readonly NodeId[];
  readonly #settings: HotStuffSettings;
  /** The command that this replica waits for, and when it began to wait in this view. */
  #awaited: Command | null = null;
  #sinceMs = 0;
  #timeoutMs: number;
  #isTicking = false;
  /** The height at the last tick. */
  #seen = 0;

  constructor(
    env: Pick<Env<never>, 'monotonicNow' | 'setTimer'>,
    nodes: readonly NodeId[],
    settings: HotStuffSettings,
  ) {
    this.#env = env;
    this.#nodes = nodes;
    this.#settings = settings;
    this.#timeoutMs = settings.timeoutMs;
  }

  get view(): number {
    return viewOf(this.height);
  }

  getLeader(height = this.height): NodeId {
    return this.#nodes[viewOf(height) % this.#nodes.length] ?? '';
  }

  /** Advances to `height` if it is higher than the current one. Returns whether a new view began. */
  enter(height: number, entry: Entry | null): boolean {
    if (height <= this.height) return false;
    const isOther = viewOf(height) !== this.view;
    this.height = height;
    this.entry = entry;
    if (isOther) this.#sinceMs = this.#env.monotonicNow();
    return isOther;
  }

  /** Increases the timeout after a failed view, in case the network is slower than assumed. */
  extend(longer: (timeoutMs: number) => number): void {
    this.#timeoutMs = longer(this.#timeoutMs);
  }

  /** Starts the timer for a pending command, unless it is running. */
  wake(awaited: Command): void {
    if (this.#isTicking) return;
    this.#isTicking = true;
    this.#await(awaited);
    this.#env.setTimer('pace', this.#settings.remindMs);
  }

  #await(awaited: Command | null): void {
    this.#awaited = awaited;
    this.#sinceMs = this.#env.monotonicNow();
  }

  /** Decides what to do on a timer tick. `awaited` is the oldest pending command. */
  tick(awaited: Command | null): 'nothing' | 'remind' | 'give up' {
    this.#isTicking = awaited !== null;
    if (awaited === null) return 'nothing';
    this.#env.setTimer('pace', this.#settings.remindMs);
    // The timeout decays to its setting within about 30 s. Any faster, and views would keep timing out on a slow
    // network.
    this.#timeoutMs = Math.max(this.#settings.timeoutMs, 0.99 * this.#timeoutMs);
    const hasMoved = this.#seen !== this.height;
    this.#seen = this.height;
    if (awaited !== this.#awaited) {
      this.#await(awaited);
      return 'nothing';
    }
    if (this.#env.monotonicNow() - this.#sinceMs >= this.#timeoutMs) return 'give up';
    return hasMoved ? 'nothing' : 'remind';
  }
}
