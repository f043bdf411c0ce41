/** Makes single calls beside a steady load, and pauses or slows that load. */

import type { Operation, Process } from '../../../history/operation.ts';
import type { Context, Generator, Step } from '../../../workloads/generator/generator.ts';
import { stagger } from '../../../workloads/generator/index.ts';
import { nothing, withRest } from '../../../workloads/generator/lift.ts';
import type { What } from '../../../workloads/mix.ts';
import type { Run } from '../run.ts';
import { aimed, choosesCalls, drawsMax, withKey, type Caller, type CallRequest } from './caller.ts';

const pollMs = 20;
/** A load that only has to show what is served needs no more, and a wait may last for minutes. */
const slowLoad = { callsPerMs: 0.02, burst: 20 } as const;

interface Pending extends CallRequest {
  readonly resolve: (completion: Operation | null) => void;
  /** See `repeat`. */
  readonly onEvent?: (event: Operation) => boolean;
}

export class SteadyCaller implements Caller {
  readonly #run: Run;
  /** Calls a second; 0 is as fast as possible. */
  readonly #rate: number;
  /** The load as it was after the latest event, without its pacing. */
  #latest: Generator;
  #waiting: readonly Pending[] = [];
  readonly #inFlight = new Map<Process, Pending>();
  #started = 0;
  /** The time of the load's next call, or of its latest one. */
  #loadDueNs = 0;
  #pauses = 0;
  #loading: { readonly key: string | undefined } | null = null;
  #slowSince: { readonly atMs: number; readonly calls: number } | null = null;
  #isSpaced = false;
  #lastCallNs = 0;
  #isExhausted = false;
  #isRepeating = false;

