/** Two-phase commit as a system under test. */

import type { ActivitiesIdiom, Idiom, Json, Settings, System } from '../../../src/definitions/protocol.ts';
import { orderNamed } from '../../order/protocols.ts';
import { idiomOfParts, type Nested } from '../../parts/nest.ts';
import { invariants } from './invariants.ts';
import { mutants } from './mutants.ts';
import { creating, defaults, participants, possibleOrders } from './two-phase-commit.ts';

/** Every group's messages are formatted by its ordering protocol. */
function idiomsUnder(order: Json): Readonly<Record<string, Idiom>> {
  const { idiom = {} } = orderNamed(order, possibleOrders).system;
  return Object.fromEntries(['coordinator', ...participants].map((part) => [part, idiom]));
}

const activities: ActivitiesIdiom = {
  title: 'Transactions at the coordinator and the participants',
  legend:
    'A bar is a transaction. A participant is in doubt from its vote until it learns the decision, and keeps its locks.',
  states: { preparing: 'grey', committing: 'blue', 'in doubt': 'amber' },
};

/** A group of one node tolerates no permanent failure. */
const under = ({
  coordinators = defaults.coordinators,
  replicas = defaults.replicas,
  order = defaults.order,
}: Settings): System<Nested> => ({
  name: 'two-phase-commit',
  family: 'coordinator',
  description: 'store with transactions over several participants, which all commit them or none do',
  promise: 'strictly serializable transactions; available while the coordinator and each participant have a majority',
  paper: 'Mohan, Lindsay and Obermarck, Transaction Management in the R* Distributed Database Management System (1986)',
  workloads: ['txn-list-append', 'bank', 'transfers'],
  survives: ['partition', 'packet', 'kill', 'pause', 'clock', 'disk'],
  budget: {
    progress: (nodes) => Math.floor((Math.min(nodes, Number(coordinators), Number(replicas)) - 1) / 2),
    damage: () => 0,
  },
  // Its term is the round of a ballot, which two leaders may share.
  ...(order === 'multi-paxos' && { claims: ['monotonic-terms'] }),
  idiom: { ...idiomOfParts('coordinator', idiomsUnder(order)), activities },
  invariants,
  testSettings: { snapshotEvery: 40 },
  variations: {
    coordinators: [3, 3, 1],
    replicas: [3, 3, 1],
    order: ['raft', 'raft', 'multi-paxos'],
    snapshotEvery: [10, 50, 500],
  },
  create: creating(),
  mutants,
  under,
});

export const system = under({});
