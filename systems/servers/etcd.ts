/**
 * etcd, a key-value store on Raft. Clients use its JSON gateway, in which keys and values are base64, so no package is
 * needed. `--set reads=serializable` reads a member's local state without asking the others, which may be stale.
 * The simulator builds etcd from its source; with `--set etcd=installed` it runs this machine's as a Linux program.
 */

import { createHash } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { defineSystem } from '../../src/definitions/define.ts';
import { Refused, type Administration, type ServerNode } from '../../src/definitions/server.ts';
import { choiceOf, largeValues, paddedJson } from './settings.ts';

/** The simulator builds it. */
const source = 'go.etcd.io/etcd/server/v3@v3.6.17';

const url = ({ host }: ServerNode, port: number): string => `http://${host}:${port}`;
export const encode = (text: unknown): string => Buffer.from(JSON.stringify(text)).toString('base64');

export async function ask<Answer>(node: ServerNode, path: string, body: object): Promise<Answer> {
  const answer = await fetch(`${url(node, 2379)}/v3/${path}`, { method: 'POST', body: JSON.stringify(body) });
  if (!answer.ok) throw new Error(await answer.text());
  return (await answer.json()) as Answer;
}

/** The key's value, and the revision that wrote it. */
async function entryAt(node: ServerNode, key: string, serializable: boolean) {
  type Range = { readonly kvs?: readonly [Record<'value' | 'mod_revision', string>] };
  const [entry] = (await ask<Range>(node, 'kv/range', { key: encode(key), serializable })).kvs ?? [];
  const value = entry === undefined ? null : (JSON.parse(Buffer.from(entry.value, 'base64').toString()) as number);
  return { value, revision: entry?.mod_revision ?? '0' };
}

interface Member {
  readonly ID: string;
  readonly peerURLs: readonly string[];
}

interface Listed {
  readonly members: readonly Member[];
}

/**
 * Lists the members. A member's list is up to date after a linearizable read. A sole member's list is up to date
 * anyway, and it can't serve that read once another member was added that has not started.
 */
async function membersAt({ at, members }: Administration): Promise<readonly Member[]> {
  if (members.length > 1) await ask(at, 'kv/range', { key: encode('') });
  return (await ask<Listed>(at, 'cluster/member/list', {})).members;
}
/** If a sole member restarts after it has added another, it serves no client until that one runs. Its peer port responds. */
async function membersOfSole(cluster: Administration): Promise<readonly Member[]> {
  const listed = await Promise.race([membersAt(cluster), sleep(1_000, null)]);
  return listed ?? ((await (await fetch(`${url(cluster.at, 2380)}/members`)).json()) as Member[]);
}
const memberOf = (members: readonly Member[], node: ServerNode): Member | undefined =>
  members.find(({ peerURLs }) => peerURLs.includes(url(node, 2380)));
const initial = (nodes: readonly ServerNode[]): string =>
  nodes.map((peer) => `${peer.name}=${url(peer, 2380)}`).join(',');

/** `joined` is the result of `join`. */
function optionsOf(node: ServerNode, joined?: string): Readonly<Record<string, string | number>> {
  const { snapshotCount = 100, batchLimit = null } = node.settings;
  return {
    name: node.name,
    'data-dir': 'data',
    'snapshot-count': Number(snapshotCount),
    'listen-client-urls': url(node, 2379),
    'advertise-client-urls': url(node, 2379),
    'listen-peer-urls': url(node, 2380),
    'initial-advertise-peer-urls': url(node, 2380),
    'initial-cluster': joined ?? initial(node.nodes),
    ...(joined !== undefined && { 'initial-cluster-state': 'existing' }),
    ...(batchLimit !== null && { 'backend-batch-limit': Number(batchLimit) }),
  };
}

/** Unless `catchUpEntries` is set, an installed etcd keeps 5,000 entries for followers, and sends no snapshot in a run. */
export const thresholds = { snapshotCount: [100, 10], catchUpEntries: [null, 5], batchLimit: [null, 3] };

const catchUpEntriesOf = ({ settings: { catchUpEntries = null } }: ServerNode): number | null =>
  catchUpEntries === null ? null : Number(catchUpEntries);