  constructor(run: Run, load: Generator, rate: number) {
    this.#run = run;
    this.#latest = load;
    this.#rate = rate;
    run.abort.signal.addEventListener('abort', () => this.#cancelAll(), { once: true });
  }

  /** The load from where it has stopped, with the requested calls. */
  generator(): Generator {
    return this.#beside(this.#paced(this.#latest));
  }

  call(request: CallRequest): Promise<Operation | null> {
    if (this.hasEnded()) return Promise.resolve(null);
    return new Promise((resolve) => (this.#waiting = [...this.#waiting, { ...request, resolve }]));
  }

  /**
   * Makes the call again at the instant of each completion for which `onEvent` returns true. Only the first client of the
   * node makes it, since another may be the node's only reader.
   */
  repeat(request: CallRequest, onEvent: (event: Operation) => boolean): void {
    this.#isRepeating = true;
    this.#waiting = [...this.#waiting, { ...request, onEvent, resolve: () => undefined }];
  }

  stopRepeating(): void {
    this.#isRepeating = false;
    this.#waiting = this.#waiting.filter(({ onEvent }) => onEvent === undefined);
  }

  async load(isOver: () => boolean, key?: string): Promise<void> {
    this.#loading = { key };
    while (!this.hasEnded() && !isOver()) await this.#run.cluster.clock.sleep(pollMs);
    this.#loading = null;
  }

  async alone<Result>(work: () => Promise<Result>): Promise<Result> {
    this.#pauses++;
    try {
      return await work();
    } finally {
      this.#pauses--;
    }
  }

  hasEnded(): boolean {
    return this.#isExhausted || this.#run.abort.signal.aborted;
  }

  /** Limits the rate of the load for the rest of the run, unless only the load can repeat a call that has failed. */
  slowDown(): void {
    if (!choosesCalls(this.#run)) return;
    const { time, history } = this.#run;
    this.#slowSince ??= { atMs: time.nowMs(), calls: history.callCount - this.#started };
  }

  /** Keeps the calls of the load as far apart as after `slowDown`, or ends that. It needs no polls between the calls. */
  spaceCalls(isSpaced: boolean): void {
    this.#isSpaced = isSpaced && choosesCalls(this.#run);
  }

  #isLoadDue(): boolean {
    if (this.#pauses > 0 && this.#loading === null) return false;
    if (this.#slowSince === null) return true;
    const { time, history } = this.#run;
    const calls = history.callCount - this.#started - this.#slowSince.calls;
    return calls < slowLoad.burst + slowLoad.callsPerMs * (time.nowMs() - this.#slowSince.atMs);
  }

  #cancelAll(): void {
    for (const { resolve } of [...this.#waiting, ...this.#inFlight.values()]) resolve(null);
    this.#waiting = [];
  }

  /** A requested call neither delays the load nor brings its next call forward. */
  #paced(load: Generator): Generator {
    const tracked = notBefore(this.#loadDueNs, this.#tracked(load));
    return this.#rate > 0 ? stagger(1 / this.#rate, tracked, { salt: this.#started }) : tracked;
  }

  #tracked(load: Generator): Generator {
    return {
      next: (context) => continued(load.next(context), (rest) => this.#tracked(rest)),
      update: (context, event) => this.#tracked((this.#latest = load.update(context, event))),
    };
  }

  /** `offered` is the request whose call the interpreter is about to invoke. */
  #beside(paced: Generator, offered?: Pending): Generator {
    const self: Generator = {
      next: (context) => {
        const requested = this.#waiting.length === 0 ? null : this.#requested(context);
        if (requested !== null) return requested;
        if (!this.#isLoadDue()) return { kind: 'pending', rest: self };
        const due = paced.next(context);
        const step = this.#isSpaced ? delayed(due, this.#lastCallNs + 1e6 / slowLoad.callsPerMs) : due;
        if (step.kind === 'done') {
          this.#isExhausted = true;
          this.#cancelAll();
        }
        if (step.kind === 'operation') this.#loadDueNs = step.operation.time;
        const key = this.#loading?.key;
        const redirected =
          key !== undefined && step.kind === 'operation'
            ? { ...step, operation: withKey(this.#run, step.operation, key) }
            : step;
        return continued(redirected, (rest) => this.#beside(rest));
      },
      update: (context, event) => {
        if (event.type === 'invoke') this.#lastCallNs = event.time;
        if (offered !== undefined) {
          this.#started++;
          this.#waiting = this.#waiting.filter((one) => one !== offered);
          this.#inFlight.set(event.process, offered);
          offered.onEvent?.(event);
        } else if (this.#inFlight.size > 0 && event.type !== 'invoke') this.#onCompletion(event);
        return this.#beside(paced.update(context, event));
      },
    };
    return self;
  }

  #onCompletion(completion: Operation): void {
    const request = this.#inFlight.get(completion.process);
    this.#inFlight.delete(completion.process);
    request?.resolve(completion);
    if (request?.onEvent?.(completion) === true && this.#isRepeating) this.#waiting = [...this.#waiting, request];
  }

  /** Null if no request has an idle client. */
  #requested(context: Context): Step | null {
    const { nodes } = this.#run.plan;
    for (const request of this.#waiting) {
      const positionOf = (one: number): number => (request.onEvent === undefined ? one % nodes.length : one);
      const thread = context.free.find((one) => one !== 'nemesis' && nodes[positionOf(one)] === request.node);
      if (thread === undefined) continue;
      const { call, isNewSession } = request;
      const drawn = typeof call === 'function' ? draw(this.#latest, context, call) : { call, rest: this.#latest };
      if (drawn === null) {
        this.#waiting = this.#waiting.filter((one) => one !== request);
        request.resolve(null);
        continue;
      }
      const operation = {
        ...aimed(this.#run, drawn.call, request),
        ...(isNewSession && { isNewSession }),
        type: 'invoke',
        process: context.processOf(thread),
        time: context.time,
      } as const;
      return { kind: 'operation', operation, rest: this.#beside(this.#paced(drawn.rest), request) };
    }
    return null;
  }
}

function continued(step: Step, wrap: (rest: Generator) => Generator): Step {
  if (step.kind === 'done') return step;
  return step.kind === 'pending'
    ? { kind: 'pending', rest: wrap(step.rest) }
    : withRest(step, wrap(step.rest ?? nothing));
}

const delayed = (step: Step, timeNs: number): Step =>
  step.kind === 'operation'
    ? { ...step, operation: { ...step.operation, time: Math.max(timeNs, step.operation.time) } }
    : step;

/** Delays the first operation. */
const notBefore = (timeNs: number, load: Generator): Generator => ({
  next(context) {
    const step = load.next(context);
    if (step.kind !== 'operation') return continued(step, (rest) => notBefore(timeNs, rest));
    return delayed(step, timeNs);
  },
  update: (context, event) => notBefore(timeNs, load.update(context, event)),
});

/** Draws for each thread in turn, since some may only read. */
function draw(load: Generator, context: Context, isWanted: (drawn: What) => boolean) {
  const { threads } = context;
  let rest = load;
  for (let draws = 0; draws < drawsMax; draws++) {
    const step = rest.next({ ...context, free: [threads[draws % threads.length] ?? 0] });
    if (step.kind === 'done') break;
    rest = step.rest ?? nothing;
    if (step.kind === 'pending') continue;
    const { type, process: _process, time: _time, ...call } = step.operation;
    if (type === 'invoke' && isWanted(call)) return { call, rest };
  }
  return null;
}
