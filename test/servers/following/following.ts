/** Clients use only the leader, so the history never shows what the setting `follower` does to n3. */

import { join } from 'node:path';
import type { ServerDefinition, ServerNode } from 'clew/system';

async function logAt({ host }: ServerNode, path = '') {
  return (await (await fetch(`http://${host}:8080/${path}`)).json()) as [string, number][];
}
const valueAt = async (node: ServerNode, key: string) => new Map(await logAt(node)).get(key) ?? null;
const leaderOf = ({ nodes }: ServerNode) => nodes[0] as ServerNode;
const client = (node: ServerNode) => ({
  read: (key: string) => valueAt(leaderOf(node), key),
  write: (key: string, value: unknown) => logAt(leaderOf(node), `${key}/${value as number}`),
  host: () => leaderOf(node).host,
});

export const opaque: ServerDefinition = {
  name: 'following',
  workloads: ['register'],
  sizes: [3],
  port: 8080,
  settlesWithinS: 10,
  run(node) {
    const behaviour = ['leads', 'follows'][node.index] ?? (node.settings['follower'] as string);
    return { command: [process.execPath, join(import.meta.dirname, 'server.mjs'), leaderOf(node).host, behaviour] };
  },
  client,
};

export const byReads: ServerDefinition = {
  ...opaque,
  client: (node) => ({ ...client(node), final: (key) => valueAt(node, key) }),
};
export const byDigest: ServerDefinition = { ...opaque, replicaDigest: logAt };
export const byShard: ServerDefinition = {
  ...opaque,
  replicaDigest: async (node) => ({ shard: node.index < 2 ? 'a' : 'b', log: await logAt(node) }),
};
export const byStatus: ServerDefinition = {
  ...opaque,
  status: async (node) => ({ applied: (await logAt(node)).length }),
};

let finalReads = 0;
/** Its replicas differ. Reads go through the log, so that no two nodes report the same position afterwards. */
export const withLoggedReads: ServerDefinition = {
  ...opaque,
  client: (node) => ({
    ...client(node),
    final(key) {
      finalReads++;
      return valueAt(leaderOf(node), key);
    },
  }),
  status: ({ index }) => Promise.resolve({ applied: finalReads * (index + 1), digest: index }),
};

const attempts = new Map<string, number>();
/** Every third read succeeds, and not the same one at any two nodes. With the follower `unreadable`, none does at n3. */
export const withFailingReads: ServerDefinition = {
  ...opaque,
  client: (node) => ({
    ...client(node),
    final(key) {
      const attempt = attempts.get(node.name) ?? node.index;
      attempts.set(node.name, attempt + 1);
      const isUnreadable = node.name === 'n3' && node.settings['follower'] === 'unreadable';
      return isUnreadable || attempt % 3 > 0 ? Promise.reject(new Error('busy')) : valueAt(node, key);
    },
  }),
};

let entries = 0;
/** Reads go through the log. n3 lags until the next entry if it is `lazy`, and otherwise until a snapshot after six. */
export const repairedByReads: ServerDefinition = {
  ...opaque,
  client: (node) => ({
    ...client(node),
    final(key) {
      entries++;
      return valueAt(leaderOf(node), key);
    },
  }),
  status({ name, settings }) {
    const lags = name === 'n3' && entries < (settings['follower'] === 'lazy' ? 1 : 6);
    return Promise.resolve({ applied: lags ? 0 : 1 + entries });
  },
};

const startedMs = Date.now();
/** n3 lists the members in another order. If it is `slow`, it misses n2 until after the last operation, and if `wrong`, forever. */
export const withMembers: ServerDefinition = {
  ...opaque,
  status({ name, settings }) {
    const isStale = settings['follower'] === 'wrong' || Date.now() - startedMs < 8000;
    const members = name !== 'n3' ? ['n1', 'n2', 'n3'] : ['n3', 'n1', ...(isStale ? [] : ['n2'])];
    return Promise.resolve({ applied: 1, members });
  },
};
