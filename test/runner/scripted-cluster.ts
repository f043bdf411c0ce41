/**
 * A cluster of servers that only follow a script, on a virtual clock. No program runs and nothing is random, so a whole
 * run costs milliseconds, and does what the test says with any seed.
 */

import { optionalChecks } from '../../src/store/rules.ts';
import assert from 'node:assert';
import { faultKindsOf } from '../../nemesis/index.ts';
import { NoAnswer, type Cluster, type NodeEvent } from '../../src/cluster/cluster.ts';
import { realProcesses, type Capabilities, type Edge } from '../../src/cluster/faults.ts';
import type { NodeStarts } from '../../src/cluster/node-starts.ts';
import { messageOf } from '../../src/core/errors.ts';
import { executePlan } from '../../src/runner/execute/execute-plan.ts';
import type { RunEvent, RunHooks } from '../../src/runner/execute/run-events.ts';
import { testRules } from '../../src/runner/plan/rules.ts';
import { loadSystemAndWorkload, type SystemUnderTest } from '../../src/runner/resolve/extensions.ts';
import { rollingHash } from '../../src/sim/engine/hash.ts';
import { timeline } from '../../src/sim/engine/timeline.ts';
import type { RunPlan } from '../../src/store/plan.ts';
import type { Definition } from '../../src/definitions/definition.ts';
import { currentPlanVersion } from '../../src/store/plan-version.ts';
import { isUsersWorkload, markAsUsers } from '../../src/workloads/declared.ts';
import { register } from '../../src/workloads/register.ts';
import type { Json, Response } from '../../src/definitions/protocol.ts';
import { withNemesis } from '../../src/store/migrations/plan.ts';

/** A node at one moment. */
export interface Moment {
  readonly node: string;
  /** Seconds since the test started. */
  readonly s: number;
  /** How often the node has been restarted, and the seconds since its last start. */
  readonly restarts: number;
  readonly upS: number;
  /** The nodes that run and that no partition separates from this one, with itself. */
  readonly peers: readonly string[];
}

export interface Call extends Moment {
  readonly f: string;
  readonly key: string;
  readonly value: Json;
}

export type ScriptedEvent = Omit<NodeEvent, 'at'> & { readonly s: number };

export interface Script {
  readonly nodes?: readonly string[];
  /** Fields of the definition. */
  readonly fields?: object;
  readonly workload?: object;
  /** Undefined serves the call from one linearizable store. `lose` acknowledges an update and drops it. */
  readonly serve?: (call: Call) => 'refuse' | 'hang' | 'lose' | { readonly value: Json } | undefined;
  readonly isReady?: (moment: Moment) => boolean;
  /** Polled four times a second at each node that is up. Undefined is no response. */
  readonly status?: (moment: Moment) => Record<string, Json> | undefined;
  readonly digest?: (moment: Moment) => Json;
  /** Each comes at its second; a negative one while the cluster starts. */
  readonly events?: readonly ScriptedEvent[];
  /** Replaces members of the cluster. */
  readonly cluster?: (cluster: Cluster) => object;
  /** The scheduled faults. */
  readonly faults?: readonly { kind: string; nodes: readonly string[]; s: number; forS: number }[];
  readonly course?: object;
  readonly rules?: object;
  readonly plan?: object;
  readonly hooks?: RunHooks;
}

const startMs = 1000;
const latencyMs = 2;
const statusEveryMs = 250;

