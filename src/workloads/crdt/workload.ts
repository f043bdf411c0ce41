/** The `crdt` workload: updates and reads of replicated data types, with one key for each object. */

import { strongEventual } from '../../../checkers/eventual/strong-eventual.ts';
import { checkerOf } from '../../../checkers/data/data-checker.ts';
import type { Json, NodeId, Request } from '../../../systems/protocol.ts';
import { Refused } from '../../../systems/server.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import { fieldsOf, textOf } from '../../core/json.ts';
import { family, uniform } from '../../core/random.ts';
import type { Generator } from '../generator/generator.ts';
import { InDoubt, type Answer, type ServiceClient } from '../service-client.ts';
import { finalReadsEverywhere } from '../final-reads.ts';
import { mixesOfKeys, underKeys } from '../mix.ts';
import { passes } from '../promises.ts';
import { nodeClient } from '../node-client.ts';
import type { Client, Completion, Workload, WorkloadOptions } from '../workload.ts';
import { crdtKind } from './checker.ts';
import {
  GCounter,
  GSet,
  LwwRegister,
  MvRegister,
  OrSet,
  PnCounter,
  ReplicatedMap,
  ReplicatedText,
  TwoPhaseSet,
} from './client.ts';

const own = { name: 'replicated data types', keys: { active: 6, operations: 40 }, reads: 0.3 };
const choices = family(own.name);
/** The last reads come at least two seconds after the last update. */
const settlesWithinS = 1.9;

type Fields = Readonly<Record<string, Json>>;

/** Generates an update. `id` is unique, and `sample` is uniform in [0, 1). */
type Does = (id: number, sample: number) => { readonly f: string; readonly [field: string]: Json };

/** Picks from only a few elements or fields, so that clients conflict. */
const oneOf = (names: number, sample: number): string =>
  String.fromCharCode(97 + Math.floor(((sample * 100) % 1) * names));

/** One CRDT type: how to generate its updates, and how to call them on its typed client. */
interface Kind {
  readonly type: string;
  readonly does: Does;
  /** Wraps the typed client as one function for each operation. */
  typed(client: ServiceClient, name: string): Acts;
}

type Acts = { read(): Promise<unknown> } & Readonly<Record<string, (fields: Fields) => Promise<unknown>>>;

const kinds: readonly Kind[] = [
  {
    type: 'g-counter',
    does: (_id, sample) => ({ f: 'increment', by: 1 + Math.floor(sample * 9) }),
    typed(client, name) {
      const counter = new GCounter(client, name);
      return { read: () => counter.read(), increment: ({ by }) => counter.increment(Number(by)) };
    },
  },
  {
    type: 'pn-counter',
    does: (_id, sample) => ({ f: 'increment', by: Math.floor(sample * 19) - 9 }),
    typed(client, name) {
      const counter = new PnCounter(client, name);
      return { read: () => counter.read(), increment: ({ by }) => counter.increment(Number(by)) };
    },
  },
  {
    type: 'g-set',
    does: (_id, sample) => ({ f: 'add', element: oneOf(20, sample) }),
    typed(client, name) {
      const set = new GSet(client, name);
      return { read: () => set.read(), add: ({ element }) => set.add(textOf(element)) };
    },
  },
  {
    type: '2p-set',
    does: (_id, sample) => ({ f: sample < 0.7 ? 'add' : 'remove', element: oneOf(20, sample) }),
    typed: (client, name) => ofSet(new TwoPhaseSet(client, name)),
  },
  {
    type: 'or-set',
    does: (_id, sample) => ({ f: sample < 0.6 ? 'add' : 'remove', element: oneOf(4, sample) }),
    typed: (client, name) => ofSet(new OrSet(client, name)),
  },
  {
    type: 'lww-register',
    does: (id) => ({ f: 'write', value: id }),
    typed: (client, name) => ofRegister(new LwwRegister(client, name)),
  },
  {
    type: 'mv-register',
    does: (id) => ({ f: 'write', value: id }),
    typed: (client, name) => ofRegister(new MvRegister(client, name)),
  },
  {
    type: 'map',
    does: (id, sample) => ({ f: sample < 0.7 ? 'put' : 'remove', field: oneOf(4, sample), value: id }),
    typed(client, name) {
      const map = new ReplicatedMap(client, name);
      return {
        read: () => map.read(),
        put: ({ field, value = null }) => map.put(textOf(field), value),
        remove: ({ field }) => map.remove(textOf(field)),
      };
    },
  },
  {
    type: 'text',
    does: (id, sample) => ({
      f: sample < 0.7 ? 'insert' : 'delete',
      at: Math.floor(((sample * 100) % 1) * 8),
      text: `${id}`,
    }),
    typed(client, name) {
      const text = new ReplicatedText(client, name);
      return {
        read: () => text.read(),
        insert: ({ at, text: piece }) => text.insert(Number(at), textOf(piece)),
        delete: ({ at }) => text.delete(Number(at)),
      };
    },
  },
];

