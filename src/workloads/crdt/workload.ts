/** The `crdt` workload: updates and reads of replicated data types, with one key for each object. */

import { settlesWithinS } from '../../../checkers/eventual/plain-reads.ts';
import { reportedState, strongEventual } from '../../../checkers/eventual/strong-eventual.ts';
import { checkerOf } from '../../../checkers/data/data-checker.ts';
import { checkWith, readsAny, type Checker } from '../../../checkers/verdict.ts';
import type { DataTypes, Json, NodeId } from '../../definitions/protocol.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import { replicatedTypes, updateArguments, updateFields, type ReplicatedType } from '../../history/data-types.ts';
import { UsageError } from '../../core/errors.ts';
import { fieldsOf } from '../../core/json.ts';
import { omitUndefined } from '../../core/omit-undefined.ts';
import { family, uniform } from '../../core/random.ts';
import type { FinalConflicts } from '../final-conflicts.ts';
import { everywhere, finalReadsEverywhere, untilAgreed } from '../final-reads.ts';
import { phases, type Generator } from '../generator/index.ts';
import { mixesOfKeys, underKeys } from '../mix.ts';
import { nodeClient } from '../node-client.ts';
import { passes } from '../promises.ts';
import { serverServiceClient } from '../server-client.ts';
import type { Client, Workload, WorkloadOptions } from '../workload.ts';
import { crdtKind } from './checker.ts';
import { allOnline, withOfflinePeriods } from './offline.ts';

const own = { name: 'replicated data types', keys: { active: 6, operations: 40 }, reads: 0.3 };
const choices = family(own.name);
const notThere = 'not there';

/** Picks from only a few elements or fields, so that clients conflict. */
const oneOf = (names: number, sample: number): string =>
  String.fromCharCode(97 + Math.floor(((sample * 100) % 1) * names));

/** `id` is unique, and `sample` is uniform in [0, 1). */
function drawUpdate(
  { type, rule }: ReplicatedType,
  id: number,
  sample: number,
): { readonly f: string; readonly [field: string]: Json } {
  switch (type) {
    case 'counter':
      return { f: 'increment', by: rule === 'grow-only' ? 1 + Math.floor(sample * 9) : Math.floor(sample * 19) - 9 };
    case 'set':
      // These sets use up their elements, so they need more.
      if (rule === 'grow-only' || rule === 'two-phase')
        return { f: rule === 'grow-only' || sample < 0.7 ? 'add' : 'remove', element: oneOf(20, sample) };
      return { f: sample < 0.6 ? 'add' : 'remove', element: oneOf(4, sample) };
    case 'register':
      return { f: 'write', value: id };
    case 'map':
      return sample < 0.7 ? { f: 'put', field: oneOf(4, sample), value: id } : { f: 'remove', field: oneOf(4, sample) };
    case 'list': {
      const at = Math.floor(((sample * 100) % 1) * 8);
      return sample < 0.7 ? { f: 'insert', at, text: `${id}` } : { f: 'delete', at };
    }
  }
}

const changes = (types: readonly ReplicatedType[], options: WorkloadOptions): Generator =>
  underKeys(own, options, ({ ordinal, isRead, key: chosen }) => {
    const number = chosen.slice(1);
    const type = types[Number(number) % types.length] as ReplicatedType;
    const key = `${type.prefix}:${number}`;
    if (isRead) return { key, f: 'read', value: null };
    // Reuse the random number that chose between read and update, rescaled to [0, 1).
    const reads = options.mix?.reads ?? own.reads;
    const { f, ...fields } = drawUpdate(type, ordinal, (uniform(choices(options.seed), ordinal) - reads) / (1 - reads));
    return { key, f, value: { id: ordinal, ...fields } };
  });

/** The last updates of a key are on the same element, field or position. */
const finalConflicts: FinalConflicts = {
  updates: Object.values(updateFields).flatMap((updates) => Object.keys(updates)),
  aim(drawn, first) {
    const { element, field, at } = fieldsOf(first.value);
    return { ...fieldsOf(drawn.value), ...omitUndefined({ element, field, at }) };
  },
};

