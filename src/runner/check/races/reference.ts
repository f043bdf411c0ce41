/** Makes calls one at a time on another instance of the service, without faults, and always from the same state. */

import { canRestore, type ServerSystem } from '../../../definitions/server.ts';
import type { Cluster } from '../../../cluster/cluster.ts';
import { canonical, type Json } from '../../../core/json.ts';
import { thread } from '../../../sim/thread.ts';
import type { RunPlan } from '../../../store/plan.ts';
import { absent, withAnswers } from '../../../workloads/service/earlier-answers.ts';
import type { SystemUnderTest } from '../../resolve/extensions.ts';
import { exactCluster, simulatorOf } from '../../build/create-cluster.ts';
import { withReferences } from '../../../workloads/service/references.ts';
import { gapMs, responseOf, restMs, startMs, type Execution, type Response, type TrialCall } from './calls.ts';
import { ReferenceInstance } from './instance.ts';

/** A call that refers to others by their positions, from 1. */
type Step = {
  readonly f: string;
  readonly args: readonly Json[];
  readonly user: string;
  readonly node: string;
  readonly cookiesOf: readonly number[];
  readonly pauseMs: number;
  /** Absent: the execution's own object. */
  readonly object: string | undefined;
  /** The sequences of the databases skip so many values before this call. */
  readonly skippedIds?: number;
};

/** More than a second, so that what depends on the time shows as a difference. */
const slowPauseMs = 1500;
/** As long as runs wait before their first call. */
const warmUpMs = 1000;

function stepsOf(order: readonly TrialCall[], isTwin: boolean, firstNode: string): readonly Step[] {
  const racing = order.filter(({ isRacing }) => isRacing);
  const racedMs = Math.max(
    0,
    ...racing.map((call) => call.endMs - Math.min(...racing.map(startMs))).filter(Number.isFinite),
  );
  return order.map((call, i) => {
    const before = order.slice(0, i);
    const positionOf = (n: number | undefined): number => before.findIndex((other) => other.n === n) + 1;
    const known = before.filter(({ end, response }) => end < call.invocation.index && response.kind !== 'unknown');
    // A twin takes at least as long as the trial did, in case something has expired meanwhile.
    const slowMs =
      slowPauseMs + (call.isRacing || order[i - 1]?.isRacing === true ? 1000 * Math.floor(racedMs / 1000) : 0);
    const pauseMs = isTwin ? slowMs : call.isAfterRest ? restMs : gapMs;
    const { key, idleMs } = call.scripted ?? {};
    return {
      f: call.f,
      user: call.user,
      node: call.invocation.node ?? firstNode,
      args: withReferences(call.args, (_f, _nth, n) => positionOf(n)),
      cookiesOf: known.toSorted((a, b) => a.end - b.end).map(({ n }) => positionOf(n)),
      pauseMs: idleMs === undefined ? pauseMs : idleMs + (isTwin ? slowMs : 0),
      object: key,
    };
  });
}

async function perform(
  cluster: Cluster,
  { workload }: Service,
  steps: readonly Step[],
  key: string,
): Promise<Execution> {
  const client = workload.open(cluster, cluster.nodes[0] ?? '', 0);
  const responses: Response[] = [];
  const resultOf = ({ n = 0 }: { readonly n?: number }) => {
    const response = responses[n - 1];
    return response?.kind === 'result' ? { answer: response.value } : undefined;
  };
  for (const { f, args: drawn, user, node, cookiesOf, pauseMs, object = key, skippedIds } of steps) {
    // An open transaction may block this. Then no column counts as a counter, and all are compared.
    if (skippedIds !== undefined) await cluster.advanceCounters?.(skippedIds).catch(() => undefined);
    await cluster.clock.sleep(pauseMs);
    const args = withAnswers(drawn, resultOf).resolved;
    const value = {
      n: responses.length + 1,
      user,
      cookiesOf,
      ...(args === absent ? { isOpen: true } : { args: args as Json }),
    };
    responses.push(
      responseOf(await client.invoke({ type: 'invoke', process: 0, time: 0, f, key: object, value, node })),
    );
  }
  client.close();
  // Background work must not reach into the next execution.
  await cluster.clock.sleep(restMs);
  return { key, responses };
}

/** Executions after a fresh start depend on nothing else, so all runs of a thread share them. */
const remembered = new WeakMap<object, Map<string, Execution>>();
const rememberedMax = 500;

const keyOf = (steps: readonly Step[]): string =>
  JSON.stringify(steps, (name, value: unknown) => (name === 'pick' ? undefined : value));

const isRateLimit = (response: Response): boolean => response.kind === 'rejected' && response.status === 429;

type Service = Pick<SystemUnderTest, 'system' | 'module' | 'workload'>;
type Configuration = Pick<RunPlan, 'mutant' | 'settings' | 'nodes' | 'needs'>;

