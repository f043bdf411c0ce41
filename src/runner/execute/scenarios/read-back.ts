/**
 * Interrupts a steady load for reads of the latest updates. After a crash, the next write to a register would hide that
 * the one before was lost. The same goes for the data of one version, after a change to the other.
 */

import type { Operation, Process } from '../../../history/operation.ts';
import type { Generator } from '../../../workloads/generator/generator.ts';
import { retryReads } from '../../../workloads/read-retries.ts';
import { keysOf } from '../../../workloads/reads.ts';
import type { WorkloadOptions } from '../../../workloads/workload.ts';
import { untilDecided } from '../ending/recovery.ts';
import { mayHideLoss } from '../evidence-keys.ts';
import type { Run } from '../run.ts';
import { beyondKeys } from '../../../workloads/beyond-keys.ts';

/** The keys of earlier updates have mostly been retired, so the final reads see their loss. */
const updatesMax = 20;
/** How many keys of earlier phases a phase reads. The final reads cover all of them. */
const retiredReadMax = 24;
/** The same at the end of a phase, in a run without a time limit. */
const phaseReadMax = 500;

export type ReadBack = ReturnType<typeof readBack>;

type During = (isDone: () => boolean) => Promise<unknown>;

/** The keys of the last `count` successful updates. */
function updatedKeys({ history, watchers }: Run, count: number): readonly string[] {
  const updates: Operation[] = [];
  const isUpdate = (one: Operation): boolean => one.type === 'ok' && watchers.replication.view.isUpdate(one);
  history.findLast((one) => isUpdate(one) && updates.unshift(one) === count);
  return [...new Set(updates.flatMap(keysOf))];
}

export function readBack(run: Run, options: WorkloadOptions) {
  const { writtenMs } = run.watchers.service.table;
  /** The reads that a scenario waits for, as they were before the first of them. */
  let request: Generator | null = null;
  /** `progress` is what is left of a request, and `readers` have one of its reads in flight. */
  const interrupt = (
    load: Generator,
    progress: { readonly of: Generator; readonly rest: Generator | null } | null,
    readers: readonly Process[],
  ): Generator => ({
    next(context) {
      const read = (progress?.of === request ? progress.rest : request)?.next(context);
      if (request !== null && read !== undefined && read.kind !== 'done') {
        const all = read.kind === 'operation' ? [...readers, read.operation.process] : readers;
        return { ...read, rest: interrupt(load, { of: request, rest: read.rest }, all) };
      }
      request = null;
      const step = load.next(context);
      return step.kind === 'done' || step.rest === null ? step : { ...step, rest: interrupt(step.rest, null, readers) };
    },
    update(context, event) {
      if (!readers.includes(event.process)) return interrupt(load.update(context, event), progress, readers);
      return interrupt(
        load,
        progress && { ...progress, rest: progress.rest?.update(context, event) ?? null },
        readers.filter((process) => process !== event.process || event.type === 'invoke'),
      );
    },
  });
  /** The keys of the earlier phases of an upgrade. */
  let retired: readonly string[] = [];
  const retiring = (load: Generator, known: readonly string[]): Generator => ({
    next(context) {
      const step = load.next(context);
      return step.kind === 'done' || step.rest === null ? step : { ...step, rest: retiring(step.rest, known) };
    },
    update(context, event) {
      const rest = load.update(context, event);
      return retiring(
        known === retired || !mayHideLoss(run) ? rest : beyondKeys(rest, context, new Set(retired)),
        retired,
      );
    },
  });
  const read = async (keys: readonly string[], during: During, retries = options): Promise<void> => {
    const reads = keys
      .flatMap((key) => run.underTest.workload.reads?.of(key, run.plan.seed) ?? [])
      .filter(({ f }) => run.cluster.clients?.methods.has(f) !== false);
    if (reads.length === 0) return;
    request = retryReads(retries, reads);
    await during(() => request === null);
    request = null;
  };
  return {
    /** The operations of `load`, except while there are such reads. */
    within: (load: Generator): Generator => interrupt(load, null, []),
    /** The operations of the workload, which moves on to other keys at each call of `retireKeys`. */
    withoutRetired: (load: Generator): Generator =>
      run.scenarios?.hasVersionPhases === true ? retiring(load, retired) : load,
    /** Calls `during`, and makes no other call until each of the latest keys has been read or that has ended. */
    run: (during: During): Promise<void> => read(mayHideLoss(run) ? updatedKeys(run, updatesMax) : [], during),
    retireKeys: (): void => void (retired = [...writtenMs.keys()]),
    /** The first key of the run, unless an update would repair it while it can't be read. */
    oldKey: (): string | undefined => (run.watchers.service.table.keys.has(retired[0] ?? '') ? undefined : retired[0]),
    /** The final reads of a phase. Half of the old keys stay unread while versions are mixed, since a read may repair its key. */
    readAll(during: During): Promise<void> {
      const isMixed = run.watchers.service.table.phase.name === 'mixed';
      const most = run.scenarios?.ending.mayOverrun === true ? phaseReadMax : retiredReadMax;
      const stride = Math.ceil(writtenMs.size / most);
      const keys = [...writtenMs.keys()].filter(
        (_, i) => i % (isMixed && i < retired.length ? 2 * stride : stride) === 0,
      );
      return read(keys, during, untilDecided(run, options));
    },
    /** Reads a sample of the retired keys. Each is read several times, since only some nodes may have lost it. */
    readRetired(leavesSome: boolean, during: During): Promise<void> {
      const stride = Math.ceil(retired.length / retiredReadMax) * (leavesSome ? 2 : 1);
      const sample = retired.filter((_, i) => i % stride === 0);
      return read(
        sample.flatMap((key) => run.plan.nodes.map(() => key)),
        during,
      );
    },
  };
}
