/**
 * Writes some keys while a fault begins, and then leaves them alone. At a low rate, a fault would seldom meet an update in flight,
 * and the next write to a register would hide that the one before was lost, or that a refused one took effect.
 */

import { random } from '../../core/random.ts';
import type { Operation } from '../../history/operation.ts';
import type { What } from '../../workloads/mix.ts';
import { isForegroundUpdate, serversOf, startAt, type ClientLoad } from './clients/requests.ts';
import type { Run } from './run.ts';

/** Each key costs a final read, so their number grows more slowly than the run. */
const keysMax = (calls: number): number => 4 * Math.sqrt(calls);
/** The fault follows the first response within `spreadMs`, so that it meets the updates at any of their steps. */
const burst = { callsPerNode: 24, firstResponseMs: 300, spreadMs: 10 } as const;
/** A sync may take a tenth of a millisecond. */
const writeWait = { pollMs: 0.125, forEachCountMs: 30 } as const;
/** Without an update in this time, the fault may be meant for an election, and must not wait. */
const servingWithinMs = 1000;

/** Whether an update can hide the loss of an earlier one. The invariants of a protocol show such a loss anyway. */
export const mayHideLoss = ({ supports, underTest: { workload } }: Run): boolean =>
  supports.runPrograms && workload.reads !== undefined && workload.reads.showsAllUpdates !== true;

export class EvidenceKeys {
  readonly #run: Run;
  readonly #retired = new Set<string>();
  #isHealed = false;
  #bursts = 0;

  constructor(run: Run) {
    this.#run = run;
  }

  /** Whether the load has to go on with another key. After the faults it overwrites nothing that the final reads have yet to see. */
  readonly isRetired = (key: string): boolean => {
    const { history, watchers } = this.#run;
    const { keys, service } = watchers;
    const last = history.nemesis.at(-1);
    if (!this.#isHealed && service.timeline.hadFaults && last?.f === 'heal') {
      this.#isHealed = true;
      for (const used of keys.used) this.#retired.add(used);
    }
    return this.#retired.has(key);
  };

  /** Keeps one update in flight at each server while `begin` starts a fault. */
  async writeAround<Result>(load: ClientLoad, kind: string, begin: () => Promise<Result>): Promise<Result> {
    const { history, watchers, cluster, clients, time, plan, abort } = this.#run;
    const { table } = watchers.service;
    if (table.updates.servedAtMs < time.nowMs() - servingWithinMs) return begin();
    const call = (drawn: What): boolean => isForegroundUpdate(this.#run, drawn);
    const latest = new Map<string | undefined, Operation>();
    const state = { hasResponse: false, hasBegun: false };
    const keepWriting = async (node: string): Promise<void> => {
      for (let calls = 0; calls < burst.callsPerNode; calls++) {
        const update = await startAt(this.#run, load, { node, call, isByFirstClient: true }, () => state.hasBegun);
        if (update === null) return;
        latest.set(node, update.invocation);
        await clients.ended([update]);
        if (update.completion?.type !== 'ok') return;
        state.hasResponse = true;
        clients.wake();
      }
    };
    for (const node of serversOf(this.#run)) keepWriting(node).catch(abort.fail);
    await clients.until(() => state.hasResponse, burst.firstResponseMs);
    const spreadUs = random(plan.seed, 'burst', this.#bursts++).int(1000 * burst.spreadMs);
    await cluster.clock.sleep(spreadUs / 1000);
    if (kind === 'power') await untilWriting(this.#run);
    const acknowledged = table.updates.last?.call;
    try {
      return await begin();
    } finally {
      state.hasBegun = true;
      for (const { key } of [...latest.values(), ...(acknowledged ? [acknowledged] : [])])
        if (key !== undefined && this.#retired.size < keysMax(history.callCount)) this.#retired.add(key);
    }
  }
}

/** Only a cut between a write and its sync can tear a record, and replicas repair one torn log. So it waits for most servers to write. */
async function untilWriting(run: Run): Promise<void> {
  const { faults, clock } = run.cluster;
  const servers = serversOf(run);
  if (faults.unsynced === undefined) return;
  for (let wanted = servers.length; wanted > 0; wanted--)
    for (let ms = 0; ms < writeWait.forEachCountMs; ms += writeWait.pollMs) {
      const disks = await Promise.all(servers.map(async (node) => faults.unsynced?.(node)));
      if (disks.filter((disk) => disk !== undefined && disk.bytes > 0).length >= wanted) return;
      await clock.sleep(writeWait.pollMs);
    }
}
