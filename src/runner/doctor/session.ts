/** A running cluster whose clients are driven one step at a time. All their calls go into the run's history. */

import { isRead } from '../../workloads/declared.ts';
import { roleGroups, type NodeGroup } from '../../definitions/groups.ts';
import type { Json, NodeId } from '../../definitions/protocol.ts';
import { roleOf } from '../../definitions/roles.ts';
import { neededBy, type ServerSystem } from '../../definitions/server.ts';
import { NoAnswer, type Cluster } from '../../cluster/cluster.ts';
import { errorWatch } from '../../cluster/servers/error-watch.ts';
import { messageOf } from '../../core/errors.ts';
import { omitUndefined } from '../../core/omit-undefined.ts';
import type { History, Operation } from '../../history/operation.ts';
import { withMethods } from '../../workloads/methods.ts';
import type { Workload } from '../../workloads/workload.ts';
import { Clients } from '../execute/clients/clients.ts';
import { clientOptions } from '../execute/clients/options.ts';
import { SteadyLoad } from '../execute/clients/steady-load.ts';
import { makeFinalReads, wholeFinalPhase } from '../execute/ending/final-phase.ts';
import type { Recorder } from '../execute/recorder.ts';
import { isAmong } from '../../workloads/reads.ts';
import type { Run } from '../execute/run.ts';
import { optionsOf } from '../execute/workload-options.ts';
import { timeoutsOf } from '../plan/timeouts.ts';
import { arrayOf, type AnyHistory, type CompactHistory } from '../../history/compact-history.ts';

export type Call = Pick<Operation, 'f' | 'key' | 'value'>;

export interface CompletedCall {
  readonly thread: number;
  /** The node that the client is bound to. */
  readonly node: NodeId;
  readonly invocation: Operation;
  readonly completion: Operation;
}

/** The nodes of one role or compose service, or a needed server. `name` is undefined without roles. */
export interface MachineGroup extends Omit<NodeGroup, 'name'> {
  readonly name: string | undefined;
  readonly isNeeded: boolean;
}

export type CallResult = { readonly value: Json } | { readonly error: string };

export const resultOf = (call: Promise<Json> | undefined): Promise<CallResult> =>
  Promise.resolve(call ?? null).then(
    (value) => ({ value }),
    (thrown: unknown) => ({ error: messageOf(thrown) }),
  );

const callsPerS = 40;
const callsPerNode = 5;
const pollMs = 200;

export class Session {
  readonly run: Run;
  readonly system: ServerSystem;
  readonly cluster: Cluster;
  readonly history: CompactHistory;
  /** `recoversWithinS`, or its default. */
  readonly recoveryMs: number;
  /** The errors other than `Refused`, and whether the request may have been sent. A history shows both as `fail` for reads. */
  readonly errors = new Map<string, { readonly sent: boolean }>();
  readonly #calls: CompletedCall[] = [];
  /** The run with the session's own clients, which go on after a crash that would abort a test. */
  readonly #run: Run;
  #load: SteadyLoad | undefined;
  #setUp: Promise<void> | null = null;
  #lengthBeforeSetUp = 0;

