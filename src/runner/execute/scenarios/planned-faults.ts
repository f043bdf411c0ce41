/** Injects the faults that scenarios choose by kind, and keeps track of the kinds that have had an effect. */

import type { FaultPlan, Release } from '../../../../nemesis/fault.ts';
import { SkewCoverage } from '../../../../nemesis/scenarios/skew-coverage.ts';
import type { Json } from '../../../core/json.ts';
import { isInOutage } from '../../check/service.ts';
import type { Run } from '../run.ts';
import type { LoadRows } from '../clients/load-rows.ts';
import { baseName } from '../../../history/nemesis-record.ts';

/** Under other faults, a measurement of these waits for seconds and proves little. Once one has had an effect, they are only sampled there. */
const slowToMeasure = ['partition', 'packet', 'pause', 'clock', 'membership'];

export class PlannedFaults {
  /** The kinds that have had an effect outside an outage. */
  readonly tested = new Set<string>();
  readonly skew: SkewCoverage;
  readonly #run: Run;
  readonly #rows: LoadRows | undefined;
  /** The kinds that have had an effect. */
  readonly #effective = new Set<string>();
  #isComposing = false;
  #mayWait = true;

  constructor(run: Run, rows?: LoadRows) {
    this.#run = run;
    this.#rows = rows;
    this.skew = new SkewCoverage(run.time.nowMs);
  }

  async inject(kind: string, plan: FaultPlan): Promise<{ readonly done: Json; readonly release: Release }> {
    const { faults, time } = this.#run;
    const nowNs = (): number => Math.round(time.nowMs() * 1e6);
    const isInHurry = !this.#mayWait || (this.#isComposing && this.#effective.has(kind));
    const fromNs = nowNs();
    const { done, end } = await faults.nemesis.inject({
      kind,
      plan,
      isOnlySampled: isInHurry && slowToMeasure.includes(kind),
    });
    const onEnd = this.skew.onFault(kind, plan);
    const beforeEnd = this.#rows?.watchFault(baseName(kind));
    const release = async (): Promise<void> => {
      await beforeEnd?.();
      const toNs = nowNs();
      onEnd();
      if ((await end())?.effect !== 'observed') return;
      this.#effective.add(kind);
      if (!this.tested.has(kind) && !isInOutage(this.#run, fromNs, toNs)) this.tested.add(kind);
    };
    return { done, release };
  }

  /** See `Injector`. */
  withoutWaiting(work: () => Promise<void>): Promise<void> {
    this.#mayWait = false;
    return work().finally(() => (this.#mayWait = true));
  }

  /** From now on, faults overlap. */
  onComposing(): void {
    this.#isComposing = true;
  }
}
