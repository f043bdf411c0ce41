/**
 * Interrupts a steady load for reads of the latest updates. After a crash, the next write to a register would hide that
 * the one before was lost.
 */

import type { Process } from '../../../history/operation.ts';
import type { Generator } from '../../../workloads/generator/generator.ts';
import { retryReads } from '../../../workloads/read-retries.ts';
import { keysOf } from '../../../workloads/reads.ts';
import type { WorkloadOptions } from '../../../workloads/workload.ts';
import type { Run } from '../run.ts';

/** The keys of earlier updates have mostly been retired, so the final reads see their loss. */
const updatesMax = 20;

export type ReadBack = ReturnType<typeof readBack>;

function latestReads({ plan, subject, cluster, can, notes }: Run) {
  const { reads } = subject.workload;
  // The invariants of a protocol show such a loss.
  if (!can.runPrograms || reads === undefined || reads.showsAllUpdates === true) return [];
  const updates = notes.log.history.filter((one) => one.type === 'ok' && notes.replication.view.isUpdate(one));
  return [...new Set(updates.slice(-updatesMax).flatMap(keysOf))]
    .flatMap((key) => reads.of(key, plan.seed) ?? [])
    .filter(({ f }) => cluster.clients?.methods.has(f) !== false);
}

export function readBack(run: Run, options: WorkloadOptions) {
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
  return {
    /** The operations of `load`, except while there are such reads. */
    within: (load: Generator): Generator => interrupt(load, null, []),
    /** Calls `during`, and makes no other call until each key has been read or that has ended. */
    async run(during: (isDone: () => boolean) => Promise<unknown>): Promise<void> {
      const reads = latestReads(run);
      if (reads.length === 0) return;
      request = retryReads(options, reads);
      await during(() => request === null);
      request = null;
    },
  };
}