/** Calls the methods of a `DataTypeClient`. */
function plainClient(cluster: Cluster, node: NodeId): Client {
  const { command, close } = serverServiceClient(cluster, node);
  return {
    async invoke({ f, key = '', value }) {
      const answer = await command({ f, key, value: (updateArguments(f, key, value) ?? null) as Json });
      // A read has no effect, so an unknown outcome counts as a failure.
      if (answer.type !== 'ok') return { ...answer, type: f === 'read' ? 'fail' : answer.type, value };
      if (answer.value === false && (f === 'remove' || f === 'delete'))
        return { ...answer, type: 'fail', value, error: notThere };
      const hasResult =
        f === 'read' || (f === 'delete' && typeof answer.value === 'string') || reportedState(answer.value) !== null;
      return hasResult ? answer : { ...answer, value };
    },
    close,
  };
}

function canGoOffline({ methods }: WorkloadOptions): boolean {
  if (methods?.has('goOffline') !== true) return false;
  if (!methods.has('goOnline')) throw new UsageError('a client with the method "goOffline" also needs "goOnline"');
  return true;
}

function finalReadsOfServers(options: WorkloadOptions, keys: readonly string[]): Generator {
  // Counters and sets can be equal by chance while updates are still under way. So all keys are read again when all agree.
  const round = everywhere(options.nodes, keys);
  return phases(canGoOffline(options) ? allOnline(options) : [], untilAgreed(options, keys), round, round);
}

const sameUpdates = strongEventual({ settlesWithinS });

/**
 * The rules take the updates that a response reports on trust, so those are checked too. A checker of its own would be
 * listed as not checked for every client that returns plain values.
 */
const withReportedUpdates = (ofRules: Checker): Checker => ({
  ...ofRules,
  check: readsAny((history) => {
    const verdict = checkWith(ofRules, history);
    if (verdict.valid === false || !history.some(({ value }) => reportedState(value) !== null)) return verdict;
    const ofUpdates = checkWith(sameUpdates, history);
    return ofUpdates.valid === false ? ofUpdates : verdict;
  }),
});

interface CrdtOptions {
  /** The system is a server whose client has the methods of `DataTypeClient`. Other systems get each update as one request. */
  readonly hasPlainClient?: boolean;
  readonly mayLose?: boolean;
}

export function crdtWorkload(
  dataTypes: DataTypes,
  { hasPlainClient = false, mayLose = false }: CrdtOptions = {},
): Workload {
  const types = replicatedTypes.filter(({ type, rule }) => [dataTypes[type]].flat().includes(rule));
  const ofRules = types.some(({ rule }) => rule !== 'converges') ? [checkerOf('crdt', crdtKind, { mayLose })] : [];
  const workload: Workload = {
    name: 'crdt',
    description: 'counters, sets, registers, maps and texts that every node changes by itself',
    operatesOn: 'other',
    needs: ['read'],
    comparesNodes: true,
    mixes: mixesOfKeys,
    operationsPerKey: [20, 40, 60],
    generator: (options) => changes(types, options),
    refusals: [notThere],
    finalGenerator: ({ nodes, lost }, used) => finalReadsEverywhere(nodes, used, lost),
    open: nodeClient,
    promise: passes(checkerOf('crdt', crdtKind, { mayLose })),
    // Reports begin with the first checker that fails. If two replicas differ, only the type's definition says which is
    // wrong.
    checkers: () => [...ofRules, sameUpdates],
  };
  if (!hasPlainClient) return workload;
  return {
    ...workload,
    needs: ['read', ...new Set(types.flatMap(({ type }) => Object.keys(updateFields[type]).slice(0, 1)))],
    defaultConsistency: ['eventual'],
    finalConflicts,
    generator: (options) =>
      canGoOffline(options) ? withOfflinePeriods(options, changes(types, options)) : changes(types, options),
    finalGenerator: finalReadsOfServers,
    canRepeatFinalPhase: true,
    open: plainClient,
    checkers: () => (mayLose ? ofRules : ofRules.map(withReportedUpdates)),
  };
}

/** For a system that states no types. */
export const crdt = crdtWorkload({
  counter: ['grow-only', 'sum'],
  set: ['grow-only', 'two-phase', 'add-wins'],
  register: ['last-write-wins', 'multi-value'],
  map: 'put-wins',
  list: 'keeps-order',
});
