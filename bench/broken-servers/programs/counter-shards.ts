/**
 * Counters without a leader. Each node adds to its own shard of a counter, and responds once a peer has stored the new
 * version. A periodic repair fetches the shards of the peers.
 * The bug: a node syncs its own shards only periodically. After a power cut it uses versions again, and the increments
 * in them lose against the peers' copies.
 */

import { setTimeout as sleep } from 'node:timers/promises';
import { openLog, sync } from './files.ts';
import { call, configuration, serve } from './http.ts';

interface Shard {
  readonly key: string;
  readonly owner: number;
  readonly version: number;
  readonly value: number;
}

const { hasBug, directory, index, hosts } = configuration();
const peers = hosts.filter((_, place) => place !== index);
const syncEveryMs = 1000;
const repairEveryMs = 1000;
const ownPath = `${directory}/own`;
const ownLog = openLog<Shard>(ownPath);
const receivedLog = openLog<readonly Shard[]>(`${directory}/received`);
const shards = new Map<string, Shard>();

const shardOf = (key: string, owner: number) => shards.get(`${key}/${owner}`) ?? { key, owner, version: 0, value: 0 };
const isNewer = ({ key, owner, version }: Shard) => version > shardOf(key, owner).version;

function merge(shard: Shard): void {
  if (isNewer(shard)) shards.set(`${shard.key}/${shard.owner}`, shard);
}

function store(received: readonly Shard[]): void {
  const newer = received.filter(isNewer);
  if (newer.length > 0) receivedLog.append(newer);
  for (const shard of newer) merge(shard);
}

async function increment({ key, amount }: { key: string; amount: number }): Promise<void> {
  const { version, value } = shardOf(key, index);
  const shard = { key, owner: index, version: version + 1, value: value + amount };
  if (hasBug) ownLog.appendUnsynced(shard);
  else ownLog.append(shard);
  merge(shard);
  await Promise.any(peers.map((peer) => call(peer, 'store', [shard])));
}

async function repairFrom(peer: string): Promise<void> {
  for (;;) {
    await sleep(repairEveryMs);
    store(await call<Shard[]>(peer, 'shards', {}).catch(() => []));
  }
}

for (const shard of [...ownLog.recovered, ...receivedLog.recovered.flat()]) merge(shard);
serve({
  read: ({ key }: { key: string }) => hosts.reduce((sum, _, owner) => sum + shardOf(key, owner).value, 0),
  increment,
  store,
  shards: () => [...shards.values()],
});
for (const peer of peers) void repairFrom(peer);
if (hasBug) setInterval(() => sync(ownPath), syncEveryMs);
