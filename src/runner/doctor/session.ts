/** A running cluster whose clients are driven one step at a time. All their calls go into the run's history. */

import { isRead } from '../../workloads/declared.ts';
import { roleGroups, type NodeGroup } from '../../definitions/groups.ts';
import type { Json, NodeId } from '../../definitions/protocol.ts';
import { roleOf } from '../../definitions/roles.ts';
import { neededBy, type ServerSystem } from '../../definitions/server.ts';
import { NoAnswer, type Cluster } from '../../cluster/cluster.ts';
import { messageOf } from '../../core/errors.ts';
import { omitUndefined } from '../../core/omit-undefined.ts';
import type { Operation } from '../../history/operation.ts';
import { initialContext } from '../../workloads/generator/context.ts';
import { clients, lift, onThreads, stagger, type Context, type Generator } from '../../workloads/generator/index.ts';
import { withMethods } from '../../workloads/methods.ts';
import { unless } from '../execute/schedules/generators.ts';
import { finalReads } from '../execute/ending/final-phase.ts';
import { follow, setUp, type InterpretOptions } from '../execute/interpreter.ts';
import { isAmong } from '../../workloads/reads.ts';
import type { Run } from '../execute/run.ts';
import { clientPool, type ClientPool } from '../execute/threads.ts';
import { optionsOf } from '../execute/workload-options.ts';
import { timeoutsOf } from '../plan/timeouts.ts';
import { beyondKeys } from '../../workloads/beyond-keys.ts';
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
const drawsMax = 1000;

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
  readonly #options: InterpretOptions;
  readonly #clients: ClientPool;
  #context: Context;
  #workload: Generator | null = null;
  #setUp: Promise<void> | null = null;

  constructor(run: Run, system: ServerSystem) {
    const { plan, cluster, underTest, history, recorder } = run;
    const { nodes, concurrency, seed } = plan;
    this.run = run;
    this.system = system;
    this.cluster = cluster;
    this.history = history;
    this.recoveryMs = timeoutsOf(system).failoverMs;
    this.#context = initialContext(concurrency, seed);
    const nodeOf = (thread: number): NodeId => nodes[thread % nodes.length] ?? '';
    this.#options = {
      clock: cluster.clock,
      concurrency,
      seed,
      generator: [],
      open: (thread, process) => ({
        node: nodeOf(thread),
        client: underTest.workload.open(this.#clusterFor(process), nodeOf(thread), process),
      }),
      nemesis: run.faults.nemesis,
      record: {
        ...recorder,
        complete: (invocation, result, time) => {
          const completion = recorder.complete(invocation, result, time);
          const thread = Number(invocation.process) % concurrency;
          this.#calls.push({ thread, node: nodeOf(thread), invocation, completion });
          return completion;
        },
      },
      log: run.say,
      ...omitUndefined({ signal: run.hooks.signal }),
    };
    this.#clients = clientPool(this.#options);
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
    const isReady = await this.cluster.starts?.untilReady(node, {
      hasEnded: () => {
        this.run.hooks.signal?.throwIfAborted();
        return hasFailed() || this.nowMs() > deadline;
      },
      onError: (error) => (lastError = error),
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
    return this.#follow(clients(unless(hasEnded, stagger(1 / callsPerS, this.#resumable(this.#generator())))));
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
    const [completed] = await this.#follow(onThreads((one) => one === thread, lift([call])));
    return completed as CompletedCall;
  }

  /** A drain waits for the messages that `history` has acknowledged. */
  finalReads(history: AnyHistory = this.history): Promise<readonly CompletedCall[]> {
    return this.#follow(finalReads(this.run, { ...optionsOf(this.run, {}), history: arrayOf(history) }));
  }

  /** Takes the next update out of the workload. Null unless the workload allows its calls to be left out. */
  drawUpdate(): Call | null {
    if (this.run.underTest.workload.reads === undefined) return null;
    const context = { ...this.#context, free: this.#context.free.filter((thread) => thread !== 'nemesis') };
    for (let draws = 0; draws < drawsMax; draws++) {
      const step = this.#generator().next(context);
      if (step.kind !== 'operation' || step.rest === null) return null;
      this.#workload = step.rest;
      const { type, f, key, value } = step.operation;
      const call = { f, value, ...omitUndefined({ key }) };
      if (type === 'invoke' && this.isUpdate(call)) return call;
    }
    return null;
  }

  /** Later calls use other keys, if the workload allows that. */
  retireKeys(): void {
    const { underTest, watchers } = this.run;
    if (underTest.workload.reads === undefined || underTest.workload.reads.showsAllUpdates === true) return;
    const threads = this.#context.threads.filter((thread) => thread !== 'nemesis');
    this.#workload = beyondKeys(this.#generator(), { ...this.#context, threads }, watchers.keys.used);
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
    return work().finally(() => (this.#setUp = null));
  }

  /** The thread of the last successful update, whose node is no standby. */
  servingThread(): number {
    const isServed = ({ invocation, completion }: CompletedCall) =>
      completion.type === 'ok' && this.isUpdate(invocation);
    return this.#calls.findLast(isServed)?.thread ?? 0;
  }

  processOf(thread: number): Operation['process'] {
    return this.#context.processOf(thread);
  }

  #generator(): Generator {
    const { workload } = this.run.underTest;
    const methods = this.cluster.clients?.methods ?? new Set();
    return (this.#workload ??= withMethods(workload, workload.generator(optionsOf(this.run, {})), methods));
  }

  /** Remembers the generator's state, so that the next step writes no value a second time. */
  #resumable(inner: Generator): Generator {
    return {
      next: (context) => {
        const step = inner.next(context);
        return step.kind === 'done' || step.rest === null ? step : { ...step, rest: this.#resumable(step.rest) };
      },
      update: (context, event) => this.#resumable((this.#workload = inner.update(context, event))),
    };
  }

  async #follow(generator: Generator): Promise<readonly CompletedCall[]> {
    const first = this.#calls.length;
    await (this.#setUp ??= setUp(this.#clients));
    this.#context = await follow(
      { ...this.#options, generator },
      this.#clients,
      this.run.time.startMs(),
      this.#context,
    );
    this.run.hooks.signal?.throwIfAborted();
    return this.#calls.slice(first);
  }

  #clusterFor(process: number): Cluster {
    const noteError = (thrown: unknown): never => {
      if (thrown instanceof NoAnswer) this.errors.set(thrown.message, thrown);
      throw thrown;
    };
    return {
      ...this.cluster,
      connect: (node) => {
        const connection = this.cluster.connect(node, `process ${process}`);
        return { ...connection, request: (request, ms) => connection.request(request, ms).catch(noteError) };
      },
    };
  }
}

export const isOk = ({ completion }: CompletedCall): boolean => completion.type === 'ok';
