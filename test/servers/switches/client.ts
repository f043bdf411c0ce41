/** The clients of `server.ts` and `protocol-server.ts`, for every workload that a server can have. */

import { once } from 'node:events';
import { connect } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import {
  Refused,
  type FeedChange,
  type FeedClient,
  type FeedUpdate,
  type ServerNode,
} from '../../../src/public/system.ts';
import { onMessages, port, send, type Response } from './wire.ts';

type Call = (f: string, ...given: readonly unknown[]) => Promise<unknown>;
export type Methods = Readonly<Record<string, ((...given: never[]) => unknown) | undefined>>;

/** By workload: the bundled protocol that `protocol-server.ts` hosts for it. */
export const protocols: ReadonlyMap<unknown, string> = new Map([
  ['chain', 'agreement/chain'],
  ['crdt', 'stores/crdt'],
  ['deliveries', 'messages/broadcast'],
  ['kv-fixed-sessions', 'stores/causal-store'],
  ['kv-sessions', 'stores/causal-store'],
  ['siblings', 'stores/multi-master'],
  ['snapshots', 'messages/global-snapshot'],
  ['suspicions', 'messages/failure-detector'],
  ['training', 'messages/all-reduce'],
]);

export async function open({ host }: ServerNode): Promise<{ readonly call: Call; readonly close: () => void }> {
  const socket = connect(port, host);
  await once(socket, 'connect');
  const pending: PromiseWithResolvers<Response>[] = [];
  onMessages(socket, (response) => pending.shift()?.resolve(response as Response));
  socket.on('close', () => pending.forEach(({ reject }) => reject(new Error('the connection was closed'))));
  const call: Call = async (...request) => {
    if (socket.destroyed) throw new Error('the connection was closed');
    const response = Promise.withResolvers<Response>();
    pending.push(response);
    send(socket, request);
    const { result, refusal } = await response.promise;
    if (refusal !== undefined) throw new Refused(refusal);
    return result ?? null;
  };
  return { call, close: () => socket.destroy() };
}

export function methodsFor(workload: unknown, call: Call): Methods {
  const to =
    (f: string) =>
    (...given: readonly unknown[]) =>
      call(f, ...given);
  const same = (...names: readonly string[]): Methods => Object.fromEntries(names.map((f) => [f, to(f)]));
  if (protocols.has(workload))
    return same(
      'read',
      'write',
      'transfer',
      'send',
      'snapshot',
      'increment',
      'add',
      'remove',
      'put',
      'insert',
      'delete',
    );
  const leases = same('acquire', 'renew', 'release');
  switch (workload) {
    case 'mutex':
      return leases;
    case 'semaphore':
      return { ...leases, observe: to('holders') };
    case 'locks': {
      const observe = async (key: string) => ((await call('holders', key)) as readonly unknown[])[0];
      return { ...leases, read: to('read'), write: to('fencedWrite'), observe };
    }
    case 'tasks':
      return { ...same('take', 'done', 'count'), enqueue: to('addTask') };
    case 'broadcast':
    case 'g-set': {
      const add = (element: unknown) => call('append', 'all', element);
      return { read: () => call('read', 'all'), add, broadcast: add };
    }
    case 'g-counter':
    case 'pn-counter':
      return { read: () => call('read', 'all'), increment: (by: number) => call('increment', 'all', by) };
    case 'kafka':
      return logs(call);
    case 'feed':
      return { ...feed(call) };
    default:
      return {
        ...same('read', 'write', 'cas', 'append', 'increment', 'dequeue', 'generate', 'transfer', 'txn'),
        ...same('echo', 'propose', 'enter'),
        add: to('append'),
        enqueue: to('append'),
      };
  }
}

function logs(call: Call): Methods {
  let offsets = new Map<string, number>();
  return {
    async send([[, key, value]]: readonly [readonly [string, string, number]]) {
      return [['send', key, [await call('append', key, value), value]]];
    },
    assign(keys: readonly string[]) {
      offsets = new Map(keys.map((key) => [key, offsets.get(key) ?? 0]));
    },
    async poll() {
      const polled = (await call('poll', [...offsets])) as Readonly<Record<string, readonly unknown[]>>;
      for (const [key, { length }] of Object.entries(polled)) offsets.set(key, (offsets.get(key) ?? 0) + length);
      return [['poll', polled]];
    },
  };
}

/** Clew puts no time limit on a watch, and a node that has lost power never closes its connections. */
function withTimeout(response: Promise<unknown>): Promise<unknown> {
  const { promise, reject } = Promise.withResolvers();
  const timer = setTimeout(() => reject(new Error('the poll timed out')), 10_000);
  return Promise.race([response, promise]).finally(() => clearTimeout(timer));
}

function feed(call: Call): FeedClient<number> {
  const at = (changes: FeedUpdate['changes'], offset: number) =>
    changes.map((change): FeedChange<number> => [offset, ...change]);
  return {
    change: async ({ changes }) => at(changes, Number(await call('change', changes))),
    read: async (key) => (await call('read', key)) as number | null,
    async *watch({ after, prefix, signal }) {
      for (let last = after ?? -1; ; await sleep(500, null, { signal })) {
        const { log = [] } = (await withTimeout(call('poll', [['log', last + 1]]))) as {
          log?: [number, FeedUpdate['changes']][];
        };
        last += log.length;
        const changes = log.flatMap(([offset, update]) => at(update, offset));
        yield { changes: changes.filter(([, key]) => key.startsWith(prefix)) };
      }
    },
  };
}
