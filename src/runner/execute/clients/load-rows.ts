/** Makes the calls of [the table of loads](../../../../nemesis/scenarios/loads.ts) beside a steady load. */

import type { LoadRow } from '../../../../nemesis/scenarios/loads.ts';
import type { NodeId } from '../../../definitions/protocol.ts';
import { drawnPart } from '../../../store/plan.ts';
import type { What } from '../../../workloads/mix.ts';
import { keysOf } from '../../../workloads/reads.ts';
import type { Run } from '../run.ts';
import { isForeground, readOf, serversOf, startAt, type ClientLoad, type CallRequest } from './requests.ts';
import { isRefusedByStandby, type ThreadChoice } from './thread-choice.ts';
import type { Call } from './threads.ts';
import { waitsForMs } from './waiting-read.ts';

/**
 * The bursts of a run have this many updates for each second of its faults, and this share of their time, so that a slow
 * server gets fewer. Reads and refused calls may make up the rest of `callsPerUpdate`.
 */
const bursts = { updatesPerS: 50, updatesMax: 2000, timeShare: 0.1, callsPerUpdate: 2, afterFailureMs: 5 } as const;
/** A node that starts gets at most this many waiting reads in a row, which try ever less often. */
const waitingReads = { count: 15, retryMsMax: 16 } as const;
/** The time for a read to reach a node before its fault ends. */
const arrivalMs = 5;

export class LoadRows {
  readonly #run: Run;
  readonly #load: ClientLoad;
  readonly #threads: ThreadChoice;
  readonly #rows: readonly string[];
  /** What is left for bursts. */
  readonly #budget: { updates: number; ms: number };
  #isOver = false;

  constructor(run: Run, load: ClientLoad, threads: ThreadChoice) {
    const { loads = [], reactive: { untilMs } = { untilMs: 0 } } = drawnPart(run.plan);
    this.#run = run;
    this.#load = load;
    this.#threads = threads;
    this.#rows = loads.filter((row) => run.plan.avoid?.includes(row) !== true);
    this.#budget = { updates: (bursts.updatesPerS * untilMs) / 1000, ms: bursts.timeShare * untilMs };
    if (!this.has('firstReads')) return;
    // The first of several reads arrives sooner. One client of the node stays with the load.
    const readers = Math.max(1, Math.floor(run.plan.concurrency / run.plan.nodes.length) - 1);
    run.cluster.onEvent(({ kind, node }) => {
      // The event comes within a turn of the simulator, which must not run a client.
      if (kind !== 'start') return;
      for (let i = 0; i < readers; i++) run.cluster.clock.after(0, () => void this.#waitAt(node).catch(run.abort.fail));
    });
  }

  has(row: LoadRow): boolean {
    return this.#rows.includes(row);
  }

  /** The ending makes its own calls. */
  stop(): void {
    this.#isOver = true;
  }

  /** All clients call without a pause, and go on while `fault` starts. Resolves to undefined if no burst is left. */
  async densely<Result>(fault: () => Promise<Result>): Promise<Result | undefined> {
    const run = this.#run;
    const { plan, clients, time, abort } = run;
    const { view } = run.watchers.replication;
    const wanted = Math.min(bursts.updatesMax, this.#budget.updates);
    if (wanted <= 0 || this.#budget.ms <= 0) return undefined;
    const [before, fromMs] = [view.updates, time.nowMs()];
    const state = { callsLeft: bursts.callsPerUpdate * wanted };
    const keepCalling = async (node: NodeId): Promise<void> => {
      const request = { node, call: (drawn: What) => isForeground(run, drawn) };
      while (state.callsLeft-- > 0) {
        const { completion = null } = (await this.#call(request, () => state.callsLeft < 0)) ?? {};
        if (completion === null) return;
        if (isRefusedByStandby(run, completion)) await clients.sleep(this.#threads.restMs);
        else if (!run.watchers.service.table.isServed(completion)) await clients.sleep(bursts.afterFailureMs);
      }
    };
    for (let thread = 0; thread < plan.concurrency; thread++)
      keepCalling(plan.nodes[thread % plan.nodes.length] ?? '').catch(abort.fail);
    await clients.until(() => view.updates - before >= wanted || state.callsLeft <= 0, this.#budget.ms);
    this.#budget.updates -= wanted;
    this.#budget.ms -= time.nowMs() - fromMs;
    this.#count('denseBurst', view.updates - before);
    return fault().finally(() => (state.callsLeft = -1));
  }

  /** Call it when a fault has begun, and its result just before that ends. A paused node gets a read of what it has missed. */
  watchFault(kind: string): () => Promise<void> {
    const { plan, clients, faults } = this.#run;
    if (kind !== 'pause' || !this.has('firstReads')) return () => Promise.resolve();
    const paused = serversOf(this.#run).filter((node) => faults.target.state(node).status === 'paused');
    // Any call would block at a paused node, and leave no client for the read.
    const idle = paused.flatMap((node) => clients.idleAt(plan.nodes.indexOf(node)).slice(-1));
    const releases = idle.map((thread) => this.#threads.reserve(thread));
    return async () => {
      const started = paused.filter((node) => this.#readLatestAt(node));
      for (const release of releases) release();
      if (started.length > 0) await clients.sleep(arrivalMs);
    };
  }

  /** Starts a read of the key of the latest update, unless all clients of the node are busy. Returns whether it has. */
  #readLatestAt(node: NodeId): boolean {
    const { plan, clients } = this.#run;
    const thread = clients.idleAt(plan.nodes.indexOf(node)).at(-1);
    const read = clients.isQuiet() ? null : this.#latestRead();
    if (thread === undefined || read === null) return false;
    clients.start(thread, read, this.#load);
    this.#count('firstReads');
    return true;
  }

  async #waitAt(node: NodeId): Promise<void> {
    const { silentSinceMs } = this.#run.watchers.service.restarts;
    const startedMs = silentSinceMs.get(node);
    const isTooLate = (): boolean => this.#isOver || silentSinceMs.get(node) !== startedMs;
    if (startedMs === undefined || !serversOf(this.#run).includes(node)) return;
    for (let tries = 0; tries < waitingReads.count; tries++) {
      const read = this.#latestRead();
      const retryMs = Math.min(2 ** tries, waitingReads.retryMsMax);
      const call = read && (await this.#call({ node, call: { ...read, retryMs } }, isTooLate));
      if (!call?.completion) return;
      const { type, time } = call.completion;
      if (type === 'ok') this.#count('firstReads');
      // A read that fails sooner was refused at an open port.
      if (type === 'ok' || time - call.invocation.time < 1e6 * waitsForMs) return;
    }
  }

  #latestRead(): What | null {
    const update = this.#run.watchers.service.table.updates.last?.call;
    const key = update && keysOf(update).at(-1);
    return key === undefined ? null : readOf(this.#run, key);
  }

  /** Without the pause after other single calls. */
  async #call(request: CallRequest, isTooLate: () => boolean): Promise<Call | null> {
    const call = await startAt(this.#run, this.#load, request, isTooLate);
    if (call !== null) await this.#run.clients.ended([call]);
    return call;
  }

  #count(row: LoadRow, calls = 1): void {
    const { rows } = this.#run.load;
    if (calls > 0) rows.set(row, (rows.get(row) ?? 0) + calls);
  }
}