export function scriptedCluster(script: Script = {}) {
  const { nodes = ['n1', 'n2', 'n3'], serve, isReady, status, digest, events = [] } = script;
  const hash = rollingHash();
  const { clock, drive } = timeline({ hash, perform: () => true });
  const listeners: ((event: NodeEvent) => void)[] = [];
  const statusListeners: ((node: string, status: Record<string, Json>) => void)[] = [];
  const machines = new Map(nodes.map((node) => [node, { isUp: false, isPaused: false, starts: 0, sinceMs: 0 }]));
  const machineOf = (node: string) => machines.get(node) ?? assert.fail(`${node} is no node`);
  const store = new Map<string, Json>();
  let cut: { readonly edges: readonly Edge[]; readonly sinceMs: number } = { edges: [], sinceMs: 0 };
  /** What Clew has done to the cluster, apart from the calls of clients. */
  const journal: string[] = [];

  const runs = (node: string): boolean => machineOf(node).isUp && !machineOf(node).isPaused;
  const isCut = (a: string, b: string): boolean => cut.edges.some(([from, to]) => from === a && to === b);
  const silentMs = (from: string, to: string): number => (isCut(from, to) ? clock.now() - cut.sinceMs : 0);
  const momentOf = (node: string): Moment => ({
    node,
    s: (clock.now() - startMs) / 1000,
    restarts: machineOf(node).starts - 1,
    upS: (clock.now() - machineOf(node).sinceMs) / 1000,
    peers: nodes.filter((peer) => runs(peer) && !isCut(node, peer) && !isCut(peer, node)),
  });
  const emit = (event: Omit<NodeEvent, 'at'>): void => {
    if (event.kind === 'exit' || event.kind === 'crash') machineOf(event.node).isUp = false;
    for (const listener of listeners) listener({ ...event, at: clock.now() });
  };
  const start = (node: string): void => {
    const machine = machineOf(node);
    if (machine.isUp) return;
    Object.assign(machine, { isUp: true, isPaused: false, starts: machine.starts + 1, sinceMs: clock.now() });
    emit({ node, kind: 'start', name: 'start' });
  };
  const pollStatuses = (): void => {
    for (const node of nodes.filter(runs)) {
      const result = status?.(momentOf(node));
      if (result === undefined) continue;
      for (const [name, detail] of Object.entries(result)) emit({ node, kind: 'probe', name, detail });
      for (const listener of statusListeners) listener(node, result);
    }
    clock.after(statusEveryMs, pollStatuses);
  };

  async function request(
    node: string,
    { f, key = '', value = null }: { f: string; key?: string; value?: Json },
    ms: number,
  ): Promise<Response> {
    await clock.sleep(latencyMs);
    if (!machineOf(node).isUp) throw new NoAnswer('connection refused', false);
    const scripted = runs(node) ? serve?.({ ...momentOf(node), f, key, value }) : 'hang';
    if (scripted === 'hang') {
      await clock.sleep(ms);
      throw new NoAnswer('timeout', true);
    }
    if (scripted === 'refuse') return { type: 'fail', error: 'refused' };
    if (typeof scripted === 'object') return { type: 'ok', ...scripted };
    if (f === 'write' && scripted !== 'lose') store.set(key, value);
    return { type: 'ok', value: f === 'write' ? value : (store.get(key) ?? null) };
  }

  const act = (name: string, action: (node: string) => void) => async (node: string) => {
    journal.push(`${name} ${node}`);
    action(node);
  };
  const cluster: Cluster = {
    kind: 'sim',
    nodes,
    clock,
    drive,
    runsServers: true,
    traitorsMax: null,
    sign: () => '',
    clients: { methods: new Set(['read', 'write']), answersWithinMs: 1000 },
    hash: () => hash.digest(),
    onEvent: (listener) => void listeners.push(listener),
    onStatus: (listener) => void statusListeners.push(listener),
    connect: (node) => ({ node, request: (call, ms) => request(node, call, ms), close: () => undefined }),
    async start() {
      journal.push('start');
      for (const { s, ...event } of events) clock.after(startMs + 1000 * s, () => emit(event));
      nodes.forEach(start);
      await clock.sleep(startMs);
      if (status !== undefined) clock.after(0, pollStatuses);
    },
    async callDefinition(name, node) {
      journal.push(`${name} ${node}`);
      await clock.sleep(latencyMs);
      if (!runs(node) || isReady?.(momentOf(node)) === false) throw new Error('not ready');
      return null;
    },
    async replicaDigest(node) {
      journal.push(`digest ${node}`);
      await clock.sleep(latencyMs);
      if (!runs(node)) throw new NoAnswer(`${node} is down`, false);
      return digest?.(momentOf(node)) ?? null;
    },
    restart(node, delayMs) {
      journal.push(`restart ${node} in ${delayMs} ms`);
      clock.after(delayMs, () => start(node));
      return true;
    },
    checkRestarts: async () => void journal.push('check restarts'),
    settle: async () => void journal.push('settle'),
    stop: async () => void journal.push('stop'),
    faults: {
      nodes,
      clock,
      capabilities: { ...realProcesses, real: 'it is scripted', kill: true, pause: true, cut: true } as Capabilities,
      kill: act('kill', (node) => machineOf(node).isUp && emit({ node, kind: 'exit', name: 'exit' })),
      start: act('start', start),
      pause: act('pause', (node) => (machineOf(node).isPaused = true)),
      resume: act('resume', (node) => (machineOf(node).isPaused = false)),
      cut: async (edges) => void (cut = { edges, sinceMs: clock.now() }),
      shape: async () => undefined,
      skew: async () => undefined,
      dropped: async () => null,
      isUp: (node) => machineOf(node).isUp,
      observe: async (node) =>
        runs(node)
          ? {
              incarnation: String(machineOf(node).starts),
              skewMs: 0,
              heardMs: Object.fromEntries(nodes.filter(runs).map((peer) => [peer, silentMs(peer, node)])),
              rttMs: {},
              probes: status?.(momentOf(node)) ?? {},
            }
          : null,
    },
  };
  const scripted = { ...cluster, ...script.cluster?.(cluster) };
  return { cluster: { starts: startsOf(scripted), ...scripted }, journal };
}

