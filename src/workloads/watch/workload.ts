/**
 * A configuration store with watch. Most clients read and change a few keys; the others watch them, at changing nodes, while old
 * revisions are compacted. All responses carry revisions, by which the checker orders them.
 *
 * | operation | key | invocation | completion |
 * |---|---|---|---|
 * | `get` | a key | | `{ value, modified, revision }` |
 * | `put`, `delete` | a key | the new value, or null | `{ isDone, revision }` |
 * | `replace` | a key | the new value | `{ isDone, revision, expected }`: done only if the last change was at revision `expected` |
 * | `compact` | | how many revisions to keep | `{ isDone, revision }` |
 * | `watch` | | a prefix of keys | `{ from, changes, next }`, `{ from, compacted }`, or `{ entries, revision }` |
 *
 * A watcher starts with a list of all entries and continues from there. After `compacted`, it lists again.
 */

import { checkerOf } from '../../../checkers/data/data-checker.ts';
import type { Json as PlainJson, NodeId } from '../../definitions/protocol.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import { omitUndefined } from '../../core/omit-undefined.ts';
import { key, uniform } from '../../core/random.ts';
import { clients, eachThread, lift, phases } from '../generator/index.ts';
import type { Generator, Thread } from '../generator/generator.ts';
import type { Json } from '../../history/operation.ts';
import { typedClient, type Doing } from '../typed-client.ts';
import { keyOf, mixedKeys, unfolded, useSlot, type KeyOptions, type Progress, type What } from '../mix.ts';
import { passes } from '../promises.ts';
import type { Client, Workload, WorkloadOptions } from '../workload.ts';
import { watchKind } from './checker.ts';
import { ConfigStore, ConfigWatcher } from './client.ts';

const ownKeys: KeyOptions = { active: 5, operations: 60 };
const ownReads = 0.4;
/** One in three threads is a watcher. A single thread does both. */
const watcherEvery = 3;
const compactShare = 0.08;
/** Compaction usually keeps only a few revisions, so that it races with watchers. */
const keptMax = 30;
/** The share of watches that go to a random node. */
const awayShare = 0.3;
/**
 * A watcher that is away this long returns to more changes than fit in one response. Compaction then keeps `keptThen`
 * more revisions, but only in every second period of `periodOperations`: otherwise it would never overtake a watcher.
 * A short run has only one period, so the seed says which comes first.
 */
const longMs = 2000;
const keptThen = 2000;
const periodOperations = 1500;
const prefixes = ['', 'k', 'k1'] as const;

const isWatcher = ({ concurrency }: WorkloadOptions, thread: Thread, share: number): boolean =>
  concurrency === 1 ? share < 1 / watcherEvery : Number(thread) % watcherEvery === 0;

/** Unusual watchers are idle during some intervals. */
const isAway = ({ seed, mix }: WorkloadOptions, thread: Thread, time: number): boolean =>
  uniform(key(seed, 'watch', 'long away', thread), Math.floor(time / (longMs * 1e6))) < (mix?.unusual ?? 0);

/** What a writer does, by a number in [0, 1). */
function changeOf(share: number, value: number): What {
  if (share < 0.5) return { f: 'put', value };
  return share < 0.75 ? { f: 'replace', value } : { f: 'delete', value: null };
}

