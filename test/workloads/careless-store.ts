/** An in-memory server store that is correct, or loses some acknowledged updates, or applies some twice. */

import type { Cluster, Connection } from '../../src/cluster/cluster.ts';
import { executePlan } from '../../src/runner/execute/execute-plan.ts';
import { exactCluster } from '../../src/runner/build/create-cluster.ts';
import type { Outcome } from '../../src/runner/execute/outcome.ts';
import { testRules } from '../../src/runner/plan/rules.ts';
import { workloads } from '../../src/workloads/index.ts';
import type { Json, Request, Response } from '../../src/definitions/protocol.ts';
import { defineSystem } from '../../src/definitions/define.ts';
import { type RowOperation, type ServerDefinition, type Transfer } from '../../src/definitions/server.ts';
import { system as nobody } from '../../examples/one-copy.ts';
import { normalize } from '../../src/definitions/definition.ts';
import { planOf } from '../search/fuzz/plans.ts';
import type { RunPlan } from '../../src/store/plan.ts';
import type { Workload } from '../../src/workloads/workload.ts';

export type Manner = 'keeps' | 'forgets' | 'doubles';

const storeMethods = [
  ...['read', 'write', 'cas', 'append', 'add', 'increment', 'enqueue', 'dequeue', 'generate', 'transfer', 'txn'],
] as const;

/** Every third update is the one that is forgotten or doubled: the number has nothing to do with keys and clients. */
const every = 3;

function storeOf(manner: Manner): (request: Request) => Response {
  const registers = new Map<string, Json>();
  const lists = new Map<string, Json[]>();
  const listOf = (key: string): Json[] => lists.get(key) ?? (lists.set(key, []).get(key) as Json[]);
  let updates = 0;
  let ids = 0;
  const update = (change: () => void): void => {
    const isWrong = ++updates % every === 0;
    if (!isWrong || manner !== 'forgets') change();
    if (isWrong && manner === 'doubles') change();
  };
  const heldAt = (key: string): Json => {
    const list = lists.get(key);
    return list === undefined ? (registers.get(key) ?? null) : [...list];
  };
  const rows = (matches: (key: string, held: number) => boolean): Json =>
    Object.fromEntries([...registers].filter(([key, held]) => matches(key, Number(held))));
  const move = ({ from, to, amount }: Transfer): boolean => {
    const [left, right] = [from, to].map((account) => Number(registers.get(account) ?? 0)) as [number, number];
    if (left < amount) return false;
    update(() => registers.set(from, Number(registers.get(from)) - amount));
    registers.set(to, right + amount);
    return true;
  };
  return ({ f, key = '', value = null }) => {
    const done = (result: Json = null): Response => ({ type: 'ok', value: result });
    switch (f) {
      case 'read':
      case 'final':
        return done(heldAt(key));
      case 'write':
        return (update(() => registers.set(key, value)), done());
      case 'cas': {
        const [from, to] = value as [Json, Json];
        if (registers.get(key) !== from) return { type: 'fail', error: 'mismatch' };
        return (update(() => registers.set(key, to)), done());
      }
      case 'append':
      case 'add':
      case 'enqueue':
        return (update(() => listOf(key).push(value)), done());
      case 'dequeue':
        return done(listOf(key).shift() ?? null);
      case 'increment':
        return (update(() => registers.set(key, Number(registers.get(key) ?? 0) + Number(value))), done());
      case 'generate':
        return (update(() => ids++), done(manner === 'doubles' ? Math.floor(ids / 2) : ids));
      case 'transfer':
        return move(value as unknown as Transfer) ? done() : { type: 'fail', error: 'not enough' };
      case 'txn':
        return done(
          (value as unknown as RowOperation[]).map(([what, name, given]): Json => {
            if (what === 'scan') return [what, name, rows((key) => name[0] <= key && key <= name[1])];
            if (what === 'rp') return [what, name, rows((_, held) => name[1][1] <= held && held < name[2][1])];
            if (what === 'delete') return [what, name, registers.delete(name)];
            if (what === 'w' || what === 'insert') update(() => registers.set(name, given));
            if (what === 'append') update(() => listOf(name).push(given));
            return [what, name, what === 'r' ? heldAt(name) : given];
          }),
        );
    }
    return { type: 'fail', error: `no method ${f}` };
  };
}

/** A short run of clients, without faults, of a system that promises `consistency`. */
export async function runOf(
  workloadName: string,
  manner: Manner,
  promised: Partial<ServerDefinition> = {},
): Promise<Outcome> {
  const workload = workloads.find(({ name }) => name === workloadName);
  if (workload === undefined) throw new Error(`no workload ${workloadName}`);
  return runAgainst(workload, storeOf(manner), { promised });
}

interface StoreRun {
  readonly promised?: Partial<ServerDefinition>;
  readonly methods?: ReadonlySet<string>;
  /** Replaces fields of the plan. */
  readonly changes?: Partial<RunPlan>;
}

/** The same with three servers whose responses come from `answer`. */
export async function runAgainst(
  workload: Workload,
  answer: (request: Request) => Response,
  { promised, methods = new Set(storeMethods), changes }: StoreRun,
): Promise<Outcome> {
  const system = defineSystem({
    name: 'careless',
    workloads: [workload.name],
    client: () => ({}),
    ...promised,
  });
  const drawn = planOf('raft', null, 1, { workload: { argument: workload.name, workload }, faults: [] });
  const plan = {
    ...drawn,
    nodes: ['n1', 'n2', 'n3'],
    concurrency: 6,
    progress: null,
    settings: {},
    simulator: {},
    course: { kind: 'drawn', nemesis: 'timed', rate: 100, mix: {}, timeLimitS: 2, schedule: [], lasting: [] } as const,
    // A run without a liveness phase stands for a test, although its plan was drawn for a campaign.
    ...(changes?.progress === undefined && { rules: testRules({}) }),
    ...changes,
  };
  const own = { runId: 'careless', directory: null, simulator: {} };
  const cluster = await exactCluster(plan, { system: normalize(nobody) }, own);
  const connect = (node: string): Connection => ({
    node,
    async request(request) {
      await cluster.clock.sleep(1);
      const response = answer(request);
      await cluster.clock.sleep(1);
      return { ...response, node };
    },
    close: () => undefined,
  });
  const servers: Cluster = {
    ...cluster,
    runsServers: true,
    connect,
    clients: { methods, answersWithinMs: 1000 },
  };
  return executePlan(plan, { system: normalize(system), workload, faults: [] }, servers);
}