/** It asks the script whenever the run does, and never polls by itself. */
function startsOf({ callDefinition, clock }: Cluster): NodeStarts {
  const errorOf = (node: string) => Promise.resolve(callDefinition?.('ready', node)).then(() => null, messageOf);
  return {
    stateOf: () => ({ is: 'down' }),
    isReady: async (node) => (await errorOf(node)) === null,
    async untilReady(node, { pauseMs = 200, hasEnded, onError }) {
      while (hasEnded?.() !== true) {
        const error = await errorOf(node);
        if (error === null) return true;
        onError?.(error);
        await clock.sleep(pauseMs);
      }
      return false;
    },
  };
}

/** A test of 8 s with the workload `register`, which heals at 6 s. */
export function scriptedPlan({ nodes = ['n1', 'n2', 'n3'], faults = [], course, rules, plan }: Script = {}): RunPlan {
  const schedule = faults.map(({ kind, nodes, s, forS }, id) => ({
    id,
    kind,
    plan: { shape: nodes.length === 1 ? 'one' : 'all', nodes },
    atMs: 1000 * s,
    forMs: 1000 * forS,
  }));
  const nemesis = (withNemesis({ ...course }) as { nemesis: 'timed' }).nemesis;
  const asked = [...new Set(faults.map(({ kind }) => kind))];
  return {
    format: 'clew-schedule',
    version: currentPlanVersion,
    clew: '0.0.0',
    system: './scripted.clew.ts',
    mutant: null,
    workload: 'register',
    nodes,
    concurrency: nodes.length,
    seed: 1,
    settings: {},
    simulator: {},
    progress: null,
    // The digests of a script need not follow the data.
    rules: { ...testRules({}), checks: optionalChecks.filter((name) => name !== 'digest-changes'), ...rules },
    course: { kind: 'drawn', nemesis, rate: 40, mix: {}, timeLimitS: 8, lasting: [], schedule, asked, ...course },
    ...plan,
  };
}

/** Any definition of servers will do, since the scripted cluster runs none of its functions. */
const { system: anyServers } = await loadSystemAndWorkload({
  system: './examples/etcd.ts',
  mutant: null,
  workload: null,
});

export function scriptedSystemUnderTest({ fields, workload, status, digest }: Script = {}): SystemUnderTest {
  const system = {
    ...anyServers,
    name: 'scripted',
    claims: [],
    status: status && (() => ({})),
    replicaDigest: digest && (() => null),
    ...fields,
  } as unknown as Definition;
  const changed = { ...register, ...workload };
  if (workload !== undefined && isUsersWorkload(workload)) markAsUsers(changed);
  return { system, workload: changed, faults: faultKindsOf(system) };
}

/** Executes the script's plan, or else `plan`, on a new scripted cluster. */
export async function runScript(script: Script = {}, plan = scriptedPlan(script)) {
  const { cluster, journal } = scriptedCluster(script);
  const events: RunEvent[] = [];
  const observer = { onEvent: (event: RunEvent) => void events.push(event) };
  const outcome = await executePlan(plan, scriptedSystemUnderTest(script), cluster, { observer, ...script.hooks });
  const { history } = outcome;
  return {
    ...outcome,
    journal,
    events,
    ticks: events.filter((event) => event.kind === 'tick'),
    /** The invocations of clients, with their times in seconds. */
    calls: history
      .filter(({ type, process }) => type === 'invoke' && process !== 'nemesis')
      .map((one) => ({ ...one, s: one.time / 1e9 })),
    reasons: outcome.failures.map(({ reason }) => reason),
    checkNamed: (name: string) => outcome.checks.find((check) => check.name === name),
  };
}