/**
 * In a file the option has had three names, and etcd ignores those that it does not know. 3.6 knows the last two, and
 * refuses to get both. Only that check is case-sensitive, hence the capital.
 */
export const catchUpOptions = (entries: number): Readonly<Record<string, number>> => ({
  SnapshotCatchUpEntries: entries,
  'experimental-snapshot-catch-up-entries': entries,
  'Snapshot-catchup-entries': entries,
});

const configurationName = (joined?: string): string =>
  joined === undefined ? 'etcd.json' : `join-${joined.replaceAll(/=[^,]*/g, '')}.json`;

/**
 * Older versions have no flag for `catchUpEntries`, and read it only from a file. With a file etcd ignores its flags, so
 * there is one for each cluster that the node may join.
 */
export function configurationFiles(node: ServerNode, options: object = {}): Readonly<Record<string, string>> {
  const entries = catchUpEntriesOf(node);
  if (entries === null) return {};
  const more = { ...options, 'enable-grpc-gateway': true, ...catchUpOptions(entries) };
  let clusters: (readonly ServerNode[])[] = [[]];
  for (const peer of node.nodes)
    clusters = [...(peer.name === node.name ? [] : clusters), ...clusters.map((some) => [...some, peer])];
  return Object.fromEntries(
    [undefined, ...clusters.map(initial)].map((joined) => [
      configurationName(joined),
      JSON.stringify({ ...optionsOf(node, joined), ...more }),
    ]),
  );
}

/** Changes the members. If etcd rejects the change to protect its quorum, the change definitely did not happen. */
async function change(node: ServerNode, how: 'add' | 'remove', body: object): Promise<readonly Member[]> {
  const { members } = await ask<Listed>(node, `cluster/member/${how}`, body).catch((thrown: unknown) => {
    throw /unhealthy cluster|not enough started/.test(String(thrown)) ? new Refused(String(thrown)) : thrown;
  });
  return members;
}

type Status = Record<'leader' | 'raftTerm', string> & { header: Record<'member_id' | 'revision', string> };
const statusOf = (node: ServerNode): Promise<Status> => ask(node, 'maintenance/status', {});

/** A list with each status would double the cost of polling. */
const listEveryMs = 2000;
const lastLists = new WeakMap<ServerNode, { readonly atMs: number; readonly peers: readonly string[] }>();

async function recentMembers(node: ServerNode): Promise<readonly string[]> {
  const last = lastLists.get(node);
  if (last !== undefined && performance.now() - last.atMs < listEveryMs) return last.peers;
  const peers = (await ask<Listed>(node, 'cluster/member/list', {})).members.flatMap(({ peerURLs }) => peerURLs);
  lastLists.set(node, { atMs: performance.now(), peers });
  return peers;
}

async function transferLeadership(node: ServerNode): Promise<void> {
  const { members } = await ask<Listed>(node, 'cluster/member/list', {});
  const own = members.findIndex((member) => member === memberOf(members, node));
  await ask(node, 'maintenance/transfer-leadership', { targetID: members[(own + 1) % members.length]?.ID });
}

async function compact(node: ServerNode): Promise<string> {
  const { revision } = (await statusOf(node)).header;
  await ask(node, 'kv/compaction', { revision, physical: true });
  return `up to revision ${revision}`;
}

/** All keys of the member's own store, with their revisions. */
async function replicaDigest(node: ServerNode) {
  const everything = { key: 'AA==', range_end: 'AA==', serializable: true };
  const { header, kvs = [] } = await ask<Pick<Status, 'header'> & { kvs?: object[] }>(node, 'kv/range', everything);
  return { revision: header.revision, keys: createHash('md5').update(JSON.stringify(kvs)).digest('hex') };
}

