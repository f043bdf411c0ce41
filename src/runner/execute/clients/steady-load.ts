/** The calls of the workload's generator, at the plan's rate. */

import { key as keyOf, uniform } from '../../../core/random.ts';
import type { Operation } from '../../../history/operation.ts';
import { beyondKeys } from '../../../workloads/beyond-keys.ts';
import type { Context, Generator, Step } from '../../../workloads/generator/generator.ts';
import { nothing } from '../../../workloads/generator/lift.ts';
import { nextDue } from '../../../workloads/generator/time.ts';
import type { What } from '../../../workloads/mix.ts';
import type { Run } from '../run.ts';
import { choosesCalls, drawsMax, withKey, type ClientLoad } from './requests.ts';
import { GeneratorSource } from './source.ts';
import type { ThreadChoice } from './thread-choice.ts';

/** A load that only has to show what is served needs no more, and a wait may last for minutes. */
const slowLoad = { intervalNs: 50e6, burst: 20 } as const;

export class SteadyLoad extends GeneratorSource implements ClientLoad {
  /** While it holds, the calls are as far apart as after `slowDown`. */
  isSpaced = (): boolean => false;
  readonly #run: Run;
  readonly #threads: ThreadChoice | undefined;
  /** The longest interval between two calls; 0 is as fast as possible. */
  readonly #spreadNs: number;
  readonly #seed: number;
  #steps = 0;
  /** When the rate allows the next call. A single call neither delays it nor brings it forward. */
  #dueNs: number | null = null;
  #slowFromNs = Infinity;
  #slowCalls = 0;
  #lastCallNs = 0;
  #key: string | undefined;
  #isExhausted = false;

  /** `rate` is in calls a second; 0 is as fast as possible. Without `threads`, any idle one gets the next call. */
  constructor(run: Run, generator: Generator, rate: number, threads?: ThreadChoice) {
    super(generator);
    this.#run = run;
    this.#threads = threads;
    this.#spreadNs = rate > 0 ? 2e9 / rate : 0;
    this.#seed = keyOf(run.plan.seed, 'rate');
  }

  async until(isOver: () => boolean, key?: string): Promise<void> {
    this.#key = key;
    await this.#run.clients.follow(this, isOver);
    this.#key = undefined;
  }

  during<Result>(work: () => Promise<Result>): Promise<Result | undefined> {
    return this.#run.clients.during(this, work);
  }

  /** Draws for each thread in turn, since some may only read. */
  draw(isWanted: (drawn: What) => boolean): What | null {
    const context = this.#run.clients.context();
    let rest = this.generator;
    for (let draws = 0; draws < drawsMax; draws++) {
      const step = rest.next({ ...context, free: [draws % context.threads.length] });
      if (step.kind === 'done') break;
      rest = step.rest ?? nothing;
      if (step.kind === 'pending') continue;
      const { type, process: _process, time: _time, ...call } = step.operation;
      if (type !== 'invoke' || !isWanted(call)) continue;
      this.generator = rest;
      return call;
    }
    return null;
  }

  hasEnded(): boolean {
    return this.#isExhausted || this.#run.clients.hasEnded();
  }

  /** Later calls use other keys than these, unless the workload has fixed ones. */
  retire(keys: ReadonlySet<string>): void {
    this.generator = beyondKeys(this.generator, this.#run.clients.context(), keys);
  }

  /** Limits the rate from this time on, unless only the load can repeat a call that has failed. */
  slowDown(fromMs: number): void {
    if (choosesCalls(this.#run)) this.#slowFromNs = Math.min(this.#slowFromNs, Math.round(1e6 * fromMs));
  }

  override next(context: Context): Step {
    const { clients, cutoff, history } = this.#run;
    if (clients.isQuiet() || cutoff.throttles(context.time / 1e6, history.callCount))
      return { kind: 'pending', rest: this.generator };
    const step = this.generator.next(this.#threads?.narrow(context) ?? context);
    this.#isExhausted = step.kind === 'done';
    if (step.kind !== 'operation') return step;
    const time = Math.max(
      step.operation.time,
      step.isUrgent === true ? 0 : (this.#dueNs ?? 0),
      this.#slowCalls > 0 ? this.#slowFromNs + (this.#slowCalls - slowLoad.burst) * slowLoad.intervalNs : 0,
      this.isSpaced() ? this.#lastCallNs + slowLoad.intervalNs : 0,
    );
    const operation = withKey(this.#run, step.operation, this.#key);
    return {
      kind: 'operation',
      operation: time === operation.time ? operation : { ...operation, time },
      rest: step.rest,
    };
  }

  override take(step: Exclude<Step, { kind: 'done' }>): void {
    super.take(step);
    if (step.kind !== 'operation') return;
    const { time } = step.operation;
    if (time >= this.#slowFromNs) this.#slowCalls++;
    if (this.#spreadNs === 0) return;
    this.#dueNs = nextDue(this.#dueNs ?? time, time, uniform(this.#seed, this.#steps++) * this.#spreadNs);
  }

  override update(context: Context, event: Operation): void {
    if (event.type === 'invoke') this.#lastCallNs = event.time;
    else this.#run.load.latestEndNs = event.time;
    this.#threads?.onEvent(event);
    super.update(context, event);
  }
}
