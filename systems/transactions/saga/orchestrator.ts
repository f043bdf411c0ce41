/**
 * The saga orchestrator's state: the progress of each saga. It is a replicated state machine, so any replica can
 * continue a saga that another one started.
 *
 * | operation | value | what it does |
 * |---|---|---|
 * | `saga` | `[[service, item, amount], …]` | starts the saga named by the key; responds when all steps are done or undone |
 * | `outcome` | `{ step, outcome, error }` | records the outcome of a service call, from the replica that made it |
 */

import type { Json, Request, Response } from '../../../src/definitions/protocol.ts';
import {
  unknownOperation,
  type AnswerLater,
  type Command,
  type CommandId,
  type Machine,
} from '../../machines/machine.ts';

export const services = ['flights', 'hotels', 'cars'] as const;

/** A step takes `amount` units of an item from a service. */
export type Step = readonly [service: string, item: string, amount: number];

export interface Saga {
  readonly steps: readonly Step[];
  /** The index of the next step to execute or to compensate. */
  readonly at: number;
  /** Why the saga is being compensated; null while it runs forward. */
  readonly failure: string | null;
  /** The requests that wait for its result. */
  readonly waiting: readonly CommandId[];
}

/** `unknown`: the step may have taken effect, or still may. `undone`: its compensation has completed. */
export type Outcome = 'done' | 'refused' | 'unknown' | 'undone';

/** `error` says why a step was not done. */
export interface Progress {
  readonly step: number;
  readonly outcome: Outcome;
  readonly error: string;
}

const OK: Response = { type: 'ok' };
const endedKept = 1000;

export class Orchestrator implements Machine {
  #open = new Map<string, Saga>();
  /** The results of the most recently finished sagas. */
  #ended = new Map<string, Response>();
  #changes = 0;

  /** The unfinished sagas, by name. */
  get open(): ReadonlyMap<string, Saga> {
    return this.#open;
  }

  /** Grows with every change of `open`. */
  get changes(): number {
    return this.#changes;
  }

  problem({ f, key, value }: Request): string | null {
    if (f === 'outcome') return null;
    if (f !== 'saga') return unknownOperation(f, ['saga', 'look']);
    const isValid = key?.includes('/') === false && Array.isArray(value) && value.length > 0 && value.every(isStep);
    return isValid
      ? null
      : `saga needs a key without "/" and steps [[service, item, amount], …]; services: ${services.join(', ')}`;
  }

  apply({ f, key = '', value, session, sequence }: Command, answerLater: AnswerLater): Response | null {
    const saga = this.#open.get(key);
    if (f === 'saga') return this.#begin(key, value as unknown as readonly Step[], { session, sequence });
    const progress = value as unknown as Progress;
    // Otherwise it is a duplicate, from this replica or another.
    const isNews = saga?.at === progress.step && (saga.failure !== null) === (progress.outcome === 'undone');
    if (isNews) this.#proceed(key, this.after(saga, progress), answerLater);
    return OK;
  }

  /** A repeated request for a saga waits for it too, or gets its stored result. */
  #begin(name: string, steps: readonly Step[], id: CommandId): Response | null {
    const ended = this.#ended.get(name);
    if (ended !== undefined) return ended;
    const saga = this.#open.get(name) ?? { steps, at: 0, failure: null, waiting: [] };
    this.#open.set(name, { ...saga, waiting: [...saga.waiting, id] });
    this.#changes++;
    return null;
  }

  /** A refused step needs no compensation, but the earlier ones do. A step with an unknown outcome needs it too. */
  protected after(saga: Saga, { step, outcome, error }: Progress): Saga {
    switch (outcome) {
      case 'done':
        return { ...saga, at: step + 1 };
      case 'refused':
        return { ...saga, at: step - 1, failure: error };
      case 'unknown':
        return { ...saga, failure: error };
      case 'undone':
        return { ...saga, at: step - 1 };
    }
  }

  #proceed(name: string, saga: Saga, answerLater: AnswerLater): void {
    const { steps, at, failure, waiting } = saga;
    const isOver = at < 0 || at >= steps.length;
    const mayRespond = this.mayRespond(saga, isOver);
    const response: Response = failure === null ? OK : { type: 'fail', error: failure };
    if (mayRespond) for (const id of waiting) answerLater(id, response);
    if (isOver) this.#end(name, response);
    else this.#open.set(name, mayRespond ? { ...saga, waiting: [] } : saga);
    this.#changes++;
  }

  #end(name: string, response: Response): void {
    this.#open.delete(name);
    this.#ended.set(name, response);
    const [oldest = name] = this.#ended.keys();
    if (this.#ended.size > endedKept) this.#ended.delete(oldest);
  }

  /** Whether clients get the saga's result now. */
  protected mayRespond(_saga: Saga, isOver: boolean): boolean {
    return isOver;
  }

  save(): Json {
    return [[...this.#open], [...this.#ended]] as unknown as Json;
  }

  restore(saved: Json): void {
    const [open, ended] = saved as unknown as readonly [[string, Saga][], [string, Response][]];
    this.#open = new Map(open);
    this.#ended = new Map(ended);
    this.#changes++;
  }
}

function isStep(step: unknown): boolean {
  if (!Array.isArray(step)) return false;
  const [service, item, amount] = step as readonly unknown[];
  return (
    services.some((name) => name === service) &&
    typeof item === 'string' &&
    Number.isSafeInteger(amount) &&
    Number(amount) > 0
  );
}
