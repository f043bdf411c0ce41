/** Combinators that divide the threads into groups, each with a generator of its own. */

import { UsageError } from '../../core/errors.ts';
import { hashString } from '../../core/random.ts';
import { count } from '../../history/format.ts';
import { narrow, reseed, threadOf } from './context.ts';
import type { Context, Generator, OperationStep, Thread } from './generator.ts';
import { done, lift, nothing, withRest, type GeneratorLike } from './lift.ts';

interface Division {
  /** Threads that are in no group stay idle. */
  groupsOf(threads: readonly Thread[]): readonly (readonly Thread[])[];
  generatorOf(group: number, groups: number): GeneratorLike;
}

const tooFewThreads = (need: string, { length }: readonly Thread[]): UsageError =>
  new UsageError(
    `${need}, but has ${count(length, 'client thread')}: raise --concurrency, or "minConcurrency" of the workload`,
  );

function checkCount(name: string, threads: number): void {
  if (!Number.isInteger(threads) || threads < 1)
    throw new UsageError(`${name} needs a whole number of threads from 1, not ${threads}`);
}

/**
 * Gives the first `threads` threads to one generator, and the rest to another. Threads are bound to the nodes in turn, so
 * `reserve(nodes.length, reads, updates)` has a reader at each node. Nest it for more groups.
 */
export function reserve(threads: number, reserved: GeneratorLike, others: GeneratorLike): Generator {
  checkCount('reserve', threads);
  return divided({
    groupsOf(all) {
      if (all.length <= threads) throw tooFewThreads(`reserve takes ${threads} and has to leave one`, all);
      return [all.slice(0, threads), all.slice(threads)];
    },
    generatorOf: (group) => (group === 0 ? reserved : others),
  });
}

/**
 * Runs a generator for each of the keys `k0`, `k1`, …, and gives its operations that key. Each group of `threadsPerKey`
 * threads works on one key until that generator ends, and then takes a new key.
 */
export function independentKeys(threadsPerKey: number, generatorOf: (key: string) => GeneratorLike): Generator {
  checkCount('independentKeys', threadsPerKey);
  return divided({
    groupsOf(all) {
      if (all.length < threadsPerKey) throw tooFewThreads(`independentKeys needs ${threadsPerKey} for a key`, all);
      const length = Math.floor(all.length / threadsPerKey);
      return Array.from({ length }, (_, i) => all.slice(i * threadsPerKey, (i + 1) * threadsPerKey));
    },
    generatorOf: (group, groups) => (_context, round) => {
      const key = `k${round * groups + group}`;
      return withKey(key, lift(generatorOf(key)));
    },
  });
}

function withKey(key: string, inner: Generator): Generator {
  const salt = hashString(key);
  const self: Generator = {
    next(context) {
      const step = inner.next(reseed(context, salt));
      if (step.kind === 'done') return done;
      if (step.kind === 'pending') return { kind: 'pending', rest: withKey(key, step.rest) };
      const operation = step.operation.type === 'invoke' ? { ...step.operation, key } : step.operation;
      return { kind: 'operation', operation, rest: step.rest && withKey(key, step.rest) };
    },
    // A call on the group's previous key may still be in flight.
    update: (context, event) => (event.key === key ? withKey(key, inner.update(reseed(context, salt), event)) : self),
  };
  return self;
}

/** A copy of the generator for each node, on one client of that node. It is meant for final reads. */
export function eachNode(nodes: readonly string[], generator: GeneratorLike): Generator {
  return divided({
    groupsOf(all) {
      const groups = nodes.map((_, i) => all.filter((thread) => Number(thread) % nodes.length === i).slice(0, 1));
      if (groups.some(({ length }) => length === 0)) throw tooFewThreads('eachNode needs a client of each node', all);
      return groups;
    },
    generatorOf: (group) => atNode(nodes[group] ?? '', lift(generator)),
  });
}

const atNode = (node: string, inner: Generator): Generator => ({
  next(context) {
    const step = inner.next(context);
    if (step.kind === 'done') return done;
    if (step.kind === 'pending') return { kind: 'pending', rest: atNode(node, step.rest) };
    return { kind: 'operation', operation: { ...step.operation, node }, rest: step.rest && atNode(node, step.rest) };
  },
  update: (context, event) => atNode(node, inner.update(context, event)),
});

/** The groups are made at the first use, when the threads are known. */
function divided(division: Division): Generator {
  const begin = ({ threads }: Context): Generator => {
    const groups = division.groupsOf(threads.filter((thread) => thread !== 'nemesis'));
    return inGroups(
      groups,
      groups.map((_, i) => lift(division.generatorOf(i, groups.length))),
    );
  };
  return {
    next: (context) => begin(context).next(context),
    update: (context, event) => begin(context).update(context, event),
  };
}

function inGroups(groups: readonly (readonly Thread[])[], generators: readonly Generator[]): Generator {
  const contextOf = (context: Context, group: number): Context =>
    reseed(
      narrow(context, (thread) => groups[group]?.includes(thread) === true),
      group,
    );
  const self: Generator = {
    next(context) {
      // Of two offers at one time, that of the thread which has waited longest wins, so a group's share follows its size.
      const turnOf = ({ operation }: OperationStep): number =>
        context.free.indexOf(threadOf(context, operation.process) ?? 'nemesis');
      const isSooner = (a: OperationStep, b: OperationStep): boolean =>
        (a.operation.time - b.operation.time || turnOf(a) - turnOf(b)) < 0;
      let best: { readonly group: number; readonly step: OperationStep } | undefined;
      let waiting: readonly Generator[] | undefined;
      for (const [group, generator] of generators.entries()) {
        const step = generator.next(contextOf(context, group));
        if (step.kind === 'pending') waiting = (waiting ?? generators).with(group, step.rest);
        if (step.kind === 'operation' && (best === undefined || isSooner(step, best.step))) best = { group, step };
      }
      if (best !== undefined)
        return withRest(best.step, inGroups(groups, generators.with(best.group, best.step.rest ?? nothing)));
      return waiting === undefined ? done : { kind: 'pending', rest: inGroups(groups, waiting) };
    },
    update(context, event) {
      const thread = threadOf(context, event.process) ?? 'nemesis';
      const group = groups.findIndex((threads) => threads.includes(thread));
      const updated = generators[group]?.update(contextOf(context, group), event);
      return updated === undefined ? self : inGroups(groups, generators.with(group, updated));
    },
  };
  return self;
}
