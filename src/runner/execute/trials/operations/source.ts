/** The source of trials for a service with operations of its own, with or without a model. */

import { isModelFree, type AnyPromises } from '../../../../definitions/operations/promises.ts';
import { omitUndefined } from '../../../../core/omit-undefined.ts';
import type { Random } from '../../../../core/random.ts';
import type { What } from '../../../../workloads/mix.ts';
import type { Run } from '../../run.ts';
import type { Clients } from '../../clients/clients.ts';
import type { Call } from '../../clients/threads.ts';
import type { CallSource } from '../source.ts';
import { argumentDrawer, type OwnCall } from './arguments.ts';
import { chooser } from './choose.ts';
import { makeCorpus } from './corpus.ts';
import { modelOracle, sequentialOracle, type OracleParts } from './oracles.ts';
import { setUp, type Opening } from './set-up.ts';
import { trialCalls } from './trial-calls.ts';

/** A trial whose call does not come from the corpus is about an update for certain. */
const updateProbability = 0.3;
const followUpsMax = 2;
/** The reads after a trial concern this many of its calls. */
const observedMax = 3;

function partsOf(oracleParts: OracleParts, prng: Random) {
  const { run, promises, clients } = oracleParts;
  const oracle = (isModelFree(promises) ? sequentialOracle : modelOracle)(oracleParts);
  const parts = { ...oracleParts, oracle, prng, args: argumentDrawer(promises, run.plan.seed, prng) };
  let calls = 0;
  const whatOf = ({ f, args, user }: OwnCall, thread: number, round?: number): What => ({
    f,
    key: oracle.key(),
    value: { n: ++calls, args, user: oracle.userOf(thread, user), ...omitUndefined({ round }) },
  });
  const perform = async (own: OwnCall, thread: number, round?: number): Promise<Call> => {
    const call = await clients.call(thread, whatOf(own, thread, round));
    await oracle.pause?.(call);
    return call;
  };
  return { ...parts, choose: chooser(parts), whatOf, perform, isFull: () => oracle.isFull(calls) };
}

/** The calls after a trial's move. */
function closing({ run: { plan }, clients, oracle, trial, choose, prng, perform }: ReturnType<typeof partsOf>) {
  /** Makes calls one after the other, until one gets no response. */
  const performAll = async (all: readonly (OwnCall | undefined)[], position: number, round?: number) => {
    const calls: Call[] = [];
    for (const own of all.filter((one) => one !== undefined)) {
      const call = await perform(own, clients.threadAt(position) ?? 0, round);
      calls.push(call);
      oracle.resets?.onRace(call);
      if (call.completion?.type === 'info') break;
    }
    return calls;
  };
  const observe = async (racing: readonly Call[]): Promise<readonly Call[]> => {
    for (const call of racing) oracle.resets?.onRace(call);
    const others = racing.slice(0, observedMax).map(trial.parse);
    const [first] = others;
    const calls: Call[] = [];
    const reads = await oracle.observe(async (count, round) => {
      const position = prng.int(plan.nodes.length);
      // After a race of two sign-ups, every read may need a login first.
      for (let left = 2; left > 0 && choose.reads(others).length === 0; left--)
        calls.push(...(await performAll([choose.beforeReads(first)], position)));
      return performAll(choose.reads(others).slice(0, count), position, round);
    });
    for (const position of reads.length === 0 ? plan.nodes.keys() : [])
      calls.push(...(await performAll([first === undefined ? choose.probe() : choose.near(first)], position)));
    return [...calls, ...reads];
  };
  const followUp = async ([first]: readonly Call[]): Promise<readonly Call[]> => {
    const calls: Call[] = [];
    for (let left = 1 + prng.int(followUpsMax); left > 0 && first !== undefined; left--) {
      const updates = await performAll([choose.near(trial.parse(first), 1)], first.thread);
      calls.push(...updates, ...(choose.observers().some(oracle.isRead) ? await observe([first, ...updates]) : []));
    }
    return calls;
  };
  return { observe, followUp };
}

export function operationsSource(
  run: Run,
  promises: AnyPromises,
  clients: Clients,
  finalReads: OracleParts['finalReads'],
  prng: Random,
): CallSource {
  const trial = trialCalls(run, promises, prng);
  const parts = partsOf({ run, promises, clients, finalReads, trial, corpus: makeCorpus(prng) }, prng);
  const { oracle, corpus, args, choose, whatOf } = parts;
  const { begin, prepare, learn } = setUp(parts);
  let opening: Opening = {};
  const take = (name: 'target' | 'second'): OwnCall | undefined => {
    const call = opening[name];
    opening[name] = undefined;
    return call;
  };
  const overlaps = new WeakMap<Call, number>();
  const mayOverlap = (call: Call): boolean => {
    const count = overlaps.get(call) ?? 0;
    overlaps.set(call, count + 1);
    return count < oracle.overlapsMax;
  };
  return {
    ...closing(parts),
    learn,
    isIsolated: oracle.isIsolated,
    isFull: parts.isFull,
    isViolated: (from) => oracle.isViolated(from),
    unread: (keys) => oracle.unread(keys),
    mayBeHeld: (f) => promises.operations[f]?.mayBeHeld !== false,
    async begin(home) {
      const thread = clients.threadAt(home) ?? 0;
      opening = await begin(thread);
      const { target, second, step, isTogether = false } = opening;
      if (target === undefined || step === undefined) return null;
      opening = { second };
      return {
        what: whatOf(target, thread),
        thread,
        step,
        isTogether,
        isRepeated: !target.isRead && second === undefined,
      };
    },
    async prepare(thread) {
      const f = choose.operation(updateProbability);
      return f === undefined ? null : whatOf(take('target') ?? (await prepare(f, thread)), thread);
    },
    draw(thread, other) {
      if (other !== undefined && !mayOverlap(other)) return null;
      const call = other === undefined ? choose.probe() : (take('second') ?? choose.near(trial.parse(other)));
      return call === undefined ? null : whatOf(call, thread);
    },
    repeat(call, thread) {
      const past = trial.parse(call);
      if (!mayOverlap(call)) return null;
      return whatOf(oracle.isSpecification ? { ...past, args: args.again(past) } : past, thread);
    },
    retrier(call) {
      const { f } = call.invocation;
      if (!oracle.isSpecification || promises.operations[f]?.mayFail === true || !corpus.has(f)) return null;
      if (oracle.isRead(f)) return (thread) => Promise.resolve(whatOf(trial.parse(call), thread));
      // The trial's own data may be locked by the call that the fault has interrupted.
      trial.next();
      return async (thread) => whatOf(await prepare(f, thread), thread);
    },
  };
}