  constructor(run: Run, system: ServerSystem) {
    const { plan, cluster, history, recorder, hooks } = run;
    this.run = run;
    this.system = system;
    this.cluster = cluster;
    this.history = history;
    this.recoveryMs = timeoutsOf(system).failoverMs;
    const complete: Recorder['complete'] = (invocation, result, time) => {
      const completion = recorder.complete(invocation, result, time);
      const thread = Number(invocation.process) % plan.concurrency;
      this.#calls.push({ thread, node: plan.nodes[thread % plan.nodes.length] ?? '', invocation, completion });
      return completion;
    };
    const options = { ...clientOptions(run, this.#notingErrors()), record: { ...recorder, complete }, log: run.say };
    this.#run = { ...run, clients: new Clients({ ...options, signal: hooks.signal }) };
  }

  /** Those with clients come first. Mocked services are no machines of the user. */
  groups(): readonly MachineGroup[] {
    const { system } = this;
    const needed = neededBy(system);
    const ofRoles = roleGroups(system, this.run.plan).map(({ nodes, hasClients }) => ({
      name: roleOf(system, nodes[0] ?? ''),
      nodes,
      hasClients,
      isNeeded: nodes.some((node) => needed.includes(node)),
    }));
    const servers = Object.entries(system.needs ?? {}).filter(([, one]) => typeof one !== 'function');
    return [...ofRoles, ...servers.map(([name]) => ({ name, nodes: [name], hasClients: false, isNeeded: true }))];
  }

  /** The time in the history. */
  nowMs(): number {
    return this.run.time.nowMs();
  }

  callDefinition(name: 'ready' | 'status' | 'time' | 'invariant', node: NodeId): Promise<CallResult> {
    return resultOf(this.cluster.callDefinition?.(name, node));
  }

  /** Waits for a node that was started. Resolves to null if it is ready, and otherwise to the last error. */
  async untilReady(node: NodeId, timeoutMs: number, hasFailed: () => boolean): Promise<string | null> {
    const deadline = this.nowMs() + timeoutMs;
    let lastError = 'it has exited';
    const showError = errorWatch({
      clock: this.cluster.clock,
      say: this.run.say,
      state: `${node} is not ready yet`,
      lastLine: () => this.run.watchers.lastLines.lines().findLast((line) => line.node === node)?.text,
    });
    const isReady = await this.cluster.starts?.untilReady(node, {
      hasEnded: () => {
        this.run.hooks.signal?.throwIfAborted();
        return hasFailed() || this.nowMs() > deadline;
      },
      onError: (error) => showError((lastError = error)),
    });
    return isReady === false ? lastError : null;
  }

  /** Repeats `read` until `isDone` accepts its result or the time is over, and returns the last result. */
  async poll<Value>(timeoutMs: number, read: () => Promise<Value>, isDone: (value: Value) => boolean): Promise<Value> {
    const deadline = this.nowMs() + timeoutMs;
    for (;;) {
      const value = await read();
      this.run.hooks.signal?.throwIfAborted();
      if (isDone(value) || this.nowMs() >= deadline) return value;
      await this.cluster.clock.sleep(pollMs);
    }
  }

  /** Continues the workload at all nodes, until `isDone` accepts its new calls or the time is over. */
  load(timeoutMs: number, isDone: (calls: readonly CompletedCall[]) => boolean): Promise<readonly CompletedCall[]> {
    const deadline = this.nowMs() + timeoutMs;
    const first = this.#calls.length;
    let seen = first;
    let isOver = false;
    const hasEnded = (): boolean => {
      if (this.#calls.length > seen) isOver ||= isDone(this.#calls.slice(first));
      seen = this.#calls.length;
      return isOver || this.nowMs() >= deadline;
    };
    return this.#callsOf(() => this.#workload().until(hasEnded));
  }

  /** Resolves to what the cluster owed during `work` and did not serve, or to null. */
  async unservedDuring(work: () => Promise<unknown>): Promise<string | null> {
    const { operations } = this.run.watchers.service;
    // The history lacks the faults of earlier steps, so their outages look unexcused.
    operations.violation = undefined;
    await work();
    operations.check();
    return operations.verdict()?.reason ?? null;
  }

  /** The same for the workload, which goes on while some calls keep failing. */
  untilAllServed(): Promise<string | null> {
    return this.unservedDuring(async () => {
      const { plan, watchers } = this.run;
      await this.load(this.recoveryMs, ({ length }) => length >= callsPerNode * plan.nodes.length);
      const { isDecided } = watchers.service.operations.watchSuspects(() => this.nowMs());
      if (!isDecided()) await this.load(Infinity, isDecided);
    });
  }

  async call(thread: number, call: Call): Promise<CompletedCall> {
    const [completed] = await this.#callsOf(() => this.#run.clients.call(thread, call));
    return completed as CompletedCall;
  }

  /** A drain waits for the messages that `history` has acknowledged. */
  finalReads(history: AnyHistory = this.history): Promise<readonly CompletedCall[]> {
    const options = { ...optionsOf(this.run, {}), history: arrayOf(history) };
    return this.#callsOf(() => makeFinalReads(this.#run, wholeFinalPhase(this.run, options)));
  }

  /** Takes the next update out of the workload. Null unless the workload allows its calls to be left out. */
  drawUpdate(): Call | null {
    const drawn = this.run.underTest.workload.reads && this.#workload().draw((call) => this.isUpdate(call));
    return drawn ? { f: drawn.f, value: drawn.value, ...omitUndefined({ key: drawn.key }) } : null;
  }

  /** Later calls use other keys, if the workload allows that. */
  retireKeys(): void {
    const { underTest, watchers } = this.run;
    if (underTest.workload.reads === undefined || underTest.workload.reads.showsAllUpdates === true) return;
    this.#workload().retire(watchers.keys.used);
  }

  isUpdate(call: Call): boolean {
    const { workload } = this.run.underTest;
    const { updates, background = [] } = workload;
    if (updates !== undefined) return isAmong(updates, call);
    return !isRead(workload, call) && !background.includes(call.f);
  }

  /** Unlike `isUpdate`, it is false where the workload does not say. */
  changesData(call: Call): boolean {
    const { updates = [], contention } = this.run.underTest.workload;
    return isAmong(updates, call) || (contention?.keysOf(call).length ?? 0) > 0;
  }

  /** Runs `work` on the nodes as they have started. The workload's set-up follows with the next call. */
  async beforeSetUp<Result>(work: () => Promise<Result>): Promise<Result> {
    this.#setUp = Promise.resolve();
    return work().finally(() => {
      this.#setUp = null;
      this.#lengthBeforeSetUp = this.history.length;
    });
  }

  /** The history as a test would have it. Reads before the set-up lack the data that it writes, such as opening balances. */
  historySinceSetUp(): History {
    return this.history.toArray().slice(this.#lengthBeforeSetUp);
  }

  /** The thread of the last successful update, whose node is no standby. */
  servingThread(): number {
    const isServed = ({ invocation, completion }: CompletedCall) =>
      completion.type === 'ok' && this.isUpdate(invocation);
    return this.#calls.findLast(isServed)?.thread ?? 0;
  }

  processOf(thread: number): Operation['process'] {
    return this.#run.clients.context().processOf(thread);
  }

  /** It goes on where the last step has left it, so that no value is written twice. */
  #workload(): SteadyLoad {
    const { workload } = this.run.underTest;
    const methods = this.cluster.clients?.methods ?? new Set();
    const calls = () => withMethods(workload, workload.generator(optionsOf(this.run, {})), methods);
    return (this.#load ??= new SteadyLoad(this.#run, calls(), callsPerS));
  }

  /** Resolves to the calls that `work` has begun, once all have completed. */
  async #callsOf(work: () => Promise<unknown>): Promise<readonly CompletedCall[]> {
    const { clients } = this.#run;
    const first = this.#calls.length;
    await (this.#setUp ??= clients.setUp());
    await work();
    await clients.idle();
    this.run.hooks.signal?.throwIfAborted();
    return this.#calls.slice(first);
  }

  #notingErrors(): Cluster {
    const noteError = (thrown: unknown): never => {
      if (thrown instanceof NoAnswer) this.errors.set(thrown.message, thrown);
      throw thrown;
    };
    return {
      ...this.cluster,
      connect: (node, client) => {
        const connection = this.cluster.connect(node, client);
        return { ...connection, request: (request, ms) => connection.request(request, ms).catch(noteError) };
      },
    };
  }
}

/** The final reads of other workloads can't be repeated: they drain a queue, or end a stream. */
export const canReadAgain = ({ reads, background }: Workload): boolean =>
  reads !== undefined && reads.needsFinalReads !== true && background === undefined;

export const isOk = ({ completion }: CompletedCall): boolean => completion.type === 'ok';
