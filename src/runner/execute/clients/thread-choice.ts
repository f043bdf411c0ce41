/**
 * Gives most calls of a load to the nodes that serve, as an application with a list of hosts does. The clients of a standby
 * still call now and then, since a former primary that goes on serving is the bug to find.
 */

import type { Operation } from '../../../history/operation.ts';
import type { Context } from '../../../workloads/generator/generator.ts';
import type { Run } from '../run.ts';
import { drawnPart } from '../../../store/plan.ts';

/** A node refuses once it has served none of this many calls in a row, while another has served an update. */
const refusalsNeeded = 3;
/** Its client then rests for the time of this many of its calls, and at least this long. */
const rest = { calls: 5, leastMs: 300 } as const;

/** Whether the call has failed at a node that leaves such calls to others. */
export function isRefusedByStandby({ watchers }: Run, { type, node = '', ...call }: Operation): boolean {
  const { table, standbys } = watchers.service;
  const isUpdate = table.isUpdate(call);
  // A node that has to serve keeps its calls, which show what it refuses.
  if (type !== 'fail' || !standbys.mayBeStandby(node, isUpdate)) return false;
  const row = (isUpdate ? table.updatesByNode : table.nodes).get(node);
  return table.updates.servedAtMs > (row?.attempts.at(-refusalsNeeded)?.atMs ?? Infinity);
}

export class ThreadChoice {
  readonly restMs: number;
  readonly #run: Run;
  /** By thread, until when it gets no call. */
  readonly #restsUntilNs = new Map<number, number>();
  readonly #reserved = new Set<number>();
  /** The threads from the number of nodes up to this one are spare. */
  readonly #firstAfterSpare: number;
  #nemesisOperations = 0;

  /** `rate` is that of the load. */
  constructor(run: Run, rate: number) {
    this.#run = run;
    const { spareThreads = 0 } = drawnPart(run.plan);
    this.#firstAfterSpare = run.plan.nodes.length + spareThreads;
    const callEveryMs = rate > 0 ? (1000 * (run.plan.concurrency - spareThreads)) / rate : 0;
    this.restMs = Math.max(rest.leastMs, rest.calls * callEveryMs);
  }

  onEvent(event: Operation): void {
    if (event.type === 'fail' && isRefusedByStandby(this.#run, event))
      this.#restsUntilNs.set(Number(event.process) % this.#run.plan.concurrency, event.time + 1e6 * this.restMs);
  }

  /** Keeps the load from a thread until the result is called, so that it is idle for a single call. */
  reserve(thread: number): () => void {
    this.#reserved.add(thread);
    return () => void this.#reserved.delete(thread);
  }

  /** The context without the idle threads that the load has to leave alone. */
  narrow(context: Context): Context {
    const { length } = this.#run.history.nemesis;
    // A fault may turn any standby into the primary.
    if (length > this.#nemesisOperations) this.#restsUntilNs.clear();
    this.#nemesisOperations = length;
    const mayCall = (thread: number): boolean =>
      !this.#reserved.has(thread) && (this.#restsUntilNs.get(thread) ?? 0) <= context.time && this.#isInUse(thread);
    return { ...context, free: context.free.filter((thread) => mayCall(Number(thread))) };
  }

  /** The spare threads of a node that serves take the place of those that standbys have refused since the last fault. */
  #isInUse(thread: number): boolean {
    const { plan, watchers } = this.#run;
    const { length } = plan.nodes;
    if (thread < length || thread >= this.#firstAfterSpare) return true;
    return (
      this.#restsUntilNs.size > 0 && watchers.service.table.updates.last?.call.node === plan.nodes[thread % length]
    );
  }
}
