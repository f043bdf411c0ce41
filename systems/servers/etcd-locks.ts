/**
 * The locks of etcd. The workload `mutex` checks the locks themselves. In the workload `set` a lock guards a list
 * outside of etcd, which its holder reads, and writes back a second later. A lease can expire meanwhile, so updates get
 * lost, unless `--set fencing=true` makes the list reject a holder whose token is older than one that it has seen.
 */

import { defineSystem } from '../../src/definitions/define.ts';
import type { Json } from '../../src/definitions/protocol.ts';
import { Refused, type ServerNode } from '../../src/definitions/server.ts';
import { ask, encode, system as etcd, thresholds } from './etcd.ts';

/** The shortest lease that etcd grants with its default election timeout. */
const leaseS = 2;
const renewEveryMs = 500;
const holdMs = 1_000;

/** The guarded resource. All clients run in one process, and share it. */
const lists = new Map<string, { elements: readonly Json[]; token: number }>();

const grant = async (node: ServerNode, seconds: number): Promise<string> =>
  (await ask<{ readonly ID: string }>(node, 'lease/grant', { TTL: seconds })).ID;

/** Waits for the lock, and returns the key that represents its holder. */
const lock = async (node: ServerNode, name: string, lease: string): Promise<string> =>
  (await ask<{ readonly key: string }>(node, 'lock/lock', { name: encode(name), lease })).key;

/** The revision in the response of `lock` is no fencing token, since two holders may get the same. That of the key is. */
async function tokenOf(node: ServerNode, key: string): Promise<number> {
  const { kvs } = await ask<{ kvs?: [{ create_revision: string }] }>(node, 'kv/range', { key });
  if (kvs === undefined) throw new Refused('the lease has expired');
  return Number(kvs[0].create_revision);
}

async function renew(node: ServerNode, lease: string | undefined): Promise<void> {
  const { result } = await ask<{ result?: { TTL?: string } }>(node, 'lease/keepalive', { ID: lease });
  if (result === undefined) throw new Error('the lease was not renewed');
  if (!(Number(result.TTL) > 0)) throw new Refused('not held');
}

async function revoke(node: ServerNode, lease: string | undefined): Promise<void> {
  await ask(node, 'lease/revoke', { ID: lease }).catch((thrown: unknown) => {
    throw String(thrown).includes('lease not found') ? new Refused('not held') : thrown;
  });
}

async function addUnderLock(node: ServerNode, key: string, element: Json): Promise<void> {
  const lease = await grant(node, leaseS);
  const renewal = setInterval(() => void renew(node, lease).catch(() => undefined), renewEveryMs);
  try {
    const holder = await lock(node, key, lease);
    const token = node.settings['fencing'] === true ? await tokenOf(node, holder) : 0;
    const access = () => {
      const list = lists.get(key) ?? { elements: [], token };
      if (token < list.token) throw new Refused('the token is too old');
      list.token = token;
      lists.set(key, list);
      return list;
    };
    const { elements } = access();
    await new Promise((resolve) => setTimeout(resolve, holdMs));
    access().elements = [...elements, element];
  } finally {
    clearInterval(renewal);
    // If this fails, the lease expires.
    revoke(node, lease).catch(() => undefined);
  }
}

export const system = defineSystem({
  ...etcd,
  variations: thresholds,
  settingNames: ['etcd', 'fencing'],
  name: 'etcd-locks',
  description: 'the locks of etcd, and a list that they guard',
  consistency: 'linearizable',
  promise: 'one holder at a time while its lease lasts; a guarded resource needs fencing tokens',
  paper: 'Notes on the usage of lock and lease, etcd.io/docs/v3.5/learning/why',
  workloads: ['mutex', 'set'],
  // An operation includes the wait for the lock.
  answersWithinS: 12,
  client(node) {
    const leases = new Map<number, string>();
    return {
      read: (key) => Promise.resolve(lists.get(key)?.elements ?? []),
      add: (key, element) => addUnderLock(node, key, element),
      async acquire(key: string, { leaseMs }: { readonly leaseMs: number }) {
        const lease = await grant(node, Math.ceil(leaseMs / 1000));
        const token = await tokenOf(node, await lock(node, key, lease));
        leases.set(token, lease);
        return token;
      },
      renew: (_key: string, token: number) => renew(node, leases.get(token)),
      release: (_key: string, token: number) => revoke(node, leases.get(token)),
    };
  },
});
