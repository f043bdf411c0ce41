/**
 * A state machine of cyclic (reusable) barriers, one for each key.
 *
 * | operation | value | what it does |
 * |---|---|---|
 * | `enter` | the barrier's size | waits until that many clients have entered; all return the generation number, from 1 |
 *
 * The first client of a generation sets its size. A waiting client is removed when its session ends.
 */

import type { Json, Request, Response } from '../../src/definitions/protocol.ts';
import {
  thingsUnder,
  unknownOperation,
  type AnswerLater,
  type Command,
  type CommandId,
  type Machine,
  type Thing,
} from './machine.ts';

export interface BarrierState {
  /** The number of clients that the current generation needs. */
  readonly size: number;
  /** The number of completed generations. */
  readonly left: number;
  /** The clients of the current generation that have entered. */
  readonly waiting: readonly CommandId[];
}

export class Barriers implements Machine {
  #barriers = new Map<string, BarrierState>();

  problem({ f, key, value = null, session }: Request): string | null {
    if (f !== 'enter') return unknownOperation(f, ['enter']);
    if (key === undefined) return 'enter needs a key';
    if (session === undefined) return 'enter needs a session, which identifies the waiting client';
    return Number.isSafeInteger(value) && Number(value) > 0 ? null : 'enter needs the size of the barrier, from 1';
  }

  apply({ key = '', value = null, session, sequence }: Command, answerLater: AnswerLater): Response | null {
    const before = this.#barriers.get(key) ?? { size: 0, left: 0, waiting: [] };
    const size = before.waiting.length === 0 ? Number(value) : before.size;
    const state = { ...before, size, waiting: this.joined(before.waiting, { session, sequence }) };
    const isOpen = this.isComplete(state);
    this.#barriers.set(key, isOpen ? this.next(state) : state);
    if (!isOpen) return null;
    const response: Response = { type: 'ok', value: state.left + 1 };
    for (const other of state.waiting) if (other.session !== session) answerLater(other, response);
    return response;
  }

  /** A session that enters again still counts once. */
  protected joined(waiting: readonly CommandId[], participant: CommandId): readonly CommandId[] {
    return [...waiting.filter(({ session }) => session !== participant.session), participant];
  }

  protected isComplete({ size, waiting }: BarrierState): boolean {
    return waiting.length >= size;
  }

  /** The barrier's state after a generation has been released. */
  protected next(state: BarrierState): BarrierState {
    return { ...state, left: state.left + 1, waiting: [] };
  }

  endSession(session: number): void {
    for (const [key, state] of this.#barriers) {
      const waiting = state.waiting.filter((participant) => participant.session !== session);
      if (waiting.length < state.waiting.length) this.#barriers.set(key, { ...state, waiting });
    }
  }

  things(key?: string): ReadonlyMap<string, readonly Thing[]> {
    return thingsUnder(this.#barriers, key, ({ waiting }) =>
      waiting.map(({ session }) => ({ name: 'the waiting request', session, endsWithSession: true as const })),
    );
  }

  describe(key: string): string {
    const { size = 0, left = 0, waiting = [] } = this.#barriers.get(key) ?? {};
    const queue = waiting.map(({ session }) => `session ${session}`);
    return `size ${size}; times opened: ${left}; waiting: ${queue.join(', ') || 'nobody'}`;
  }

  save(): Json {
    return [...this.#barriers] as unknown as Json;
  }

  restore(saved: Json): void {
    this.#barriers = new Map(saved as unknown as readonly (readonly [string, BarrierState])[]);
  }
}