const ofSet = (set: TwoPhaseSet | OrSet): Acts => ({
  read: () => set.read(),
  add: ({ element }) => set.add(textOf(element)),
  remove: ({ element }) => set.remove(textOf(element)),
});

const ofRegister = (register: LwwRegister | MvRegister): Acts => ({
  read: () => register.read(),
  write: ({ value = null }) => register.write(value),
});

/** Runs operations through the typed clients, and adds to each update the id that the checkers use. */
function crdtClient(cluster: Cluster, home: NodeId): Client {
  const client = nodeClient(cluster, home);
  return {
    async invoke(operation) {
      const { f, key = '', value } = operation;
      const [type, name = ''] = key.split(':');
      const { id = null, ...fields } = fieldsOf(value) as Fields;
      let completion: Completion = { type: 'fail', value, error: `no client method for ${f} on ${key}` };
      const ask = async (request: Request): Promise<Answer> => {
        completion = await client.invoke({ ...operation, ...request });
        return completion as Answer;
      };
      const own: ServiceClient = {
        query: ask,
        command: (request) => ask({ ...request, value: { id, ...(request.value as Fields) } }),
      };
      const typed = kinds.find((kind) => kind.type === type)?.typed(own, name);
      // Use the raw response instead of the method's result: it also lists the updates that the replica had seen.
      await typed?.[f]?.(fields).catch((thrown: unknown) => {
        if (!(thrown instanceof Refused) && !(thrown instanceof InDoubt)) throw thrown;
      });
      return completion;
    },
    close: client.close,
  };
}

const changes = (options: WorkloadOptions): Generator =>
  underKeys(own, options, ({ ordinal, isRead, key: chosen }) => {
    const number = chosen.slice(1);
    const { type, does } = kinds[Number(number) % kinds.length] as Kind;
    const key = `${type}:${number}`;
    if (isRead) return { key, f: 'read', value: null };
    // Reuse the random number that chose between read and update, rescaled to [0, 1).
    const reads = options.mix?.reads ?? own.reads;
    const { f, ...fields } = does(ordinal, (uniform(choices(options.seed), ordinal) - reads) / (1 - reads));
    return { key, f, value: { id: ordinal, ...fields } };
  });

export const crdt: Workload = {
  name: 'crdt',
  description: 'counters, sets, registers, maps and texts that every node changes by itself',
  operatesOn: 'other',
  needs: ['read'],
  comparesNodes: true,
  mixes: mixesOfKeys,
  operationsPerKey: [20, 40, 60],
  generator: changes,
  refusals: ['not there'],
  finalGenerator: ({ nodes, lost }, used) => finalReadsEverywhere(nodes, used, lost),
  open: crdtClient,
  promise: passes(checkerOf('crdt', crdtKind)),
  // Reports begin with the first checker that fails. If two replicas differ, only the type's definition says which is
  // wrong.
  checkers: () => [checkerOf('crdt', crdtKind), strongEventual({ settlesWithinS })],
};
