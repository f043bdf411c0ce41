/**
 * Interrupts a steady load for reads of the latest updates. After a crash, the next write to a register would hide that
 * the one before was lost. The same goes for the data of one version, after a change to the other.
 */

import type { Operation } from '../../../history/operation.ts';
import { retryReads } from '../../../workloads/read-retries.ts';
import { keysOf } from '../../../workloads/reads.ts';
import type { WorkloadOptions } from '../../../workloads/workload.ts';
import { GeneratorSource } from '../clients/source.ts';
import type { SteadyLoad } from '../clients/steady-load.ts';
import { untilDecided } from '../ending/recovery.ts';
import { mayHideLoss } from '../evidence-keys.ts';
import type { Run } from '../run.ts';

/** The keys of earlier updates have mostly been retired, so the final reads see their loss. */
const updatesMax = 20;
/** How many keys of earlier phases a phase reads. The final reads cover all of them. */
const retiredReadMax = 24;
/** The same at the end of a phase, in a run without a time limit. */
const phaseReadMax = 500;

/** What a scenario does while keys are read. The reads end with it. */
type Meanwhile = (areRead: () => boolean) => Promise<unknown>;

export class ReadBack {
  readonly #run: Run;
  readonly #load: SteadyLoad;
  readonly #options: WorkloadOptions;
  /** The keys of the earlier phases of an upgrade. */
  #retired: readonly string[] = [];

  constructor(run: Run, load: SteadyLoad, options: WorkloadOptions) {
    this.#run = run;
    this.#load = load;
    this.#options = options;
  }

  /** Reads the keys of the last successful updates, if later ones could hide their loss. */
  async readLatest(meanwhile: Meanwhile): Promise<void> {
    const { history, watchers } = this.#run;
    if (!mayHideLoss(this.#run)) return;
    const updates: Operation[] = [];
    const isUpdate = (one: Operation): boolean => one.type === 'ok' && watchers.replication.view.isUpdate(one);
    history.findLast((one) => isUpdate(one) && updates.unshift(one) === updatesMax);
    await this.#read([...new Set(updates.flatMap(keysOf))], meanwhile, this.#options);
  }

  /** The load moves on from the keys that it has written. */
  retireKeys(): void {
    this.#retired = this.#writtenKeys();
    if (mayHideLoss(this.#run)) this.#load.retire(new Set(this.#retired));
  }

  /** The first key of the run, unless an update would repair it while it can't be read. */
  oldKey(): string | undefined {
    const [key] = this.#retired;
    return this.#run.watchers.service.table.keys.has(key ?? '') ? undefined : key;
  }

  /** The final reads of a phase. Half of the old keys stay unread while versions are mixed, since a read may repair its key. */
  readAll(meanwhile: Meanwhile): Promise<void> {
    const { watchers, scenarios } = this.#run;
    const written = this.#writtenKeys();
    const isMixed = watchers.service.table.phase.name === 'mixed';
    const stride = Math.ceil(written.length / (scenarios?.ending.mayOverrun === true ? phaseReadMax : retiredReadMax));
    const keys = written.filter((_, i) => i % (isMixed && i < this.#retired.length ? 2 * stride : stride) === 0);
    return this.#read(keys, meanwhile, untilDecided(this.#run, this.#options));
  }

  /** Reads a sample of the retired keys. Each is read several times, since only some nodes may have lost it. */
  readRetired(leavesSome: boolean, meanwhile: Meanwhile): Promise<void> {
    const stride = Math.ceil(this.#retired.length / retiredReadMax) * (leavesSome ? 2 : 1);
    const sample = this.#retired.filter((_, i) => i % stride === 0);
    const keys = sample.flatMap((key) => this.#run.plan.nodes.map(() => key));
    return this.#read(keys, meanwhile, this.#options);
  }

  #writtenKeys(): readonly string[] {
    return [...this.#run.watchers.service.table.writtenMs.keys()];
  }

  async #read(keys: readonly string[], meanwhile: Meanwhile, retries: WorkloadOptions): Promise<void> {
    const { underTest, plan, cluster, clients } = this.#run;
    const reads = keys
      .flatMap((key) => underTest.workload.reads?.of(key, plan.seed) ?? [])
      .filter(({ f }) => cluster.clients?.methods.has(f) !== false);
    if (reads.length === 0) return;
    await clients.paused(() => clients.during(new GeneratorSource(retryReads(retries, reads)), meanwhile));
  }
}
