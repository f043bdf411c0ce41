/** Generators for the final reads: after healing, every key is read to check that acknowledged updates survived. */

import type { NodeId } from '../definitions/protocol.ts';
import { reportedState } from '../../checkers/eventual/strong-eventual.ts';
import type { Json } from '../core/json.ts';
import type { Operation } from '../history/operation.ts';
import type { Context, Generator, Thread } from './generator/generator.ts';
import { eachThread, lift, phases, sleep, type Template } from './generator/index.ts';
import { fromStates, settlingTimeout, untilFinished, type FinalWork } from './final-work.ts';
import type { WorkloadOptions } from './workload.ts';
import { withResponses, type Responses } from './responses.ts';
import { comparable, valueTypeIn, type ValueType } from '../../checkers/eventual/values.ts';

/** Reads every key once at any node. If nodes must converge, reads at all nodes until they agree. */
export function finalReads(options: WorkloadOptions, keys: readonly string[], type?: ValueType): Generator {
  return options.isConvergence === true ? untilAgreed(options, keys, type) : lastly(options, keys.map(readOf));
}

/**
 * Each client thread reads every key once, so that all nodes are covered. If nodes must converge, reads until they
 * agree.
 */
export function finalReadsByAll(options: WorkloadOptions, keys: readonly string[], type?: ValueType): Generator {
  if (options.isConvergence === true) return untilAgreed(options, keys, type);
  return options.isLess === true ? lastly(options, keys.map(readOf)) : eachThread(lift(keys.map(readOf)));
}

/** Transactions that together read all keys, `size` in each. */
export function finalTransactions(options: WorkloadOptions, keys: readonly string[], size: number): Generator {
  const transactions: Template[] = [];
  for (let from = 0; from < keys.length; from += size)
    transactions.push({ f: 'txn', value: keys.slice(from, from + size).map((key) => ['r', key, null]) });
  return lastly(options, transactions);
}

const readOf = (key: string): Template => ({ f: 'read', key });

/**
 * Runs each read once, on any thread. If reads may be stale, first waits for the last updates to replicate, and then
 * every thread runs them, to cover all nodes.
 */
const lastly = ({ isLess = false }: WorkloadOptions, reads: readonly Template[]): Generator =>
  isLess ? phases(eachThread(sleep(soonS + quietS)), eachThread(lift(reads))) : lift(reads);

/** Two pauses after the last write, in which nodes can replicate it. */
const soonS = 0.5;
const quietS = 1.5;

/**
 * Reads every key at every node, in four rounds. The first two, immediately and after half a second, show how long the
 * nodes took to converge. The last two follow two seconds without writes. It takes two because a write of unknown
 * outcome may first appear in one, and only later reads can be compared.
 *
 * Each node is read by a client thread that is bound to it (thread t to node t modulo the number of nodes). With fewer
 * threads than nodes, some nodes are left out.
 */
export function timedReadsEverywhere(nodes: readonly NodeId[], keys: readonly string[]): Generator {
  const round = everywhere(nodes, keys);
  return phases(...beforeTheLast(round), round, round);
}

/**
 * Like `timedReadsEverywhere`, but repeats the last pause and its two rounds while a response has changed. After a long
 * run, a node may need more than two seconds to catch up. It also waits for the nodes at which a read has failed, except for
 * the `lost` ones.
 */
export function finalReadsEverywhere(
  nodes: readonly NodeId[],
  keys: readonly string[],
  lost: readonly NodeId[] = [],
): Generator {
  const round = everywhere(nodes, keys);
  const afterPause = (before: Responses, leftS: number): Generator =>
    withResponses(phases(eachThread(sleep(quietS)), round, round), (now) => {
      const hasChanged = [...now].some(([read, value]) => before.get(read) !== value);
      return hasChanged && leftS > quietS ? afterPause(new Map([...before, ...now]), leftS - quietS) : lift([]);
    });
  return withResponses(phases(round, eachThread(sleep(soonS)), round), (first, failures) => {
    const silent = nodes
      .filter((node) => !lost.includes(node))
      .flatMap((node) => failures.find((read) => read.node === node) ?? []);
    const rest = afterPause(first, timeoutS);
    return silent.length === 0 ? rest : phases(untilServed(nodes, silent), rest);
  });
}