export const system = defineSystem({
  name: 'etcd',
  description: 'key-value store on Raft, by the etcd project',
  consistency: (_workload, { reads }) => (reads === 'serializable' ? 'sequential' : 'linearizable'),
  promise: 'linearizable, serializable reads sequential; available while a majority of the members are connected',
  paper: 'KV API guarantees, etcd.io/docs/v3.5/learning/api_guarantees (2021)',
  workloads: ['register'],
  // The term in a member's status is that of the last entry that it has applied, which a new leader may share with the old.
  claims: ['replicas-agree', 'majority-progress', 'monotonic-terms'],
  // A member serves nothing during it.
  excludedFaults: ['defragment'],
  settingNames: ['bytes', 'reads', 'etcd'],
  sizes: [3, 5],
  install: 'apt-get install etcd-server',
  versionCommand: () => ['etcd', '--version'],
  image: 'quay.io/coreos/etcd:v3.5.21',
  // About 35 large values fill a Raft message of 1 MiB. They cost CPU time, so few runs have them.
  variations: { ...thresholds, bytes: [0, 0, 0, 0, 30_000] },
  files: (node) => configurationFiles(node),
  run(node, _isRestart, joined?: string) {
    // Only clients use these two, but an error there would look like an outage.
    choiceOf(node.settings, 'reads', ['linearizable', 'serializable']);
    choiceOf(node.settings, 'fencing', [false, true]);
    const given = Object.entries(optionsOf(node, joined)).flatMap(([name, value]) => [`--${name}`, String(value)]);
    const entries = catchUpEntriesOf(node);
    const simulated = {
      command: ['go', 'run', source, ...given, '--snapshot-catchup-entries', String(entries ?? 20)],
      env: { ETCD_UNSUPPORTED_ARCH: 'wasm' },
    };
    return {
      command: ['etcd', ...(entries === null ? given : ['--config-file', configurationName(joined)])],
      ...(choiceOf(node.settings, 'etcd', ['built', 'installed']) === 'installed' ? {} : { simulated }),
    };
  },
  async join(node, cluster) {
    const before = await (cluster.members.length > 1 ? membersAt(cluster) : membersOfSole(cluster));
    // An earlier request may have succeeded though its response was lost.
    const isThere = memberOf(before, node) !== undefined;
    const members = isThere ? before : await change(cluster.at, 'add', { peerURLs: [url(node, 2380)] });
    return initial(node.nodes.filter((one) => memberOf(members, one) !== undefined));
  },
  async leave(node, cluster) {
    const member = memberOf(await membersAt(cluster), node);
    if (member !== undefined) await change(cluster.at, 'remove', { ID: member.ID });
  },
  faultCommands: {
    transfer: {
      description: 'makes the leader hand over to another member',
      shapes: ['leader'],
      request: transferLeadership,
    },
    'compact-history': { description: 'discards old revisions', request: compact },
    defragment: {
      description: 'rewrites the database of a member',
      request: (node) => ask(node, 'maintenance/defragment', {}),
    },
  },
  replicaDigest,
  damage: { files: ['data/member/wal/*.wal', 'data/member/snap/db'], mayRefuse: true },
  // The manual demands that a member which has lost data is replaced, so `loss` is missing.
  badDisk: {
    survives: ['errors', 'hangs', 'corruption'],
    withoutChecksums: ['data/member/snap/*db'],
    repair: 'rejoin',
    settings: largeValues,
    onRequest: true,
  },
  // Members consider a connection dead after 5 s. An election takes a second or two.
  recoversWithinS: 10,
  // Succeeds only once the member knows a leader.
  ready: (node) => ask(node, 'kv/range', { key: encode('') }),
  client: (node, serializable = node.settings['reads'] === 'serializable') => ({
    read: async (key) => (await entryAt(node, key, serializable)).value,
    write: (key, value) =>
      ask(node, 'kv/put', { key: encode(key), value: paddedJson(node.settings, value).toString('base64') }),
    // It compares revisions, as most users of etcd do. A member that has skipped or repeated an entry has other
    // revisions from then on, while its values are repaired by the next write.
    async cas(key, from, to) {
      const { value, revision } = await entryAt(node, key, false);
      if (value !== from) return false;
      const put = { requestPut: { key: encode(key), value: encode(to) } };
      const compare = [{ key: encode(key), target: 'MOD', mod_revision: revision }];
      return (await ask<{ succeeded?: true }>(node, 'kv/txn', { compare, success: [put] })).succeeded === true;
    },
  }),
  async status(node) {
    const members = await recentMembers(node);
    const { header, leader, raftTerm } = await statusOf(node);
    return {
      role: leader === header.member_id ? 'leader' : 'follower',
      term: Number(raftTerm),
      applied: Number(header.revision),
      members,
    };
  },
});
