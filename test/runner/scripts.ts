/** Scripts that several tests of the scripted cluster share, and a way to try one part of a run by itself. */

import type { ScenarioPlan } from '../../nemesis/scenarios/plan.ts';
import type { Cluster, NodeEvent } from '../../src/cluster/cluster.ts';
import type { Random } from '../../src/core/random.ts';
import { versionProbe } from '../../src/core/roles.ts';
import type { Operation } from '../../src/history/operation.ts';
import { createRun } from '../../src/runner/execute/create-run.ts';
import type { Run } from '../../src/runner/execute/run.ts';
import { startCluster } from '../../src/runner/execute/start-cluster.ts';
import { campaignRules } from '../../src/runner/plan/rules.ts';
import {
  scriptedCluster,
  scriptedPlan,
  scriptedSystemUnderTest,
  type Moment,
  type Script,
} from './scripted-cluster.ts';

const hasMajority = ({ peers }: Moment): boolean => peers.length >= 2;

/** Three servers. Those of a majority serve, and the first of them leads. */
export const replicated = {
  serve: (call) => (hasMajority(call) ? undefined : 'refuse'),
  status: (moment) => ({ role: hasMajority(moment) && moment.peers[0] === moment.node ? 'leader' : 'follower' }),
} satisfies Script;

/** Replaces members of the cluster's fault control, and adds capabilities. */
export const withFaultControl =
  (members: object, capabilities: object = {}) =>
  ({ faults }: Cluster) => ({
    faults: { ...faults, ...members, capabilities: { ...faults.capabilities, ...capabilities } },
  });

/** Each node runs the version that was set before its last start. */
export function withVersions(cluster: Cluster) {
  const next = new Map<string, string>();
  const running = new Map<string, string>();
  const listeners: ((event: NodeEvent) => void)[] = [];
  const of = (node: string): string => next.get(node) ?? 'old';
  cluster.onEvent((event) => {
    const events = [event];
    if (event.kind === 'start' && of(event.node) !== (running.get(event.node) ?? 'old')) {
      running.set(event.node, of(event.node));
      events.push({ ...event, kind: 'probe', name: versionProbe, detail: of(event.node) });
    }
    for (const one of events) for (const listener of listeners) listener(one);
  });
  const serving = async (node: string) =>
    cluster.faults.isUp?.(node) ? { version: running.get(node) ?? 'old' } : null;
  return {
    ...withFaultControl({ versions: { of, set: next.set.bind(next), serving } })(cluster),
    onEvent: (listener: (event: NodeEvent) => void) => void listeners.push(listener),
  };
}

/** Lets a run have trials. No hold ever stops a call. */
export const callWatch = { calls: { listen: () => undefined, heldBy: () => null }, holdCalls: async () => undefined };

export const rulesOfCampaigns = campaignRules(scriptedPlan());

/** Plays these scenarios in order, each with its hardest fault, and draws nothing else. */
export const scenarioPlan = (first: readonly string[], changes: Partial<ScenarioPlan> = {}): ScenarioPlan => ({
  load: 'steady',
  faults: 'bundled',
  essentials: [],
  first,
  firstConditions: [],
  firstAreHardest: true,
  random: [],
  hasOptionalSteps: false,
  extraSteps: [],
  extraStepOdds: 0,
  conditions: [],
  checksReplicas: false,
  outageMs: 0,
  ending: {},
  ...changes,
});

/** Draws `value` each time, so 0 takes each optional step and the first of each list. It shuffles nothing. */
export const constantRandom = (value: number): Random => ({
  next: () => value,
  int: (bound) => Math.floor(value * bound),
  pick: (items) => items[Math.floor(value * items.length)] as (typeof items)[number],
  shuffle: (items) => [...items],
});

/** A run whose cluster has not started. */
export const newRun = (script: Script = {}): Run =>
  createRun(scriptedPlan(script), scriptedSystemUnderTest(script), scriptedCluster(script).cluster, script.hooks ?? {});

/** Starts the cluster and the watchers of a run, and calls `work` in place of its clients and its nemesis. */
export function inRun<Result>(script: Script, work: (run: Run) => Promise<Result> | Result): Promise<Result> {
  const run = newRun(script);
  return run.cluster.drive(async () => {
    await startCluster(run);
    run.time.start();
    run.feed.start();
    return work(run);
  });
}

/** Adds a call to the history, which begins and ends now. Default: a successful write of 1 to `k` at n1. */
export function recordCall({ recorder, time }: Run, call: Partial<Operation> = {}): void {
  const { type = 'ok', process = 0, f = 'write', key = 'k', value = 1, node = 'n1', error } = call;
  const nowNs = Math.round(time.nowMs() * 1e6);
  const invocation = { type: 'invoke', process, f, value, key, time: nowNs } as const;
  const begun = recorder.invoke(invocation, nowNs, node);
  if (type !== 'invoke') recorder.complete(begun, { type, value, ...(error !== undefined && { error }) }, nowNs);
}

/** Adds operations of the nemesis to the history, which have no effect on the cluster. */
export function recordFaults({ recorder, time }: Run, ...names: readonly string[]): void {
  const nowNs = Math.round(time.nowMs() * 1e6);
  for (const f of names) {
    const begun = recorder.invoke({ type: 'invoke', process: 'nemesis', f, value: { id: 0 }, time: nowNs }, nowNs);
    recorder.complete(begun, { type: 'info', value: { id: 0 } }, nowNs);
  }
}