function operations(options: WorkloadOptions): Generator {
  const { seed, nodes, mix, concurrency } = options;
  const keys = mixedKeys(ownKeys, mix);
  const isLong = (mix?.unusual ?? 0) > 0;
  const next = ({ ordinal, used }: Progress, thread: Thread): readonly [What, Progress] => {
    const sample = (purpose: string): number => uniform(key(seed, 'watch', purpose), ordinal);
    const after = { ordinal: ordinal + 1, used };
    if (isWatcher(options, thread, sample('turn'))) {
      const node = sample('away') < awayShare ? nodes[Math.floor(sample('node') * nodes.length)] : undefined;
      const value = prefixes[Math.floor(Number(thread) / watcherEvery) % prefixes.length] ?? '';
      return [{ f: 'watch', value, ...omitUndefined({ node }) }, after];
    }
    if (sample('compact') < compactShare) {
      const keepsMore = isLong && (seed + Math.floor(ordinal / periodOperations)) % 2 === 0;
      const value = Math.floor(sample('kept') ** 3 * keptMax) + (keepsMore ? keptThen : 0);
      return [{ f: 'compact', value }, after];
    }
    const { slot, name } = keyOf(seed, ordinal, used, keys);
    const isRead = sample('read') < (mix?.reads ?? ownReads);
    const what = isRead ? { f: 'get', value: null } : changeOf(sample('change'), ordinal);
    return [
      { ...what, key: name },
      { ...after, used: useSlot(used, slot, keys.active) },
    ];
  };
  return unfolded({ ordinal: 1, used: [] }, next, {
    choose({ free, time }) {
      const isHere = (thread: Thread): boolean =>
        concurrency === 1 || !isWatcher(options, thread, 0) || !isAway(options, thread, time);
      return free.find((thread) => thread !== 'nemesis' && isHere(thread));
    },
  });
}

/** The value of a final write. A watcher that receives it must also have received all earlier changes. */
const lastChange = -1;

/** The operations of a reading and writing client. Its `replace` and `compact` use the revisions that it has seen. */
const changing: Doing = (client) => {
  const store = new ConfigStore(client);
  const modified = new Map<string, number>();
  let latest = 0;
  return async ({ f, key: itsKey = '', value }) => {
    if (f === 'get') {
      const entry = await store.get(itsKey);
      modified.set(itsKey, entry.modified);
      latest = Math.max(latest, entry.revision);
      return { ...entry };
    }
    if (f === 'compact') return { ...(await store.compact(Math.max(1, latest - Number(value)))) };
    const expected = modified.get(itsKey) ?? 0;
    const change =
      f === 'put'
        ? await store.put(itsKey, value as PlainJson)
        : f === 'delete'
          ? await store.delete(itsKey)
          : await store.replace(itsKey, value as PlainJson, expected);
    latest = Math.max(latest, change.revision);
    if (change.isDone) modified.set(itsKey, f === 'delete' ? 0 : change.revision);
    return f === 'replace' ? { ...change, expected } : { ...change };
  };
};

function open(cluster: Cluster, home: NodeId, process: number): Client {
  const changes = typedClient(cluster, home, process, changing);
  /** Where the watch of each prefix goes on. */
  const froms = new Map<Json, number | null>();
  const watchers = new Map<NodeId, Client>();
  const watching: Doing =
    (client) =>
    async ({ value: prefix }) => {
      const watcher = new ConfigWatcher(client, prefix as string, froms.get(prefix) ?? null);
      const news = await watcher.next();
      froms.set(prefix, watcher.from);
      return news;
    };
  return {
    async invoke(operation) {
      if (operation.f !== 'watch') return changes.invoke(operation);
      const { node = home } = operation;
      const watcher = watchers.getOrInsertComputed(node, () => typedClient(cluster, node, process, watching));
      const completion = await watcher.invoke(operation);
      if (completion.node !== node) {
        // A protocol client sticks with the node that responded. Watchers must stay at their own node, so discard this
        // one.
        watcher.close();
        watchers.delete(node);
      }
      return completion;
    },
    close() {
      for (const each of [changes, ...watchers.values()]) each.close();
    },
  };
}

const checker = checkerOf('watch', watchKind);

export const watch: Workload = {
  name: 'watch',
  description: 'changes of a configuration store, and watchers that must see each of them once and in order',
  mixes: ['reads', 'activeKeys', 'operationsPerKey', 'unusual'],
  updates: ['put', 'replace', 'delete', 'compact'],
  generator: operations,
  finalGenerator: (_options, used) =>
    phases(
      clients(lift(used.map((itsKey) => ({ f: 'get', key: itsKey })))),
      clients(lift([{ f: 'put', key: used[0] ?? 'k0', value: lastChange }])),
      clients(eachThread(lift([{ f: 'watch', value: '' }]))),
    ),
  isFinalRead: ({ f }) => f === 'get',
  open,
  promise: passes(checker),
  checkers: () => [checker],
};