/** Retries each of these reads at its node. After a pause, a node may have a backlog of messages for many seconds. */
const untilServed = (nodes: readonly NodeId[], reads: readonly Operation[]): Generator =>
  fromStates<Operation>(
    {
      timeoutS,
      isFor: ({ node }, thread) => nodes[thread % nodes.length] === node,
      next: ({ key = '', node = '' }) => ({ f: 'read', key, value: null, node }),
      after: (state, { type }) => (type === 'ok' ? null : { state, isProgress: false, restS: againS }),
    },
    reads,
  );

const beforeTheLast = (round: Generator): readonly Generator[] => [
  round,
  eachThread(sleep(soonS)),
  round,
  eachThread(sleep(quietS)),
];

/** Reads every key once at every node. `value` is the value of these invocations. */
export const everywhere = (nodes: readonly NodeId[], keys: readonly string[], value: Json = null): Generator =>
  remaining(
    nodes,
    nodes.map(() => keys),
    value,
  );

/** The delay before a key is read again, and the default timeout. */
const againS = 1;
const timeoutS = 60;

interface Round {
  /** The responses of the nodes read so far in this round; null for a failed read. */
  readonly answers: readonly (string | null)[];
  /** The value on which all nodes agreed in the previous round. */
  readonly agreed: string | null;
}

/**
 * Like `finalReadsEverywhere`, for servers, which may need longer: reads each key until its nodes agree in two
 * consecutive rounds. `valueType` is for keys that don't name their type.
 */
export function untilAgreed(options: WorkloadOptions, keys: readonly string[], valueType?: ValueType): Generator {
  const { nodes, concurrency, lost = [] } = options;
  const inhabited = nodes.slice(0, concurrency).filter((node) => !lost.includes(node));
  const last: FinalWork<Round> = {
    first: { answers: [], agreed: null },
    ...settlingTimeout(options, timeoutS),
    isFor: ({ answers }, thread) => nodes[thread % nodes.length] === inhabited[answers.length],
    next: ({ answers }) => ({ f: 'read', value: null, node: inhabited[answers.length] ?? '' }),
    after({ answers, agreed }, { type, key, value }) {
      const { state } = reportedState(value) ?? { state: value };
      const all = [...answers, type === 'ok' ? comparable(state, valueTypeIn(key) ?? valueType) : null];
      if (all.length < inhabited.length) return { state: { answers: all, agreed }, isProgress: false, restS: 0 };
      const [first = null] = all;
      const now = all.every((answer) => answer === first) ? first : null;
      if (now !== null && now === agreed) return null;
      return { state: { answers: [], agreed: now }, isProgress: false, restS: now === null ? againS : 0 };
    },
  };
  const left = nodes.map((node) => (lost.includes(node) ? [] : keys));
  return phases(...beforeTheLast(remaining(nodes, left, null)), untilFinished(last, keys));
}

/** `left[i]` are the keys to be read at `nodes[i]`, and `begun[i]` of them have been. */
function remaining(
  nodes: readonly NodeId[],
  left: readonly (readonly string[])[],
  value: Json,
  begun: readonly number[] = left.map(() => 0),
): Generator {
  const homeOf = (thread: Thread): number => (thread === 'nemesis' ? -1 : thread % nodes.length);
  const keyFor = (thread: Thread): string | undefined => left[homeOf(thread)]?.[begun[homeOf(thread)] ?? 0];
  const self: Generator = {
    next(context: Context) {
      const thread = context.free.find((free) => keyFor(free) !== undefined);
      const node = thread === undefined ? undefined : nodes[homeOf(thread)];
      const key = thread === undefined ? undefined : keyFor(thread);
      if (thread === undefined || node === undefined || key === undefined) {
        return context.threads.some((busy) => keyFor(busy) !== undefined)
          ? { kind: 'pending', rest: self }
          : { kind: 'done' };
      }
      const process = context.processOf(thread);
      const after = begun.map((reads, i) => (i === homeOf(thread) ? reads + 1 : reads));
      return {
        kind: 'operation',
        operation: { type: 'invoke', process, time: context.time, f: 'read', key, value, node },
        rest: remaining(nodes, left, value, after),
      };
    },
    update: () => self,
  };
  return self;
}
