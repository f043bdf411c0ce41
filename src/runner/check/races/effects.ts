/**
 * Finds out whether responses show the effect of an update. If none does, a race of that update would pass whatever it
 * has done to the data.
 */

import { canonical } from '../../../core/json.ts';
import type { Response, Trial, TrialCall } from './calls.ts';
import { isRead, responseComparer, type SequentialOracle, type Witness } from './orders.ts';

/** For each operation of a run. An experiment costs one execution. */
const experimentsMax = { restored: 5, fresh: 2 };

export class Effects {
  /** By operation, whether some response has depended on it. */
  readonly observed = new Map<string, boolean>();
  readonly #experiments = new Map<string, number>();
  readonly #oracle: SequentialOracle;

  constructor(oracle: SequentialOracle) {
    this.#oracle = oracle;
  }

  /** Learns from a trial that has passed. Returns whether each of its racing updates has been observed by now. */
  async areObserved(trial: Trial, witness: Witness): Promise<boolean> {
    const { reference, promises } = this.#oracle;
    const isUpdate = (call: TrialCall): boolean =>
      call.response.kind === 'result' && !isRead(call) && promises.operations[call.f]?.atTheEnd !== true;
    const updates = new Set(witness.order.filter((call) => call.isRacing && isUpdate(call)).map(({ f }) => f));
    for (const f of updates) {
      if (this.observed.get(f) === true) continue;
      const experiments = this.#experiments.get(f) ?? 0;
      this.#experiments.set(f, experiments + 1);
      const mayExperiment = experiments < (reference.startsFresh ? experimentsMax.fresh : experimentsMax.restored);
      this.observed.set(
        f,
        this.#affectsItself(f, trial, witness) || (mayExperiment && (await this.#affectsOthers(f, trial, witness))),
      );
    }
    return [...updates].every((f) => this.observed.get(f) === true);
  }

  /** Whether the same call has got two different responses, as from a counter. */
  #affectsItself(f: string, trial: Trial, { order, execution: { key, responses } }: Witness): boolean {
    return order.some((call, i) => {
      if (call.f !== f) return false;
      const first = order.findIndex(
        (other) => other.f === f && other.user === call.user && canonical(other.args) === canonical(call.args),
      );
      const compare = this.#comparer(trial, key, key);
      return first < i && compare(call, responses[first] as Response, responses[i] as Response)?.length !== 0;
    });
  }

  /** Whether the other calls get different responses without this operation. */
  async #affectsOthers(f: string, trial: Trial, { order, execution }: Witness): Promise<boolean> {
    if (order.slice(order.findIndex((call) => call.f === f)).every((call) => call.f === f)) return false;
    const others = order.filter((call) => call.f !== f);
    const without = await this.#oracle.reference.execute(others);
    const compare = this.#comparer(trial, execution.key, without.key);
    return others.some((call, i) => {
      const response = execution.responses[order.indexOf(call)] as Response;
      return compare(call, response, without.responses[i] as Response)?.length !== 0;
    });
  }

  /** What an experiment ignores is not part of a verdict, so it is not reported. */
  #comparer(trial: Trial, ...keys: readonly [string, string]) {
    return responseComparer(trial, { noise: { rules: this.#oracle.noise.rules, used: new Map() }, keys });
  }
}
