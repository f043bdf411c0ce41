/** The clients of a run after its final reads, whether its load was steady or a run of trials directed it. */

import type { Generator } from '../../../workloads/generator/generator.ts';
import { clients } from '../../../workloads/generator/index.ts';
import type { WorkloadOptions } from '../../../workloads/workload.ts';
import type { Run } from '../run.ts';
import type { Caller } from './caller.ts';
import { finalRetries, beginFinalPhase, finalCalls, type FinalCalls } from './final-phase.ts';

interface Means {
  /** Runs a generator to its end. */
  readonly follow: (generator: Generator) => Promise<void>;
  /** Makes the calls of `work`, and no others. */
  readonly withCaller: (work: (caller: Caller) => Promise<void>) => Promise<void>;
  readonly options: WorkloadOptions;
}

export class FinalClients {
  readonly options: WorkloadOptions;
  readonly withCaller: Means['withCaller'];
  readonly #run: Run;
  readonly #follow: Means['follow'];
  #firstReads: FinalCalls | undefined;

  constructor(run: Run, { follow, withCaller, options }: Means) {
    this.#run = run;
    this.#follow = follow;
    this.withCaller = withCaller;
    this.options = options;
  }

  /** What the first final reads were. Ask before any further call is made. */
  firstReads(): FinalCalls {
    return (this.#firstReads ??= finalCalls(this.#run));
  }

  /** Runs a generator to its end, unless the run was aborted. */
  async call(generator: Generator | null): Promise<void> {
    if (generator !== null && !this.#run.abort.signal.aborted) await this.#follow(clients(generator));
  }

  /** Repeats the workload's final reads for these keys, and retries those that fail. */
  async readAgain(keys: readonly string[]): Promise<void> {
    const run = this.#run;
    const lost = run.plan.nodes.filter((node) => run.faults.target.state(node).status === 'lost');
    await this.call(beginFinalPhase(run, { ...this.options, lost, isAfterRestart: true }, keys));
    await this.call(finalRetries(run, this.options));
  }
}
