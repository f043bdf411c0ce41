/** Sagas with one known bug each. */

import type { Mutant, Request, RequestId } from '../../../src/definitions/protocol.ts';
import type { Nested } from '../../parts/nest.ts';
import { Orchestrator, type Progress, type Saga } from './orchestrator.ts';
import { creating, Sagas } from './saga.ts';
import { Service, type Done, type Stock } from './service.ts';

class NoTakeover extends Sagas {
  readonly #own = new Set<unknown>();

  protected override take(id: RequestId, request: Request): void {
    if (request.f === 'saga') this.#own.add(request.key);
    super.take(id, request);
  }

  protected override goesOnWith(saga: string): boolean {
    return this.#own.has(saga);
  }
}

class CallsWithoutName extends Sagas {
  protected override callOf(saga: string, step: number): string {
    return `${super.callOf(saga, step)}/${this.env.self}`;
  }
}

class UnknownNotCompensated extends Orchestrator {
  protected override after(saga: Saga, progress: Progress): Saga {
    return super.after(saga, progress.outcome === 'unknown' ? { ...progress, outcome: 'refused' } : progress);
  }
}

class SilentCompensation extends Sagas {
  protected override mayGiveUp(): boolean {
    return true;
  }
}

class RestNotCompensated extends Orchestrator {
  protected override after(saga: Saga, progress: Progress): Saga {
    const after = super.after(saga, progress);
    return progress.outcome === 'undone' && progress.error !== '' ? { ...after, at: -1 } : after;
  }
}

class FirstStepFirst extends Orchestrator {
  protected override after(saga: Saga, progress: Progress): Saga {
    const { at, failure } = super.after(saga, progress);
    if (failure === null) return { ...saga, at };
    if (saga.failure !== null) return { ...saga, at: saga.at + 1 };
    return { ...saga, failure, steps: saga.steps.slice(0, at + 1), at: 0 };
  }
}

class RespondsTooSoon extends Orchestrator {
  protected override mayRespond({ failure }: Saga, isOver: boolean): boolean {
    return isOver || failure !== null;
  }
}

class NoMark extends Service {
  protected override giveBack(stock: Stock, call: string): Done {
    return stock.calls[call] === undefined ? { stock, response: { type: 'ok' } } : super.giveBack(stock, call);
  }
}

class RefusalForgotten extends Service {
  protected override take(stock: Stock, call: string, amount: number): Done {
    const done = super.take(stock, call, amount);
    return done.response.type === 'ok' ? done : { ...done, stock };
  }
}

class GivenBackTwice extends Service {
  readonly #taken = new Map<string, number>();

  protected override take(stock: Stock, call: string, amount: number): Done {
    const done = super.take(stock, call, amount);
    if (done.stock !== stock) this.#taken.set(call, done.stock.calls[call] ?? 0);
    return done;
  }

  protected override giveBack(stock: Stock, call: string): Done {
    const { stock: after, response } = super.giveBack(stock, call);
    return { stock: { ...after, left: stock.left + (this.#taken.get(call) ?? 0) }, response };
  }
}

const paper = 'Garcia-Molina and Salem, Sagas (1987)';
const sketch = 'a common sketch of an orchestrator, whose compensations run until one of them fails';
const inTheEnd = { faults: ['kill', 'partition', 'packet'], killedBy: 'all-or-compensated' } as const;

export const mutants: readonly Mutant<Nested>[] = [
  {
    name: 'nobody-takes-over',
    broken: 'A new leader does not continue the sagas of its predecessor.',
    source: `${paper}, section 5: the log of the saga execution component`,
    ...inTheEnd,
    create: creating(NoTakeover),
  },
  {
    name: 'calls-without-name',
    broken: "A call's id depends on the replica that makes it, so after a failover its service executes it twice.",
    source: 'Helland, Life beyond distributed transactions (2007), on messages that are sent again',
    ...inTheEnd,
    create: creating(CallsWithoutName),
  },
  {
    name: 'unknown-not-compensated',
    broken: 'A step that timed out is treated as not done, and is not compensated.',
    source: sketch,
    ...inTheEnd,
    killedBy: 'invariants',
    create: creating(Sagas, { Orchestrator: UnknownNotCompensated }),
  },
  {
    name: 'rest-not-compensated',
    broken: 'A compensation that times out ends the saga, and the remaining steps are not compensated.',
    source: sketch,
    ...inTheEnd,
    create: creating(SilentCompensation, { Orchestrator: RestNotCompensated }),
  },
  {
    name: 'first-step-first',
    broken: 'Steps are compensated in the order in which they were done.',
    source: `${paper}, section 2`,
    faults: [],
    killedBy: 'invariants',
    create: creating(Sagas, { Orchestrator: FirstStepFirst }),
  },
  {
    name: 'told-too-soon',
    broken: 'Clients get the answer `fail` before the steps of the saga are compensated.',
    source: `${paper}, section 2: the saga is over after its last compensation`,
    faults: [],
    killedBy: 'all-or-compensated',
    create: creating(Sagas, { Orchestrator: RespondsTooSoon }),
  },
  {
    name: 'no-mark',
    broken: 'A compensation that overtakes its step leaves no mark, and the step is done after it.',
    source: 'Pardon and Pautasso, Atomic distributed transactions: a RESTful design (2014), on late requests',
    ...inTheEnd,
    killedBy: 'invariants',
    create: creating(Sagas, { Service: NoMark }),
  },
  {
    name: 'refusal-forgotten',
    broken: 'A service forgets that it refused a call, and executes a duplicate of it.',
    source: 'Helland (2007)',
    ...inTheEnd,
    killedBy: 'invariants',
    create: creating(Sagas, { Service: RefusalForgotten }),
  },
  {
    name: 'given-back-twice',
    broken: 'A duplicated compensation returns the units twice.',
    source: `${paper}, section 4: compensations are repeated after a crash`,
    ...inTheEnd,
    create: creating(Sagas, { Service: GivenBackTwice }),
  },
];
