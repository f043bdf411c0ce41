/**
 * The definition of `server.ts` and `protocol-server.ts`. The setting `workload` selects the server and the methods, and
 * `bug` puts a mistake into them.
 */

import { once } from 'node:events';
import { connect } from 'node:net';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import {
  defineSystem,
  Refused,
  type FeedChange,
  type FeedClient,
  type FeedUpdate,
  type ServerNode,
} from '../../../src/public/system.ts';
import { workloads } from '../../../src/workloads/index.ts';

type Call = (f: string, ...given: readonly unknown[]) => Promise<unknown>;
type Methods = Readonly<Record<string, ((...given: never[]) => unknown) | undefined>>;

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

async function open({ host }: ServerNode): Promise<{ readonly call: Call; readonly close: () => void }> {
  const socket = connect(7000, host);
  await once(socket, 'connect');
  const lines = createInterface(socket)[Symbol.asyncIterator]();
  const call: Call = async (...request) => {
    socket.write(`${JSON.stringify(request)}\n`);
    const line = await lines.next();
    if (line.done === true) throw new Error('the connection was closed');
    const { result, refusal } = JSON.parse(line.value) as { readonly result?: unknown; readonly refusal?: string };
    if (refusal !== undefined) throw new Refused(refusal);
    return result ?? null;
  };
  return { call, close: () => socket.destroy() };
}

function methodsFor(workload: unknown, call: Call): Methods {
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
      const polled: Record<string, readonly unknown[]> = {};
      for (const [key, from] of offsets) {
        const log = ((await call('read', key)) ?? []) as readonly unknown[];
        if (log.length > from) polled[key] = [...log.entries()].slice(from);
        offsets.set(key, log.length);
      }
      return [['poll', polled]];
    },
  };
}

function feed(call: Call): FeedClient<number> {
  const at = (changes: FeedUpdate['changes'], offset: number) =>
    changes.map((change): FeedChange<number> => [offset, ...change]);
  const log = async () => (((await call('read', 'log')) ?? []) as readonly FeedUpdate['changes'][]).flatMap(at);
  return {
    change: async ({ changes }) => at(changes, Number(await call('append', 'log', changes))),
    read: async (key) => (await log()).findLast((change) => change[1] === key)?.[2] ?? null,
    async *watch({ after, prefix, signal }) {
      for (let last = after ?? -1; ; await sleep(500, null, { signal })) {
        const changes = (await log()).filter(([offset, key]) => offset > last && key.startsWith(prefix));
        last = changes.at(-1)?.[0] ?? last;
        yield { changes };
      }
    },
  };
}

const typeError = (): never => {
  throw new TypeError('token.trim is not a function');
};
let acquired = 0;

const bugs: Readonly<Record<string, (right: Methods) => Methods>> = {
  'no-renew': () => ({ renew: undefined }),
  'no-token': () => ({ acquire: () => undefined }),
  'false-for-refusal': () => ({ release: () => false }),
  'always-throws': () => ({ write: typeError }),
  'throws-later': ({ acquire = typeError }) => ({
    acquire: async (...given) => {
      if (++acquired <= 3) return acquire(...given);
      await new Promise((resolve) => setTimeout(resolve, 1900));
      return typeError();
    },
  }),
  'no-client': typeError,
};

export const system = defineSystem({
  name: 'correct',
  workloads: workloads.map(({ name }) => name).filter((name) => name !== 'test-commands'),
  sizes: [1],
  port: 7000,
  answersWithinS: 2,
  recoversWithinS: 60,
  run({ name, nodes, settings }) {
    const protocol = protocols.get(settings['workload']);
    if (protocol === undefined) return { command: ['node', `${import.meta.dirname}/server.ts`] };
    const peers = nodes.map((node) => node.name).filter((peer) => peer !== name);
    return { command: ['node', `${import.meta.dirname}/protocol-server.ts`, protocol, name, ...peers] };
  },
  async time(node) {
    (await open(node)).close();
    return Date.now();
  },
  async client(node) {
    const { workload, bug } = node.settings;
    const { call, close } = await open(node);
    const right = methodsFor(workload, call);
    return { ...right, ...(typeof bug === 'string' ? bugs[bug]?.(right) : {}), close };
  },
});
