/**
 * etcd's own API against a model of one key: versions, transactions, leases and permissions (docs/guides/models.md). Needs
 * `etcd` and the package `fast-check`.
 *
 * ```
 * npx clew fuzz ./examples/etcd-model.ts --fail-fast
 * ```
 */

import * as fc from 'fast-check';
import { defineSystem, httpRequest, Refused, type ServerNode } from 'clew/system';

/** What etcd's documentation says about one key. Each key has a lease and a permission of its own. */
class Key {
  entry: { value: number; version: number; isLeased: boolean } | null = null;
  hasLease = false;
  isShared = false;

  get() {
    return this.entry;
  }
  put(value: number, isLeased: boolean) {
    if (isLeased && !this.hasLease) return 'lease not found';
    this.entry = { value, version: (this.entry?.version ?? 0) + 1, isLeased };
    return null;
  }
  putIfVersion(value: number, version: number) {
    return (this.entry?.version ?? 0) === version && this.put(value, false) === null;
  }
  putAndReadFirstRevision(value: number) {
    this.put(value, false);
    return null;
  }
  grantLease() {
    if (this.hasLease) return 'lease already exists';
    this.hasLease = true;
    return null;
  }
  revokeLease() {
    if (!this.hasLease) return 'lease not found';
    this.hasLease = false;
    if (this.entry?.isLeased === true) this.entry = null;
    return null;
  }
  share() {
    this.isShared = true;
    return null;
  }
  unshare() {
    if (!this.isShared) return 'permission is not granted';
    this.isShared = false;
    return null;
  }
  getAsGuest() {
    return this.isShared ? this.entry : 'permission denied';
  }
  deleteAsGuest() {
    if (!this.isShared) return 'permission denied';
    this.entry = null;
    return null;
  }
}

interface Reply {
  readonly header: Record<'member_id' | 'revision', string>;
  readonly kvs?: readonly { value: string; version: string; lease?: string }[];
  readonly responses?: readonly { response_range?: Reply }[];
  readonly succeeded?: true;
  readonly token?: string;
  readonly leader?: string;
}

/** The model predicts these errors. */
const results = /lease not found|lease already exists|permission denied|permission is not granted/;
/** These depend on other keys. The request has not happened. */
const refusals = /has been compacted|revision of auth store is old|invalid auth token/;

const url = ({ host }: ServerNode, port: number) => `http://${host}:${port}`;
const tokens = new Map<string, string | undefined>();

async function ask(node: ServerNode, user: string | null, path: string, body: object): Promise<Reply> {
  const session = `${user} at ${node.name}`;
  if (user !== null && !tokens.has(session)) {
    const login = ask(node, null, 'auth/authenticate', { name: user, password: user });
    tokens.set(session, (await login.catch((error: unknown) => Promise.reject(new Refused(String(error))))).token);
  }
  const headers = user === null ? {} : { authorization: tokens.get(session) ?? '' };
  try {
    return (await httpRequest(`${url(node, 2379)}/v3/${path}`, { headers, json: body })).json<Reply>();
  } catch (error) {
    const { message } = error as Error;
    // A member forgets its tokens in a restart.
    if (message.includes('invalid auth token')) tokens.delete(session);
    throw refusals.test(message) ? new Refused(message) : error;
  }
}

/** One request. `body` gets the key in base64, and the operation's arguments. */
const request =
  <Given extends unknown[]>(
    user: string,
    path: string,
    body: (key: string, ...given: Given) => object,
    result: (reply: Reply) => unknown = () => null,
  ) =>
  ({ node, key }: { node: ServerNode; key: string }, ...given: Given) =>
    ask(node, user, path, body(btoa(key), ...given)).then(result, (error: unknown) => {
      const [expected] = results.exec(String(error)) ?? [];
      if (expected === undefined) throw error;
      return expected;
    });

const entryOf = ({ kvs: [entry] = [] }: Pick<Reply, 'kvs'> = {}) =>
  entry ? { value: Number(atob(entry.value)), version: Number(entry.version), isLeased: 'lease' in entry } : null;
const leaseOf = (key: string) => 1 + Number(atob(key).replace(/\D/g, ''));
const put = (key: string, value: number, isLeased = false) => ({
  key,
  value: btoa(String(value)),
  lease: isLeased ? leaseOf(key) : 0,
});
const putIfVersion = (key: string, value: number, version: number) => ({
  compare: [{ key, target: 'VERSION', version }],
  success: [{ requestPut: put(key, value) }],
});
const putAndReadFirstRevision = (key: string, value: number) => ({
  success: [{ requestRange: { key, revision: 1 } }, { requestPut: put(key, value) }],
});
const statusOf = (node: ServerNode) => ask(node, 'root', 'maintenance/status', {});

export const system = defineSystem({
  name: 'etcd-model',
  sizes: [3],
  recoversWithinS: 10,
  run: (node) => ({
    command: [
      ...['etcd', '--name', node.name, '--snapshot-count', '100', '--bcrypt-cost', '4'],
      ...['--listen-client-urls', url(node, 2379), '--advertise-client-urls', url(node, 2379)],
      ...['--listen-peer-urls', url(node, 2380), '--initial-advertise-peer-urls', url(node, 2380)],
      ...['--initial-cluster', node.nodes.map((peer) => `${peer.name}=${url(peer, 2380)}`).join()],
    ],
  }),
  ready: (node) => httpRequest(`${url(node, 2379)}/health`),
  async setup([first]) {
    const node = first as ServerNode;
    for (const name of ['root', 'guest']) {
      await ask(node, null, 'auth/user/add', { name, password: name });
      await ask(node, null, 'auth/role/add', { name });
      await ask(node, null, 'auth/user/grant', { user: name, role: name });
    }
    await ask(node, null, 'auth/enable', {});
  },
  async status(node) {
    const { header, leader } = await statusOf(node);
    return { role: leader === header.member_id ? 'leader' : 'follower' };
  },
  faultCommands: {
    'compact-history': {
      description: 'discards old revisions',
      request: async (node) => ask(node, 'root', 'kv/compaction', { revision: (await statusOf(node)).header.revision }),
    },
  },
  each: 'key',
  promise: Key,
  operations: {
    get: { weight: 3, call: request('root', 'kv/range', (key) => ({ key }), entryOf) },
    put: { weight: 3, arguments: [fc.nat(99), fc.boolean()], call: request('root', 'kv/put', put) },
    putIfVersion: {
      arguments: [fc.nat(99), fc.nat(3)],
      call: request('root', 'kv/txn', putIfVersion, ({ succeeded }) => succeeded === true),
    },
    putAndReadFirstRevision: {
      weight: 0.5,
      arguments: [fc.nat(99)],
      call: request('root', 'kv/txn', putAndReadFirstRevision, ({ responses }) =>
        entryOf(responses?.[0]?.response_range),
      ),
    },
    // No lease expires within a run.
    grantLease: { call: request('root', 'lease/grant', (key) => ({ ID: leaseOf(key), TTL: 86_400 })) },
    revokeLease: { weight: 0.5, call: request('root', 'lease/revoke', (key) => ({ ID: leaseOf(key) })) },
    share: {
      call: request('root', 'auth/role/grant', (key) => ({ name: 'guest', perm: { key, permType: 'READWRITE' } })),
    },
    unshare: { weight: 0.5, call: request('root', 'auth/role/revoke', (key) => ({ role: 'guest', key })) },
    getAsGuest: { weight: 2, call: request('guest', 'kv/range', (key) => ({ key }), entryOf) },
    deleteAsGuest: { call: request('guest', 'kv/deleterange', (key) => ({ key })) },
  },
});
