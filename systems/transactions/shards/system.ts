/** The sharded store as a system under test. */

import type { ActivitiesIdiom, Invariant, Settings, System } from '../../../src/definitions/protocol.ts';
import type { Participant } from '../../machines/participant.ts';
import type { Nested, Parts } from '../../parts/nest.ts';
import type { Deliveries, ReplicaState } from '../../parts/same-order.ts';
import { system as twoPhaseCommit } from '../two-phase-commit/system.ts';
import { creating } from '../two-phase-commit/two-phase-commit.ts';
import { mutants, notPlanted } from './mutants.ts';
import { groups, isShard, ShardHolder, ShardMap, shards } from './shard-map.ts';
import { Shards } from './shards.ts';

const oneServer: Invariant<Parts> = {
  name: 'one-server',
  promise: 'no shard is served by two groups in one epoch (Corbett et al. 2012, section 2.2)',
  otherwise: 'two groups answer for the same key, and what one acknowledges is missing at the other',
  watch(nodes) {
    const known = new Map<string, string>();
    /** Each replica's delivery count at the last check. Most events deliver nothing. */
    const seen = new WeakMap<Deliveries, number>();
    return {
      onEvent(id) {
        const node = nodes.node(id);
        for (const group of groups) {
          const { deliveries, machine } = (node?.part(group) ?? {}) as Partial<ReplicaState>;
          if (deliveries === undefined || seen.get(deliveries) === deliveries.steps) continue;
          seen.set(deliveries, deliveries.steps);
          const state = machine as unknown as Pick<Participant, 'prepared'>;
          for (const { steps } of state.prepared.values()) {
            for (const [f, key, epoch] of steps) {
              if (f !== 'is' || !isShard(key)) continue;
              const shardAndEpoch = `${key} since ${JSON.stringify(epoch)}`;
              const first = known.get(shardAndEpoch);
              if (first === undefined) known.set(shardAndEpoch, group);
              else if (first !== group)
                return { reason: `${first} and ${group} both serve ${shardAndEpoch}`, keys: [key] };
            }
          }
        }
        return null;
      },
    };
  },
};

const activities: ActivitiesIdiom = {
  title: 'Where each shard was',
  legend: 'A lane is a shard. While it moves, transactions on it wait.',
  states: { 'at a': 'blue', 'at b': 'green', 'at c': 'amber', moving: 'red' },
};

const under = (settings: Settings): System<Nested> => {
  const base = twoPhaseCommit.under?.(settings) ?? twoPhaseCommit;
  return {
    ...base,
    name: 'shards',
    description: 'sharded store whose shards move between groups of nodes while transactions run',
    paper: 'Corbett et al., Spanner: Google’s Globally-Distributed Database (2012)',
    survives: [...base.survives, 'move'],
    moves: shards.flatMap((key) => groups.map((value) => ({ f: 'move', key, value }))),
    idiom: { ...base.idiom, activities },
    invariants: [...(base.invariants ?? []), oneServer],
    create: creating(Shards, { Coordinator: ShardMap, Participant: ShardHolder }),
    mutants,
    notPlanted,
    under,
  };
};

export const system = under({});