interface ReferenceOptions {
  readonly startsFresh: boolean;
  /** One that outlives this reference. */
  readonly instance?: ReferenceInstance | undefined;
}

export class Reference {
  readonly #plan: Configuration;
  readonly #service: Service;
  readonly #system: ServerSystem;
  readonly #options: ReferenceOptions;
  readonly #instance: ReferenceInstance;
  readonly #configuration: string;

  constructor(plan: Configuration, service: Service, options: ReferenceOptions) {
    this.#plan = plan;
    this.#service = service;
    this.#system = service.system as ServerSystem;
    this.#options = options;
    this.#instance = options.instance ?? new ReferenceInstance();
    this.#configuration = canonical({ nodes: plan.nodes, settings: plan.settings });
  }

  /** Whether each execution has a fresh start. If not, they share an instance, whose data is restored between them. */
  get startsFresh(): boolean {
    const canShare = canRestore(this.#system) || this.#system.promises?.each !== undefined;
    return this.#options.startsFresh || this.#instance.hasOtherState || !canShare;
  }

  /** Call it when a restore has turned out to leave state behind. */
  noteOtherState(): void {
    this.#instance.hasOtherState = true;
  }

  /** A twin makes the same calls slowly, and with other random numbers. */
  execute(order: readonly TrialCall[], isTwin = false, isFresh = this.startsFresh): Promise<Execution> {
    return this.#execute(stepsOf(order, isTwin, this.#plan.nodes[0] ?? ''), isTwin, isFresh);
  }

  /** The sequences of the databases skip some values before the first call that raced. */
  executeWithGap(order: readonly TrialCall[], skippedIds: number): Promise<Execution> {
    const first = order.findIndex(({ isRacing }) => isRacing);
    const steps = stepsOf(order, false, this.#plan.nodes[0] ?? '');
    return this.#execute(
      steps.map((step, i) => (i === first ? { ...step, skippedIds } : step)),
      false,
      this.startsFresh,
    );
  }

  async #execute(steps: readonly Step[], isTwin: boolean, isFresh: boolean): Promise<Execution> {
    const name = keyOf(steps) + this.#configuration;
    const fresh = remembered.get(this.#system) ?? new Map<string, Execution>();
    remembered.set(this.#system, fresh);
    if (fresh.size > rememberedMax) fresh.clear();
    const known = isFresh ? fresh : this.#instance.executions;
    let execution = known.get(name);
    try {
      if (!isFresh) execution ??= await this.#afterRestore(steps);
      if (execution === undefined) {
        execution = await this.#afterStart(steps, isTwin);
        fresh.set(name, execution);
      }
      // Also if an earlier run has made this execution, so that later ones don't depend on the thread's past.
      if (isFresh) await this.#instance.stop();
    } catch (thrown) {
      await this.#instance.stop();
      throw thrown;
    }
    known.set(name, execution);
    thread.onProgress();
    return execution;
  }

  async close(): Promise<void> {
    if (this.#options.instance === undefined) await this.#instance.stop();
  }

  async #perform(cluster: Cluster, steps: readonly Step[], ordinal: number): Promise<Execution> {
    const key = `${this.#system.promises?.each ?? 'trial'}${1000 + ordinal}`;
    const execution = await cluster.drive(() => perform(cluster, this.#service, steps, key));
    // The service may have crashed, or may count requests in memory.
    if (execution.responses.some((one) => one.kind === 'unknown' || isRateLimit(one))) await this.#instance.stop();
    return execution;
  }

  async #afterStart(steps: readonly Step[], isTwin: boolean): Promise<Execution> {
    await this.#instance.stop();
    // A twin needs another start, since programs seed their own PRNGs in it. The first runs of a campaign have start 1.
    const seed = isTwin ? 2 : 1;
    const plan = { ...this.#plan, seed, startSeed: seed, simulator: {} };
    const options = { runId: 'reference', directory: null, simulator: simulatorOf(plan, 'state') };
    const cluster = await exactCluster(plan, this.#service, options);
    this.#instance.cluster = cluster;
    this.#instance.configuration = this.#configuration;
    await cluster.drive(async () => {
      await cluster.start();
      cluster.endStart?.();
      await cluster.clock.sleep(warmUpMs);
    });
    return this.#perform(cluster, steps, Number(isTwin));
  }

  /** Undefined if the service has to be started first. */
  async #afterRestore(steps: readonly Step[]): Promise<Execution | undefined> {
    const { cluster, configuration, executions } = this.#instance;
    if (cluster === null || configuration !== this.#configuration) return undefined;
    try {
      await cluster.drive(async () => cluster.reset?.('restore'));
    } catch {
      return undefined;
    }
    // Each execution has an object of its own, and a start has used the first or second.
    const execution = await this.#perform(cluster, steps, 2 + executions.size);
    return execution.responses.some(isRateLimit) ? undefined : execution;
  }
}
